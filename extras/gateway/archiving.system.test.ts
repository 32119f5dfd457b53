/** The archive across restarts. After a crash it can be ahead of its observer's store. */

import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { ok } from "@/lib/base/result";
import { genesisBlockId } from "@/lib/protocol/chain/ids";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { finalized } from "@/lib/protocol/consensus/testing/testMessages";
import type { TraceEvent } from "@/lib/trace/trace";
import { haltedFact } from "@/lib/validator/recording/describe";
import { createArchiving, onFinal, startArchiving } from "./archiving";
import { createAttendance } from "./attendance";
import { createCapacity } from "./ethereum/capacity";
import { serveTable } from "./servedTable";
import { startTestGateway, type TestGateway } from "./testing/testGateway";

test("P24: the gateway halts a table if a newly finalized block conflicts with the archived block at that height", async () => {
  const gateway = await startTestGateway();
  onTestFinished(gateway.close);
  await gateway.emit("/transactions?wait=final", { text: "pay ada 5" });
  const warnings: string[] = [];
  const restarted = createArchiving({
    observer: { ...gateway.table.observer, isRunning: () => false },
    archive: gateway.archive,
    isShared: false,
    wasHalted: false,
    warn: (code) => void warnings.push(code),
  });
  await startArchiving(restarted, gateway.network.signedGenesis);
  restarted.certifier?.close();
  const archive = present(restarted.archive, "an archive");
  const { height } = archive.tip;
  const { blockId } = present((await archive.heads(height, 1))[0], "the last block");
  onFinal(restarted, { height, id: blockId });
  await archive.heads(height, 1);
  expect(restarted.isHalted).toBe(false);
  onFinal(restarted, { height, id: "00".repeat(32) });
  await expect.poll(() => [restarted.isHalted, warnings]).toEqual([true, ["halted"]]);
});

/** Serves the test gateway's table a second time, with a table folder. Its sessions share the test gateway's observer. */
async function serveAgain({ archive, folder, network, table }: TestGateway) {
  let startSession = (): void => {};
  const served = serveTable(
    {
      origin: "",
      folder,
      archive,
      isShared: false,
      isStandalone: true,
      evmCapacity: createCapacity({}, true),
      attendance: createAttendance(() => 0),
      async openSession(_options, { onGenesis }) {
        startSession = () => onGenesis(network.signedGenesis);
        return ok({ ...table.observer, start: startSession, hasSeat: () => true });
      },
      emit: () => undefined,
    },
    { name: table.room, roomCode: table.room, link: null },
  );
  await served.adopt(network.signedGenesis);
  await served.observe();
  return { served, startSession };
}

test.each(["the gateway", "the observer"])(
  "P24: a gateway permanently halts a table if its observer (embedded node) detects a fork after %s has restarted",
  async (who) => {
    const gateway = await startTestGateway();
    onTestFinished(gateway.close);
    const finals: Extract<TraceEvent, { type: "final" }>[] = [];
    gateway.table.observer.on("final", (event) => void finals.push(event));
    const early = who === "the observer" ? await serveAgain(gateway) : null;
    await gateway.emit("/transactions?wait=final", { text: "pay ada 5" });
    for (const { runner } of gateway.network.hosts.slice(1)) runner.stop();
    const last = present(finals.at(-1), "a final block");
    // An idle block may have followed the transaction's block. The restarted gateway must find it in the database.
    await gateway.table.archived(last.block.height);
    await gateway.table.archive?.flush();
    const { served, startSession } = early ?? (await serveAgain(gateway));
    await served.table.archived(last.block.height);
    if (early !== null) startSession();
    await served.table.opened();
    const otherId = genesisBlockId(gateway.network.table.networkId);
    gateway.network.hosts[0]?.tracer.onEvent?.({ ...last, block: { ...last.block, id: otherId } });
    await expect.poll(() => served.table.failures().halted).toBe(true);
    await served.close();
    const restarted = await serveAgain(gateway);
    await restarted.served.close();
    expect(restarted.served.table.failures().halted).toBe(true);
  },
);

test("P43: a gateway on a lost branch serves no block, says why, and remembers that after a restart", async () => {
  const gateway = await startTestGateway();
  onTestFinished(gateway.close);
  await gateway.emit("/transactions?wait=final", { text: "pay ada 5" });
  const { served } = await serveAgain(gateway);
  const fork = [0, ROUNDS_MAX].map((round) => finalized(hashOf(`block ${round}`), [0], { round }));
  const halted = haltedFact([present(fork[0], "the lost block"), present(fork[1], "the revived block")]);
  gateway.network.hosts[0]?.tracer.record(halted);
  await expect.poll(() => served.table.isLost()).toBe(true);
  await served.close();
  const restarted = await serveAgain(gateway);
  await restarted.served.close();
  expect(restarted.served.table.isLost()).toBe(true);
  for (const path of ["/blocks/1", "/head"]) {
    const response = await gateway.ask(`/tables/${gateway.table.room}${path}`);
    expect([response.status, await response.text()]).toEqual([
      503,
      expect.stringContaining("revived from an older block"),
    ]);
  }
});

test("closing a table flushes its buffered blocks to the archive", async () => {
  const gateway = await startTestGateway();
  onTestFinished(gateway.close);
  await gateway.emit("/transactions?wait=final", { text: "first" });
  // Unlike a receipt, the results of a batch do not write the backlog.
  await gateway.emit("/transactions/batch?wait=final", { transactions: [{ text: "second" }] });
  await gateway.table.close();
  expect((await gateway.archive.open(gateway.network.signedGenesis)).tip.logSize).toBe(2);
});
