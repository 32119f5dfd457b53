/** Tabs sign the state of their Ethereum chain, join it from snapshots, and prune (E17 to E19). */
import { expect } from "@playwright/test";
import { type Actor, expectRole, JOIN_MS, openView } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import { EVM, headOf, paymentsOn, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { fillWindows, firstBlockError, keepRecentOnly, WINDOW } from "@/e2e/helpers/pruning";
import { test } from "@/e2e/helpers/storedLobby";
import { storeName, type ToEthereum } from "@/extras/ethereum/browser/messages";
import { testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { UNBOUNDED_LOG_SIZE } from "@/lib/protocol/chain/params";
import type { RoundtableApi } from "@/lib/validator/session/api";

const PATIENT = { timeout: JOIN_MS };
const WATCH = "?watch&v=ethereum";

const card = ({ page }: Actor, name: string) => page.getByRole("region", { name, exact: true });
const signers = ({ page }: Actor) => page.getByRole("list", { name: "Signers" }).getByRole("listitem");
const alarm = ({ page }: Actor, hasText: string) => page.getByRole("alert").filter({ hasText });

async function expectHeadCertified(actor: Actor): Promise<void> {
  const { number } = await headOf(rpcOf(actor));
  await expect(actor.page.getByRole("heading", { name: `certified up to block ${number}` })).toBeVisible(PATIENT);
}

/** A faulty machine: the tab's node overlooks the transactions of the next block that has any. */
const overlookBlock = ({ page }: Actor): Promise<void> =>
  page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message: ToEthereum, ...rest: unknown[]) {
      const block = message.type === "append" && message.blocks.find(({ transactions }) => transactions.length > 0);
      if (block) {
        Object.assign(block, { transactions: [] });
        Worker.prototype.postMessage = postMessage;
      }
      Reflect.apply(postMessage, this, [message, ...rest]);
    };
  });

test("extra validators that run inside a tab sign the Ethereum state, even while the tab's own validator is paused", async ({
  network,
}) => {
  const code = await network.room({ seats: 4, params: { ...EVM, roundMs: 1_000, idleMs: 700 } });
  const ada = await network.tab(code, "?new");
  await ada.page.getByRole("button", { name: "Fill with 3 practice validators" }).click();
  await expectRole(ada, "validating");
  await openView(ada.page, "Ethereum");
  const payments = await paymentsOn(ada);
  await payments.send(rpcOf(ada), 0);
  await payments.expectExecuted([rpcOf(ada)]);
  await expectHeadCertified(ada);
  await expect(signers(ada).filter({ hasText: /signed$/ })).toHaveCount(4, PATIENT);
  await expect(card(ada, "State certificate")).toContainText("3 of 4 seats must sign");

  await ada.pause();
  await expect(signers(ada).filter({ hasText: /no vote$/ })).toHaveCount(1, PATIENT);
  await ada.resume();
  await payments.send(rpcOf(ada), 0);
  await expect(signers(ada).filter({ hasText: /signed$/ })).toHaveCount(4, PATIENT);
});

test("a late tab syncs from a state snapshot and loads history without losing its pool; a tab short of storage shows an error", async ({
  network,
}) => {
  const [ada] = (await network.open(1, { params: EVM })) as [Actor];
  const payments = await paymentsOn(ada);
  for (const account of [0, 1, 2] as const) {
    await payments.send(rpcOf(ada), account);
    await payments.expectExecuted([rpcOf(ada)]);
  }
  await openView(ada.page, "Ethereum");
  await fillWindows(ada, 2);
  await expectHeadCertified(ada);

  const { room } = await ada.status();
  const ben = await network.tab(room, WATCH);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  const firstBlockOf = (actor: Actor) => rpcOf(actor)("eth_getBlockByNumber", ["0x1", true]);
  await expect(firstBlockOf(ben)).rejects.toThrow("pruned history unavailable");
  await payments.send(rpcOf(ben), 0);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  const blocks = card(ben, "Explorer").getByRole("listitem");
  await expect(blocks).toHaveText([/^#4/, /^#3/]);
  await expect(card(ben, "Explorer")).toContainText("has the Ethereum blocks from #3 on");
  await card(ben, "Your account").getByRole("link").first().click();
  await expect(card(ben, "Explorer")).toContainText("Activity in blocks #3 to #4");

  const fillGap = await payments.sendEarly(rpcOf(ben), 1);
  await ben.page.getByRole("button", { name: "Execute from block 1" }).click();
  await expect(card(ben, "Explorer")).toContainText("Activity in blocks #0 to #4", PATIENT);
  expect(await firstBlockOf(ben)).toEqual(await firstBlockOf(ada));
  await ben.reload();
  await fillGap();
  await payments.expectExecuted([ada, ben].map(rpcOf));

  const page = await network.context.newPage();
  await page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    // Holds the worker's first message back until the test has changed the worker's storage estimate.
    Worker.prototype.postMessage = function (message: ToEthereum, ...rest: unknown[]) {
      const post = () => Reflect.apply(postMessage, this, [message, ...rest]);
      if (message.type === "open" && message.history) window.addEventListener("release", post);
      else post();
    };
  });
  const started = page.waitForEvent("worker", (worker) => worker.evaluate(() => self.name === "ethereum"));
  const cai = await network.visit(page, room, WATCH);
  await (await started).evaluate(() => {
    navigator.storage.estimate = async () => ({ quota: 4_000, usage: 0 });
  });
  await page.evaluate(() => window.dispatchEvent(new Event("release")));
  await expect(alarm(cai, "This tab cannot run the Ethereum chain")).toBeVisible(PATIENT);
});

test("E20: an amendment upgrades a running chain to version 2 of the EVM rules, and a new tab can still sync after pruning", async ({
  storedLobby,
}) => {
  const evm = testGenesis({ faucet: false }).params;
  const unbounded = { maxLogSize: UNBOUNDED_LOG_SIZE, awayMs: 600_000, dedupWindow: WINDOW };
  const { network, code } = await storedLobby(1, { ...unbounded, evm });
  const ada = await network.tab(code, "?new");
  await expectRole(ada, "validating");
  await openView(ada.page, "Ethereum");
  const payments = await paymentsOn(ada, { evm });
  await payments.send(rpcOf(ada), 0);
  await payments.expectExecuted([rpcOf(ada)]);
  const changes = { "evm.rules": 2, "evm.idleSeconds": 0, "evm.gasLimit": 50_000_000, "evm.faucet": true };
  await ada.page.evaluate((given) => (window.roundtable as RoundtableApi).seats.amend({ params: given }), changes);
  await expect(ada.page.getByRole("heading", { name: "certified up to block 2" })).toBeVisible(PATIENT);
  await rpcOf(ada)("roundtable_requestFunds", [`0x${"5a".repeat(20)}`]);

  await keepRecentOnly(ada);
  await fillWindows(ada, 2);
  await expect.poll(() => firstBlockError(ada), PATIENT).toMatchObject({ code: "pruned" });
  await ada.reload();
  const ben = await network.tab((await ada.status()).room, WATCH);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  await payments.send(rpcOf(ben), 0);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  expect(await rpcOf(ben)("eth_getBlockByNumber", ["latest", false])).toMatchObject({ gasLimit: "0x2faf080" });
  await expectHeadCertified(ben);
});

test("a non-voting tab with a wrong Ethereum state loads the quorum-signed state, and a validator with a wrong state is reported", async ({
  network,
}) => {
  const [ada, ben] = (await network.open(2, { params: EVM })) as [Actor, Actor];
  const cai = await network.tab((await ada.status()).room, WATCH);
  const payments = await paymentsOn(ada);
  await openView(ada.page, "Ethereum");
  await expectHeadCertified(cai);
  await overlookBlock(cai);
  await payments.send(rpcOf(ada), 0);
  await payments.expectExecuted([ada, ben, cai].map(rpcOf));
  await expect(alarm(cai, "This tab's state differed")).toContainText("has loaded the certified state");

  await overlookBlock(ben);
  await payments.send(rpcOf(ada), 0);
  const { seat } = await ben.status();
  await expect(alarm(ada, "has signed another state")).toContainText(`(seat ${seat})`, PATIENT);
  await expect(signers(ada).nth(seat ?? 0)).toContainText("state differs");
  await expect(card(ada, "State certificate")).toContainText("Every seat must sign");
  await expectAccessible(ada.page, "the Ethereum view with a differing seat");
});

test("after pruning, a validator can still sync a new tab, and recovers its Ethereum state when its EVM storage is deleted", async ({
  network,
}) => {
  const [ada] = (await network.open(1, { params: { ...EVM, dedupWindow: WINDOW } })) as [Actor];
  await keepRecentOnly(ada);
  await openView(ada.page, "Ethereum");
  const account = card(ada, "Your account");
  await account.getByRole("button", { name: "Get funds" }).click();
  await expect(account).toContainText("The faucet has paid", PATIENT);
  await account.getByRole("button", { name: "Deploy a sample token" }).click();
  await expect(account).toContainText("1,000,000 EXT");
  const payments = await paymentsOn(ada);
  await payments.send(rpcOf(ada), 0);
  await fillWindows(ada, 3);
  await expect.poll(() => firstBlockError(ada), PATIENT).toMatchObject({ code: "pruned" });

  await ada.reload();
  await payments.expectExecuted([rpcOf(ada)]);
  const ben = await network.tab((await ada.status()).room, WATCH);
  await payments.send(rpcOf(ada), 1);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  await expect(card(ben, "Explorer")).toContainText("A gateway with a full archive has the older ones");

  await expectHeadCertified(ben);
  const [table, store] = [ada.page.url(), storeName((await ada.status()).networkId ?? "", 0)];
  await ada.page.goto("/");
  const remove = async (name: string) =>
    (await navigator.storage.getDirectory()).removeEntry(name, { recursive: true });
  await expect(() => ada.page.evaluate(remove, store)).toPass(PATIENT);
  await ada.page.goto(table);
  await expect(account).toContainText("1,000,000 EXT", PATIENT);
  await expect(card(ada, "Your transactions")).toContainText("may be in a block that this tab does not have");
  await payments.send(rpcOf(ada), 2);
  await payments.expectExecuted([ada, ben].map(rpcOf));
  await expectHeadCertified(ben);
});
