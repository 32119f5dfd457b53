/** A validator in WebKit, the engine of every browser on an iPhone. WebKitGTK has no WebRTC, so its links are relayed. */
import { writeFile } from "node:fs/promises";
import { type Actor, expectFinal, expectRole, expectSameOrder, JOIN_MS } from "@/e2e/helpers/actors";
import { EVM, paymentsOn, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { plainOf } from "@/e2e/helpers/plainHttp";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { test } from "@/e2e/helpers/webkitTabs";
import { expect } from "@/lib/playwright/index";
import type { RoundtableApi } from "@/lib/validator/session/api";

// Plain http has no Web Locks and no WebCrypto. It is how a phone reaches a laptop in the same room.
for (const [where, isSecure] of [
  ["on localhost", true],
  ["over plain http", false],
] as const)
  test(`${where}, a validator in WebKit votes again after a reload, a pause, a browser restart and a browser crash`, {
    tag: "@long",
  }, async ({ network, openWebKit }) => {
    test.slow();
    const code = await network.room({ seats: 4 });
    const link = `${isSecure ? network.origin : plainOf(network.origin)}/r/${code}`;
    let webkit = await openWebKit(`${link}?new`);
    expect(await webkit.page.evaluate(() => isSecureContext)).toBe(isSecure);
    const open = () => network.tab(code, "?new");
    const [ada, ben, cai] = [await open(), await open(), await open()];
    for (const tab of [webkit, ada, ben, cai]) await expectRole(tab, "validating");
    const { seat } = await webkit.status();
    const ids: string[] = [];
    async function submit(tab: Actor): Promise<string> {
      const { id } = await tab.submit(`payment ${ids.length}`);
      ids.push(id);
      return id;
    }
    /** With one of the others paused, every block needs WebKit's votes. */
    async function expectVoting(): Promise<void> {
      await expectRole(webkit, "validating");
      expect((await webkit.status()).seat).toBe(seat);
      await expectFinal(ada, await submit(webkit));
      await expectFinal(webkit, await submit(ben));
    }
    await cai.pause();
    await expectVoting();

    await test.step("reload", async () => {
      await webkit.reload();
      await expectVoting();
    });

    await test.step("pause", async () => {
      await webkit.pause();
      await expect.poll(async () => (await webkit.status()).role).toBe("paused");
      await expect([ada, ben]).not.toFinalize(await submit(ada));
      await webkit.resume();
      await expectVoting();
    });

    await test.step("restart, with no peer that could send the chain or the transaction", async () => {
      await Promise.all([ada.pause(), ben.pause()]);
      for (const tab of [ada, ben]) await expectRole(tab, "paused");
      const { tip } = await webkit.status();
      const pending = await submit(webkit);
      await webkit.quit();
      webkit = await openWebKit(link);
      await expect.poll(() => webkit.blockId(tip.height).catch(String), { timeout: JOIN_MS }).toBe(tip.id);
      expect((await webkit.transaction(pending)).type).toMatch(/pooled|proposed|attested/);
      await Promise.all([ada.resume(), ben.resume()]);
      await expectVoting();
    });

    await test.step("kill, just after an attestation", async () => {
      await Promise.all([ada.page.evaluate(untilAttested, seat).then(webkit.kill), submit(ada)]);
      webkit = await openWebKit(link);
      await expectVoting();
    });

    await cai.resume();
    await expectSameOrder([webkit, ada, ben, cai], ids);
    await expectOneVotePerSlot([webkit, ada, ben, cai]);
    await writeFile(test.info().outputPath("webkit.png"), await webkit.screenshot());
  });

/** Runs in a tab. Resolves when the tab has counted the next attestation of that seat. */
const untilAttested = (seat: number | null): Promise<void> =>
  new Promise((resolve) =>
    (window.roundtable as RoundtableApi).on("counted", (vote) => {
      if (vote.seat === seat && vote.kind === "attest") resolve();
    }),
  );

for (const [where, switches] of [
  ["in a private window", ["--private"]],
  // WebKitGTK turns this feature off by default.
  ["with a file system that workers cannot open", ["--features=+FileSystem,+AccessHandle,+StorageAPI"]],
] as const)
  test(`WebKit validates and executes an Ethereum chain ${where}`, { tag: "@long" }, async ({
    network,
    openWebKit,
  }) => {
    const code = await network.room({ seats: 1, params: EVM });
    const webkit = await openWebKit(`${network.origin}/r/${code}?new`, switches);
    await expectRole(webkit, "validating");
    const payments = await paymentsOn(webkit);
    await payments.send(rpcOf(webkit), 0);
    await payments.expectExecuted([rpcOf(webkit)]);
    await webkit.reload();
    await expectRole(webkit, "validating");
    await payments.send(rpcOf(webkit), 0);
    await payments.expectExecuted([rpcOf(webkit)]);
  });
