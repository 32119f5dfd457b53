/** What the manual promises about a browser's storage: the list, Forget, a full disk and an eviction. */
import { expect, type Page } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectFinal,
  expectRole,
  expectTrouble,
  JOIN_MS,
  openView,
  test,
} from "@/e2e/helpers/actors";
import { notices, press } from "@/e2e/helpers/visitor";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";

const DELETE = "Delete the keys and forget";
const listOf = (page: Page) => page.getByRole("region", { name: "Tables in this browser" });
const named = (name: string, params = {}) => ({ name, params });
const codeOf = ({ page }: Actor): string => new URL(page.url()).pathname.slice("/r/".length);

/** The names of all databases, files and items that belong to a key or a network. */
const storedIn = (page: Page) =>
  page.evaluate(async () => {
    const names = [...Object.keys(localStorage), ...(await indexedDB.databases()).map(({ name = "" }) => name)];
    const root = await navigator.storage.getDirectory();
    for (const folder of [root, await root.getDirectoryHandle("roundtable")])
      for await (const name of folder.keys()) names.push(name);
    return names.filter((name) => /[0-9a-f]{64}/.test(name)).sort();
  });

/** Adds segments of recorded events, and returns the pages of all segments. A real page stores its first after 20,000 events. */
const segmentsIn = (page: Page, added: readonly { page: string; at: number }[] = []) =>
  page.evaluate(async (rows) => {
    const done = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve) => request.addEventListener("success", () => resolve(request.result)));
    const archive = await done(indexedDB.open("roundtable/trace"));
    const pieces = archive.transaction("pieces", "readwrite").objectStore("pieces");
    for (const row of rows) pieces.put({ ...row, first: 0 });
    return (await done(pieces.getAll())).map((row) => row.page);
  }, added);

test("Forget names what is lost, refuses while the table runs, and then deletes all of that table and nothing else", async ({
  network,
}) => {
  const [ben] = (await network.open(1, named("Kept"))) as [Actor];
  await ben.reload();
  await expectRole(ben, "validating");
  const kept = await storedIn(ben.page);
  const [ada] = (await network.open(1, named("Old", { evm: defaultEvm(), maxTxBytes: EVM_MAX_TX_BYTES }))) as [Actor];
  await openView(ada.page, "Ethereum");
  await press(ada.page, "Get funds");
  await expect(ada.page.getByRole("main")).toContainText("The faucet has paid 10 ETH.");
  const [code, all] = [codeOf(ada), await storedIn(ada.page)];

  const start = await network.context.newPage();
  await start.goto("/");
  await expect(listOf(start).getByRole("link")).toHaveText([/^Old.*\d [kM]?B$/, /^Kept.*\d [kM]?B$/]);
  await segmentsIn(start, [
    { page: `${code}/a`, at: Date.now() },
    { page: `${codeOf(ben)}/a`, at: Date.now() },
    { page: "expired", at: Date.now() - 25 * 3_600_000 },
  ]);
  await press(start, "Forget Old");
  await expect(listOf(start)).toContainText(/1 validator will be deleted.*account 0x\w{40}.*Last seen with 10 ETH/);
  await press(start, DELETE);
  await expect(listOf(start)).toContainText("open in another tab");
  expect(await storedIn(start)).toEqual(all);

  const { search, hash } = new URL(ada.page.url());
  await ada.page.close();
  const items = {
    "roundtable/windows": JSON.stringify([{ query: /seat=\w+/.exec(search)?.[0] }, { query: "seat=another" }]),
    "roundtable/starter": `${code}/secret`,
    [`roundtable/contracts/${hash.slice(1)}/0x01`]: "{}",
    [`roundtable/seat-store/${hash.slice(1)}/01`]: "0",
    [`roundtable/ethereum/${hash.slice(1)}/0x02`]: '{"withdrawals":[{}]}',
  };
  await start.evaluate((added) => void Object.assign(localStorage, added), items);
  await press(start, DELETE);
  await expect(listOf(start), "an account that is newer than the question").toContainText(
    /1 unclaimed withdrawal.*Nothing was deleted/,
  );
  await press(start, DELETE);
  await expect(listOf(start).getByRole("link")).toHaveText([/^Kept/]);
  expect(await storedIn(start)).toEqual(kept);
  expect(await segmentsIn(start)).toEqual([`${codeOf(ben)}/a`]);
  expect(await start.evaluate(() => JSON.stringify(localStorage))).not.toContain(code);
  expect(await start.evaluate(() => localStorage.getItem("roundtable/windows"))).toBe('[{"query":"seat=another"}]');
  await expectFinal(ben, (await ben.submit("still here")).id);
});

test("Forget can keep the Ethereum accounts, whose funds a new tab then finds", async ({ network }) => {
  const [ada] = (await network.open(1, named("Paid", { evm: defaultEvm(), maxTxBytes: EVM_MAX_TX_BYTES }))) as [Actor];
  const { page } = await network.tab(codeOf(ada), "?watch", await network.context.browser()?.newContext());
  await openView(page, "Ethereum");
  await press(page, "Get funds");
  await expect(page.getByRole("main")).toContainText("The faucet has paid 10 ETH.");
  const accounts = (await storedIn(page)).filter((name) => name.startsWith("roundtable/ethereum/"));
  await page.goto(network.origin);
  await press(page, "Forget Paid");
  await press(page, "Delete all but the accounts");
  await expect(listOf(page).getByRole("alert")).toBeHidden({ timeout: JOIN_MS });
  expect(await storedIn(page)).toEqual(accounts);
  await listOf(page).getByRole("link").click();
  await openView(page, "Ethereum");
  await expect(page.getByRole("main")).toContainText("10 ETH", { timeout: JOIN_MS });
  expect((await storedIn(page)).filter((name) => name.startsWith("roundtable/ethereum/"))).toEqual(accounts);
  await page.context().close();
});

test("Forget warns of no validator in a browser that has only watched", async ({ network, browser }) => {
  const [ada] = (await network.open(1, named("Watched"))) as [Actor];
  const context = await browser.newContext();
  const visitor = await createNetwork(context, network.origin).tab(codeOf(ada));
  await expectRole(visitor, "observing");
  const { page } = visitor;
  await page.goto(network.origin);
  await press(page, "Forget Watched");
  await expect(listOf(page).getByRole("alert")).toContainText("Delete this table");
  await expect(listOf(page)).not.toContainText("will be deleted");
  await press(page, "Delete and forget");
  await expect(listOf(page)).toBeHidden();
  await context.close();
});

test("a table that an earlier release has dropped from the list is listed, also after a tab closed while deleting it", async ({
  network,
}) => {
  const [ada] = (await network.open(1, named("Dropped"))) as [Actor];
  const { page } = ada;
  await ada.reload();
  await expectRole(ada, "validating");
  await page.goto("/");
  await page.evaluate(() => localStorage.clear());
  await page.reload();
  await press(page, "Forget Dropped");
  await page.evaluate(() => {
    FileSystemDirectoryHandle.prototype.removeEntry = () => new Promise(() => undefined);
  });
  await press(page, DELETE);
  await expect.poll(() => storedIn(page), "only the journal is left").toHaveLength(2);
  await page.close();

  const next = await network.context.newPage();
  await next.goto("/");
  await press(next, "Forget Unnamed table");
  await press(next, "Delete and forget");
  await expect(listOf(next)).toBeHidden();
  expect(await storedIn(next)).toEqual([]);
});

test("the address of an evicted seat says that the browser lacks its keys", async ({ network }) => {
  const [{ page }] = (await network.open(1)) as [Actor];
  const address = page.url();
  await page.close();
  const next = await network.context.newPage();
  const tools = await network.context.newCDPSession(next);
  await tools.send("Storage.clearDataForOrigin", { origin: network.origin, storageTypes: "all" });
  await next.goto(address);
  await expect(notices(next)).toContainText("This browser does not have the keys of", { timeout: JOIN_MS });
});

test("the notice of a full disk leads to the list, where Forget still works", async ({ network }) => {
  const blank = await network.context.newPage();
  const tools = await network.context.newCDPSession(blank);
  const allow = (quotaSize: number) =>
    tools.send("Storage.overrideQuotaForOrigin", { origin: network.origin, quotaSize });
  // Chromium notices a smaller quota only when the space that it last saw is used up, or half a minute later.
  await allow(4_000_000);
  const [old] = (await network.open(1, named("Old"))) as [Actor];
  await old.page.close();
  const [ada] = (await network.open(1)) as [Actor];
  await allow(1);
  await ada.page.evaluate(() => {
    for (let count = 0; count < 100; count++)
      window.roundtable?.submit(crypto.getRandomValues(new Uint8Array(50_000))).catch(() => undefined);
  });
  const [start] = await Promise.all([network.context.waitForEvent("page"), press(ada.page, "Free space")]);
  await expect(listOf(start)).toBeFocused();
  await press(start, "Forget Old");
  await press(start, DELETE);
  await expect(listOf(start).getByRole("link")).toHaveCount(1);
});

test("Forget refuses if a tab opens the table while Forget waits for another tab to close", async ({ network }) => {
  const code = await network.room({ ...named("Lobby"), seats: 4 });
  const ada = await network.tab(code, "?new");
  const start = await network.context.newPage();
  await start.clock.install();
  await start.goto("/");
  await press(start, "Forget Lobby");
  await start.clock.pauseAt(Date.now() + 3_600_000);
  await press(start, DELETE);
  const awaited = async () =>
    (await start.evaluate(() => navigator.locks.query())).pending?.find(({ name }) => name?.includes(code))?.name;
  await expect.poll(awaited).toBeDefined();
  const lockOfAda = await awaited();
  await network.tab(code, "?watch");
  await expect.poll(() => storedIn(start), "two databases, each with two files").toHaveLength(6);
  await ada.page.close();
  await expect.poll(async () => (await awaited()) ?? lockOfAda, "Forget waits for the watcher").not.toBe(lockOfAda);
  await start.clock.resume();
  await expect(listOf(start)).toContainText("open in another tab");
  expect(await storedIn(start)).toHaveLength(6);
});

test("a question about one table does not pass to an earlier table with the same room code", async ({ network }) => {
  const [ada] = (await network.open(1, named("Earlier"))) as [Actor];
  await ada.reload();
  await expectRole(ada, "validating");
  const later = { code: codeOf(ada), name: "Later", networkId: "ab".repeat(32), seenAtMs: Date.now() };
  const other = await network.context.newPage();
  await ada.page.goto("/");
  await ada.page.evaluate((list) => localStorage.setItem("roundtable/tables", list), JSON.stringify([later]));
  for (const page of [ada.page, other]) {
    await page.goto("/");
    await press(page, "Forget Later");
  }
  await press(other, "Delete and forget");
  await expect(listOf(ada.page).getByRole("link")).toHaveText([/^Earlier.*\d [kM]?B$/]);
  await expect(listOf(ada.page).getByRole("alert")).toBeHidden();
});

test("a mistyped code leaves no table on the start page, and no key in the browser", async ({ network }) => {
  const mistyped = await network.tab("7QK4MZ2X");
  await expectTrouble(mistyped, "unknown-room");
  const { page } = mistyped;
  expect(await storedIn(page)).not.toEqual([]);
  await page.goto("/");
  await expect.poll(() => storedIn(page)).toEqual([]);
  await expect(listOf(page)).toBeHidden();
});
