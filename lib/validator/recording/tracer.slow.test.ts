import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { attestation, carrying, peerOf, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { confirm, submitToPool } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { emptyView, reduce } from "@/lib/trace/reduce";
import type { TraceEvent } from "@/lib/trace/trace";
import { TRACKED_TXS_MAX } from "@/lib/trace/view";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf, idIn, PROPOSER, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, type TestNode, transactionsOf } from "@/lib/validator/machine/testing/testNode";
import { createTestNetwork, finalHeight } from "@/lib/validator/runtime/testing/testNetwork";
import { createTracer, TRACE_EVENTS_MAX, type Tracer } from "./tracer";

const NOTHING = emptyView(null, null, { height: 0, id: "" as BlockId });

/** A validator whose notes go to a tracer, as the runner does it. */
function traced(): { readonly node: TestNode; readonly tracer: Tracer; emit(effects: NodeEffect[]): void } {
  const node = createTestNode({ seat: 2 });
  const tracer = createTracer(NOTHING, () => 5);
  tracer.follow(node.node);
  const note = (effects: readonly NodeEffect[]): void => {
    for (const effect of effects) if (effect.type === "trace") tracer.note(effect.note);
  };
  return {
    node,
    tracer,
    emit(effects) {
      note(effects);
      note(node.settle(effects));
    },
  };
}

const ofType = <K extends TraceEvent["type"]>(tracer: Tracer, type: K) =>
  tracer.events.filter((event): event is Extract<TraceEvent, { type: K }> => event.type === type);

describe("a validator's event log (trace)", () => {
  test("numbers its events without gaps, and applying them in order reproduces the displayed state", async () => {
    const four = await createTestNetwork(4);
    await Promise.all(four.hosts.map(({ runner }, i) => runner.submit(txOf(`${i}`))));
    await four.until(() => four.hosts.every((host) => finalHeight(host) >= 3));
    four.restart(2);
    await four.until(() => four.hosts.every((host) => finalHeight(host) >= 5));
    four.stop();
    for (const { tracer } of four.hosts) {
      tracer.settle();
      let view = { ...NOTHING, tip: { height: 0, id: tracer.view.tip.id } };
      for (const [i, event] of tracer.events.entries()) {
        expect(event.seq).toBe(i + 1);
        expect(event.causeSeq === null || event.causeSeq < event.seq).toBe(true);
        const before = view;
        view = reduce(view, structuredClone(event)) as typeof view;
        expect(event.type === "began" || view.final >= before.final).toBe(true);
      }
      expect({ ...view, tip: tracer.view.tip }).toEqual(tracer.view);
      expect(ofType(tracer, "final").length).toBeGreaterThanOrEqual(5);
    }
  });

  test("P17: shows a validator that has lost its stored votes as recovering until the height at which it may vote again", async () => {
    const four = await createTestNetwork(4);
    const host = present(four.hosts[2], "a host");
    const { tracer } = host;
    await four.until(() => finalHeight(host) >= 2);
    host.runner.stop();
    await host.runner.stored();
    host.tables.forgot = true;
    const from = tracer.seq();
    four.restart(2);
    const since = () => tracer.events.filter(({ seq }) => seq > from);
    await four.until(() =>
      since().some((event) => event.type === "counted" && event.seat === 2 && tracer.view.mode.type === "validating"),
    );
    four.stop();
    const [recovering, validating] = ofType(tracer, "mode").slice(-2);
    expect([recovering?.mode.type, validating?.mode.type]).toEqual(["amnesiac", "validating"]);
    const entered = ofType(tracer, "entered").findLast(({ seq }) => seq < (validating?.seq ?? 0));
    expect(recovering?.mode).toMatchObject({ votesFrom: entered?.height });
  });

  test("links an event to the incoming message that caused it", () => {
    const { node, tracer, emit } = traced();
    for (const other of [0, 1, 3]) emit(node.link(other));
    const vote = carrying(attestation(1, "aa".repeat(32) as BlockId, { round: 0 })) as WireMessage;
    tracer.message({ direction: "in", peer: peerOf(1), message: vote, bytes: 99, verified: true });
    const { seq } = tracer.events.at(-1) as TraceEvent;
    emit(node.hear(1, vote));
    tracer.handled();
    emit(node.dispatch({ type: "woke" }));
    expect(ofType(tracer, "counted")).toMatchObject([{ seat: 1, causeSeq: seq }]);
    expect(ofType(tracer, "message")).toMatchObject([
      {
        kind: "vote",
        of: "attest",
        height: 1,
        round: 0,
        from: 1,
        to: 2,
        bytes: 99,
        verified: true,
        sentAt: null,
        recvAt: 5,
      },
    ]);
  });

  test("P23: keeps a bounded number of events, and still reproduces the current state after old events are dropped", () => {
    const { tracer } = traced();
    for (let i = 0; i < 3 * TRACE_EVENTS_MAX; i++) tracer.record({ type: "behind", by: i });
    expect(tracer.events.length).toBeLessThanOrEqual(1.5 * TRACE_EVENTS_MAX);
    expect(tracer.events.at(-1)?.seq).toBe(3 * TRACE_EVENTS_MAX);
    expect(tracer.view.behindBy).toBe(3 * TRACE_EVENTS_MAX - 1);
    expect(tracer.base.seq + 1).toBe(tracer.events[0]?.seq);
    expect(tracer.events.reduce(reduce, tracer.base)).toEqual(tracer.view);
  });
});

describe("P19: a locally submitted transaction", () => {
  test("emits an event when it enters the mempool, is proposed, is attested and is final, the last with its position", () => {
    const { node, tracer, emit } = traced();
    for (const other of [0, 1, 3]) emit(node.link(other));
    const [block] = chainOf(node.table, [["a", "mine"]]) as [TestBlock];
    const id = idIn(node.table, txOf("mine"));
    emit(node.dispatch({ type: "submit", request: 1, txs: [txOf("mine")] }));
    emit(node.hear(PROPOSER, transactionsOf([txOf("a")])));
    emit(node.hear(PROPOSER, carrying(proposal(node.table, PROPOSER, block, { round: 0 })) as WireMessage));
    for (const voter of [0, 1, 3])
      emit(node.hear(voter, carrying(attestation(voter, block.blockId, { round: 0 })) as WireMessage));
    emit(node.hear(0, carrying(block.certificate) as WireMessage));
    expect(ofType(tracer, "tx").map(({ id: of, status }) => [of, status.type])).toEqual([
      [id, "pooled"],
      [id, "proposed"],
      [id, "attested"],
      [id, "final"],
    ]);
    expect(tracer.view.transactions).toMatchObject([
      { id, status: { type: "final", height: 1, index: 1 }, finalAt: 5 },
    ]);
  });

  test("is traced only if tx events are subscribed to when it is submitted", () => {
    const { node, tracer, emit } = traced();
    tracer.details = new Set();
    emit(node.dispatch({ type: "submit", request: 1, txs: [txOf("before")] }));
    tracer.details = new Set(["tx"]);
    emit(node.dispatch({ type: "submit", request: 2, txs: [txOf("after")] }));
    expect(ofType(tracer, "tx").map(({ id }) => id)).toEqual([idIn(node.table, txOf("after"))]);
  });

  test("is traced until final even after the subscriber leaves, which frees its tracking slot for later submissions", async () => {
    const one = await createTestNetwork(1);
    const { runner, tracer, tables } = present(one.hosts[0], "a host");
    await runner.submitAll(Array.from({ length: TRACKED_TXS_MAX }, (_, i) => txOf(`${i}`)));
    tracer.details = new Set();
    await one.until(() => tables.ids.length === TRACKED_TXS_MAX);
    tracer.details = new Set(["tx"]);
    const { id } = await runner.submit(txOf("later"));
    one.stop();
    expect(tracer.view.transactions.filter(({ status }) => status.type !== "final").map((tx) => tx.id)).toEqual([id]);
  });

  test("P23: is not traced once the maximum number of transactions is being tracked", () => {
    const { node, tracer, emit } = traced();
    for (let i = 0; i < TRACKED_TXS_MAX + 50; i++) {
      emit(node.dispatch({ type: "submit", request: i, txs: [txOf(`${i}`)] }));
      node.wait(5);
    }
    expect(ofType(tracer, "tx")).toHaveLength(TRACKED_TXS_MAX);
  });
});

describe("submissions that were stored before a restart", () => {
  test("are listed and followed until final, also without a subscriber and if they became final meanwhile", async () => {
    const four = await createTestNetwork(4);
    const host = present(four.hosts[0], "a host");
    host.tracer.details = new Set();
    const { id } = await host.runner.submit(txOf("rent"));
    await four.until(
      () => four.hosts[1]?.tracer.view.pool.shown.length === 1 || four.hosts[1]?.tracer.view.final === 1,
    );
    host.runner.stop();
    await host.runner.stored();
    await four.until(() => four.hosts[1]?.tracer.view.final === 1);
    four.restart(0);
    expect(host.tracer.view.transactions).toMatchObject([{ id, restored: true, status: { type: "pooled" } }]);
    expect(host.tracer.view.pool).toMatchObject({ own: 1, shown: [{ id, own: true }] });
    await four.until(() => host.tracer.view.final === 1);
    four.stop();
    expect(host.tracer.view.transactions).toMatchObject([{ id, restored: true, status: { type: "final", index: 0 } }]);
  });

  test("P23: are limited to the oldest and the newest, and leave room for a new submission", () => {
    const { node, tracer } = traced();
    const txs = Array.from({ length: TRACKED_TXS_MAX + 1 }, (_, i) => txOf(`${i}`));
    const store = (tx: Transaction): TxId => {
      const id = idIn(node.table, tx);
      submitToPool(node.node.pool, id, tx);
      confirm(node.node.pool, id);
      return id;
    };
    for (const tx of txs) store(tx);
    tracer.follow(node.node);
    tracer.note({ type: "pooled", ids: [store(txOf("new"))], own: true });
    const listed = [...txs.toSpliced(TRACKED_TXS_MAX / 2, 1), txOf("new")];
    expect(ofType(tracer, "tx").map(({ id }) => id)).toEqual(listed.map((tx) => idIn(node.table, tx)));
  });
});

describe("additions to the mempool", () => {
  test("are traced as batched counts when the tracer is flushed, not as one event per transaction", () => {
    const { node, tracer, emit } = traced();
    let calls = 0;
    tracer.onGathered = () => void calls++;
    emit(node.link(3));
    for (let i = 0; i < 5; i++) emit(node.dispatch({ type: "submit", request: i, txs: [txOf(`${i}`)] }));
    emit(node.hear(3, transactionsOf([txOf("x"), txOf("y")])));
    expect([calls > 0, ofType(tracer, "pooled").length]).toEqual([true, 1]);
    tracer.settle();
    expect(ofType(tracer, "pooled").map(({ count, own }) => [count, own])).toEqual([
      [1, true],
      [4, true],
      [2, false],
    ]);
    // The first transaction is recorded at once, when the mempool stops being empty.
    expect(ofType(tracer, "pool")).toMatchObject([{ waiting: 1 }, { waiting: 7, own: 5 }]);
    tracer.settle();
    expect(ofType(tracer, "pool")).toHaveLength(2);
  });
});
