/** On a table with `evm`, every tab executes the Ethereum chain itself. On other tables no tab loads that code. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, type Page } from "@playwright/test";
import { type Actor, createNetwork, expectGuest, expectRole, JOIN_MS, openView, test } from "@/e2e/helpers/actors";
import { EVM, headOf, overHttp, paymentsOn, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { test as withBrowsers } from "@/e2e/helpers/ownBrowsers";
import { plainOf, SWITCHES } from "@/e2e/helpers/plainHttp";
import { startGateway } from "@/e2e/helpers/processes";
import type { FromEthereum } from "@/extras/ethereum/browser/messages";

type Four = [Actor, Actor, Actor, Actor];

test("payments execute with one of four validators paused, stall with two paused, and execute exactly once after they resume", async ({
  network,
}) => {
  const tabs = await network.open(4, { params: { ...EVM, roundMs: 1_000, idleMs: 700 } });
  const [ada, ben, cai, dee] = tabs as Four;
  const payments = await paymentsOn(ada);
  await payments.send(rpcOf(ada), 0);
  await payments.send(rpcOf(dee), 1);
  await payments.expectExecuted(tabs.map(rpcOf));

  await dee.pause();
  await payments.send(rpcOf(ben), 0);
  await payments.expectExecuted([ada, ben, cai].map(rpcOf));

  await cai.pause();
  const before = await headOf(rpcOf(ada));
  await payments.send(rpcOf(ada), 0);
  await payments.send(rpcOf(ben), 1);
  // The node of a paused validator holds the payment until the validator takes it.
  await payments.send(rpcOf(dee), 2);
  await expect.poll(async () => (await ada.status()).pool).toBe(2);
  // Longer than a round.
  await sleep(1_500);
  expect(await headOf(rpcOf(ada))).toEqual(before);

  await Promise.all([cai.resume(), dee.resume()]);
  await payments.expectExecuted(tabs.map(rpcOf));
  expect(await announcedChainId(ada.page)).toBe(await rpcOf(ada)("eth_chainId"));
  await openView(ada.page, "Ethereum");
  const { number } = await headOf(rpcOf(ada));
  await expect(ada.page.getByRole("heading", { name: `certified up to block ${number}` })).toBeVisible();
});

/** Asks the provider that the page announces by EIP-6963. */
const announcedChainId = (page: Page): Promise<unknown> =>
  page.evaluate(
    () =>
      new Promise((resolve) => {
        window.addEventListener("eip6963:announceProvider", (event) =>
          resolve((event as CustomEvent).detail.provider.request({ method: "eth_chainId" })),
        );
        window.dispatchEvent(new Event("eip6963:requestProvider"));
      }),
  );

/** Texts that only the engine, ox, SQLite and the node's part in the page contain. */
const MARKS = ["The EVM engine", "Hex.SizeExceedsPaddingSizeError", "sqlite3InitModule", "eip6963:requestProvider"];

test("a page loads the EVM code only if its table has an Ethereum chain", { tag: "@long" }, async ({ network }) => {
  const bodies: Promise<string>[] = [];
  network.context.on("request", (request) => {
    if (request.url().includes("/_next/static/")) bodies.push(fetch(request.url()).then((response) => response.text()));
  });
  const found = async (): Promise<string[]> => {
    const texts = await Promise.all(bodies);
    return MARKS.filter((mark) => texts.some((text) => text.includes(mark)));
  };
  const [ada] = (await network.open(1)) as [Actor];
  // The page preloads its other parts in the background, until it makes no more requests.
  for (let count = 0; count < bodies.length; await sleep(10_000)) count = bodies.length;
  await expect(rpcOf(ada)("eth_chainId")).rejects.toThrow("this table has no Ethereum chain");
  expect(await found()).toEqual([]);

  const [ben] = (await network.open(1, { params: EVM })) as [Actor];
  await headOf(rpcOf(ben));
  expect(await found()).toEqual(MARKS);
});

test("tabs and a gateway execute the same payments, although tabs reload, a tab joins late and the gateway is killed", {
  tag: "@long",
}, async ({ network, baseURL, workspace }) => {
  await network.context.addInitScript(recordStarts);
  const tabs = await network.open(4, { params: EVM, api: true });
  const [ada, ben, cai] = tabs as Four;
  const { room } = await ada.status();
  const gateway = await startGateway(workspace, baseURL ?? "", room);
  const gate = overHttp(`${gateway.table}/rpc`);
  const nodes = [...tabs.map(rpcOf), gate, overHttp(`${baseURL}/api/v1/tables/${room}/rpc`)];
  const payments = await paymentsOn(ada);
  for (const tab of tabs) await payments.send(rpcOf(tab), 0);
  await payments.expectExecuted(nodes);

  const { number } = await headOf(gate);
  await payments.send(rpcOf(ben), 1);
  await Promise.all([ben.reload(), cai.reload()]);
  await payments.send(gate, 2);
  await gateway.kill();
  await payments.send(rpcOf(cai), 0);
  gateway.start();
  await payments.expectExecuted(nodes);
  for (const tab of [ben, cai]) expect((await startsOf(tab)).at(0)).toBeGreaterThanOrEqual(number);

  const eve = await network.tab(room, "?watch");
  await expectGuest(eve);
  // A tab that leaves while it catches up does not answer, and the start of Eve's node can make Ada's lag.
  await payments.expectExecuted([rpcOf(eve), rpcOf(ada)]);
  await ada.page.evaluate(() => window.roundtable?.leave());
  await payments.send(rpcOf(ada), 1);
  await payments.send(rpcOf(eve), 2);
  await ada.page.evaluate(() => window.roundtable?.rejoin());
  await payments.expectExecuted([...nodes, rpcOf(eve)]);
  expect(await startsOf(eve)).toEqual([0]);
});

test("a tab recovers from an EVM worker crash and a damaged EVM store, and the Forget button deletes that store", {
  tag: "@long",
}, async ({ network }) => {
  await network.context.addInitScript(recordStarts);
  const [ada] = (await network.open(1, { params: EVM })) as [Actor];
  const { page } = ada;
  const payments = await paymentsOn(ada);
  async function pay(): Promise<void> {
    await payments.send(rpcOf(ada), 0);
    await payments.expectExecuted([rpcOf(ada)]);
  }
  await pay();
  await crashWorker(ada);
  await expect.poll(() => startsOf(ada)).toEqual([0, 1]);
  await pay();

  const [table, head] = [page.url(), await headOf(rpcOf(ada))];
  await page.goto("/");
  await expect.poll(() => page.evaluate(damageStores).catch(() => 0)).toBeGreaterThan(0);
  await page.goto(table);
  await expectRole(ada, "validating");
  await expect.poll(() => headOf(rpcOf(ada)).catch(String), { timeout: JOIN_MS }).toEqual(head);
  expect((await startsOf(ada)).at(-1)).toBe(0);
  await pay();

  await page.goto("/");
  await expect.poll(() => page.evaluate(() => navigator.locks.query().then(({ held }) => held))).toEqual([]);
  expect(await page.evaluate(storeNames)).toHaveLength(1);
  const keys = () => page.evaluate(() => Object.keys(localStorage).filter((it) => it.includes("/ethereum/")));
  expect(await keys()).toHaveLength(1);
  await page.getByRole("button", { name: /^Forget / }).click();
  expect(await keys(), "the page asks first").toHaveLength(1);
  await page.getByRole("button", { name: "Delete the keys and forget" }).click();
  await expect.poll(keys).toEqual([]);
  await expect.poll(() => page.evaluate(storeNames)).toEqual([]);
});

for (const [how, hasRoom] of [
  ["in its store, also across a reload", true],
  ["in the page, if even that leaves no room", false],
] as const)
  withBrowsers(
    `a tab that deletes its Ethereum chain from a full disk keeps the pool ${how}`,
    async ({ network, startBrowser }) => {
      const { context: small } = await startBrowser();
      await small.addInitScript(recordStarts);
      const tools = await small.newCDPSession(await small.newPage());
      const allow = (quotaSize: number) =>
        tools.send("Storage.overrideQuotaForOrigin", { origin: network.origin, quotaSize });
      // Chromium notices a smaller quota only when the space that it last saw is used up.
      await allow(hasRoom ? 24_000_000 : 8_000_000);
      const [ada] = (await network.open(1, { params: EVM })) as [Actor];
      const ben = await network.tab((await ada.status()).room, "?watch", small);
      await expectGuest(ben);
      const payments = await paymentsOn(ada);
      // Each block enlarges the store's write-ahead log, whose deletion then makes room for the pool.
      for (let count = 0; count < (hasRoom ? 40 : 1); count++) {
        await payments.send(rpcOf(ada), 0);
        await payments.expectExecuted([rpcOf(ben)]);
      }
      const fillGap = await payments.sendEarly(rpcOf(ben), 0);

      if (!hasRoom) await allow(1);
      const startsAfterFilling = async () => {
        await ada.page.evaluate(() =>
          Promise.all(
            Array.from({ length: 20 }, () => window.roundtable?.submit(crypto.getRandomValues(new Uint8Array(50_000)))),
          ),
        );
        return (await startsOf(ben)).length;
      };
      await expect.poll(startsAfterFilling, { timeout: JOIN_MS, intervals: [300] }).toBeGreaterThan(1);
      await allow(2 ** 30);
      if (hasRoom) await ben.reload();
      await expectGuest(ben);
      await fillGap();
      await payments.expectExecuted([ada, ben].map(rpcOf));
    },
  );

withBrowsers(
  "over plain http a tab executes the chain in memory, and keeps its pool when the worker restarts",
  { tag: "@long" },
  async ({ startBrowser, baseURL }) => {
    const { context } = await startBrowser(undefined, SWITCHES);
    await context.addInitScript(recordStarts);
    const code = await createNetwork(context, baseURL ?? "").room({ seats: 1, params: EVM });
    const ada = await createNetwork(context, plainOf(baseURL)).tab(code, "?new");
    await expectRole(ada, "validating");
    const payments = await paymentsOn(ada);
    await payments.send(rpcOf(ada), 0);
    await payments.expectExecuted([rpcOf(ada)]);
    await ada.reload();
    await payments.expectExecuted([rpcOf(ada)]);
    expect(await startsOf(ada)).toEqual([0]);

    const fillGap = await payments.sendEarly(rpcOf(ada), 0);
    await crashWorker(ada);
    await expect.poll(() => startsOf(ada)).toEqual([0, 0]);
    await fillGap();
    await payments.expectExecuted([rpcOf(ada)]);
  },
);

declare global {
  interface Window {
    /** The block number at which each of the page's Ethereum workers opened its chain. */
    ethereumStarts?: number[];
  }
}

function recordStarts(): void {
  const starts: number[] = [];
  window.ethereumStarts = starts;
  window.Worker = class extends Worker {
    constructor(...given: ConstructorParameters<typeof Worker>) {
      super(...given);
      let isOpen = false;
      this.addEventListener("message", ({ data }: MessageEvent<FromEthereum>) => {
        if (data.type !== "appended" || isOpen) return;
        isOpen = true;
        starts.push(data.head.number);
      });
    }
  };
}

const startsOf = ({ page }: Actor): Promise<number[]> => page.evaluate(() => window.ethereumStarts ?? []);

async function crashWorker({ page }: Actor): Promise<void> {
  for (const worker of page.workers())
    await worker.evaluate(() => void (self.name === "ethereum" && Promise.reject(new Error("a test's crash"))));
}

async function storeNames(): Promise<string[]> {
  const names: string[] = [];
  for await (const name of (await navigator.storage.getDirectory()).keys()) names.push(name);
  return names.filter((name) => name.startsWith("ethereum-"));
}

/** Flips a bit in every 64th byte of each file, after the header of SQLite's file pool. Returns the number of flips. */
async function damageStores(): Promise<number> {
  let flips = 0;
  async function damage(folder: FileSystemDirectoryHandle): Promise<void> {
    for await (const entry of folder.values()) {
      if (entry instanceof FileSystemDirectoryHandle) await damage(entry);
      if (!(entry instanceof FileSystemFileHandle)) continue;
      const bytes = new Uint8Array(await (await entry.getFile()).arrayBuffer());
      for (let at = 4_096 + 200; at < bytes.length; at += 64, flips++) bytes[at] = (bytes[at] ?? 0) ^ 1;
      const file = await entry.createWritable();
      await file.write(bytes);
      await file.close();
    }
  }
  for await (const entry of (await navigator.storage.getDirectory()).values())
    if (entry instanceof FileSystemDirectoryHandle && entry.name.startsWith("ethereum-")) await damage(entry);
  return flips;
}
