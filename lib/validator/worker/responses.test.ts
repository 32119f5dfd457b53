import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { err } from "@/lib/base/result";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { finalized } from "@/lib/protocol/consensus/testing/testMessages";
import { KEEP_WINDOW } from "@/lib/validator/machine/state/joinState";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import type { Question } from "@/lib/validator/port/port";
import { haltedFact } from "@/lib/validator/recording/describe";
import { createAgedChain } from "@/lib/validator/runtime/testing/agedChain";
import { createTestNetwork, finalHeight, type TestHost } from "@/lib/validator/runtime/testing/testNetwork";
import { StorageError } from "@/lib/validator/storage/store";
import { emptyTables, writeTo } from "@/lib/validator/storage/tables";
import { respondTo } from "./responses";

const NO_FAULTS = { inject: () => err({ code: "no-seat", detail: "" } as const), heal: () => 0 };

test("a query for a damaged block fails with `storage-failed`, and the validator keeps running", async () => {
  const network = await createTestNetwork(1);
  const [host] = network.hosts as [TestHost];
  await network.until(() => finalHeight(host) >= 1);
  network.restart(0, (store) => ({
    ...store,
    block: () => Promise.reject(new StorageError("failed", "record blocks/1 is damaged")),
  }));
  const { runner, tracer } = host;
  const response = await respondTo({ type: "block", height: 1 }, { runner, tracer, injector: NO_FAULTS });
  network.stop();
  expect(response).toEqual({ type: "error", code: "storage-failed", detail: expect.stringContaining("is damaged") });
  expect(host.stops).toEqual([]);
});

test("P43: a node on a lost branch presents no block or transaction as final", async () => {
  const network = await createTestNetwork(1);
  const [{ runner, tracer }] = network.hosts as [TestHost];
  const txId = present((await runner.submit(txOf("pay ada 5"))).id, "the id");
  await network.until(() => tracer.view.final === 1);
  network.stop();
  const [lost, revived] = [hashOf<BlockId>("lost"), hashOf<BlockId>("revived")];
  tracer.record(haltedFact([finalized(lost, [0], { round: 0 }), finalized(revived, [0], { round: ROUNDS_MAX })]));
  const questions: Question[] = [
    { type: "block", height: 1 },
    { type: "transaction", txId },
    { type: "receipt", txId },
  ];
  for (const question of questions)
    expect(await respondTo(question, { runner, tracer, injector: NO_FAULTS })).toMatchObject({ code: "lost-branch" });
  expect([tracer.view.blocks, tracer.view.transactions]).toEqual([[], []]);
});

test("P19: a transaction is unknown while only its ID has arrived, in a proposal", async () => {
  const network = await createTestNetwork(4, { roundMs: 3_000 });
  const [sender, ...others] = network.hosts as [TestHost, TestHost, ...TestHost[]];
  for (const { runner } of others) {
    const { packet } = runner;
    runner.packet = (peer, priority, bytes) => (priority === "blocks" ? undefined : packet(peer, priority, bytes));
  }
  const txId = present((await sender.runner.submit(txOf("on one disk"))).id, "the id");
  const [{ runner, tracer }] = others;
  await network.until(() => runner.node.blocks.assembly.missing.has(txId));
  const response = await respondTo({ type: "transaction", txId }, { runner, tracer, injector: NO_FAULTS });
  network.stop();
  expect(response).toEqual({ type: "transaction", status: { type: "unknown" } });
});

test("a transaction's content is read from the mempool, and then from its block", async () => {
  const network = await createTestNetwork(4);
  const [host] = network.hosts as [TestHost];
  const { runner, tracer } = host;
  const ask = (txId: TxId) => respondTo({ type: "content", txId }, { runner, tracer, injector: NO_FAULTS });
  const tx = txOf("Eve pays Dee 5");
  const txId = present((await runner.submit(tx)).id, "the id");
  expect(tracer.view.final).toBe(0);
  expect(await ask(txId)).toMatchObject({ content: { tx: { payload: tx.payload } } });
  await network.until(() => tracer.view.final === 1);
  const height = tracer.view.blocks.find(({ txCount }) => txCount === 1)?.height;
  expect(await ask(txId)).toMatchObject({ content: { tx: { payload: tx.payload }, height } });
  expect(await ask("00".repeat(32) as TxId)).toEqual({ type: "content", content: null });
  network.stop();
});

test("P22: a query for a pruned block or proof fails with `pruned`, and names the first height that is kept", async () => {
  const network = await createTestNetwork(1, unboundedParams({ ...PRESETS.fast, dedupWindow: 1_024 }));
  network.stop();
  const [host] = network.hosts as [TestHost];
  const chain = createAgedChain(network.table, [host.keys]);
  host.tables = emptyTables(host.tables.identity);
  for (let height = 1; height <= 8; height++) writeTo(host.tables, await chain.add(256));
  host.options = { retention: KEEP_WINDOW };
  network.restart(0);
  await network.until(() => host.tables.kept.height > 1);
  const ask = (question: Question) => respondTo(question, { ...host, injector: NO_FAULTS });
  const [old, kept] = [idIn(network.table, txOf("2 0")), idIn(network.table, txOf("3 0"))];
  const questions: Question[] = [
    { type: "block", height: 2 },
    { type: "blocks", from: 1 },
    { type: "consistency", first: 2, second: 8 },
    { type: "proof", txId: old },
    { type: "receipt", txId: old },
  ];
  for (const question of questions) expect(await ask(question)).toMatchObject({ code: "pruned", first: 3 });
  expect(await ask({ type: "transaction", txId: old })).toMatchObject({ status: { type: "unknown", first: 3 } });
  expect(await ask({ type: "block", height: 3 })).toMatchObject({ block: { parent: null, header: { height: 3 } } });
  expect(await ask({ type: "receipt", txId: kept })).toMatchObject({ receipt: { index: 512 } });
  expect(await ask({ type: "consistency", first: 3, second: 8 })).toMatchObject({ type: "consistency" });
  network.stop();
  expect(host.tracer.view.firstKept).toBe(3);
});
