import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { commitment, nullified } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { gatherMs, latenessAfter } from "@/lib/validator/machine/state/gatherTime";
import { PROPOSER, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, type TestNode, transactionsOf } from "@/lib/validator/machine/testing/testNode";

const table = sampleTable(4, { roundMs: 1_000 });
const GATHERED = { type: "timer", timer: { type: "gather" }, lateMs: 0 } as const;

describe("a proposer's batching delay", () => {
  test("grows with event loop lag, and is at most a tenth of a round", () => {
    expect([0, 1, 2, 5, 6, 50].map((lateMs) => gatherMs(table, lateMs))).toEqual([0, 0, 15, 60, 75, 75]);
    expect(gatherMs(sampleTable(4, { roundMs: 250 }), 50)).toBe(25);
  });

  test("counts an hour of tab suspension as only 50 ms of event loop lag, and the lag estimate then recovers", () => {
    expect(latenessAfter(0, 3_600_000)).toBe(latenessAfter(0, 50));
    let meanMs = 10;
    for (let timers = 0; timers < 200; timers++) meanMs = latenessAfter(meanMs, 0.5);
    expect(meanMs).toBeCloseTo(0.5, 1);
  });
});

describe("P7: a block that this validator builds", () => {
  /**
   * Creates a proposer whose timers have been firing `lateMs` late (event loop lag). Its mempool holds one transaction.
   */
  function drawn(lateMs: number): { node: TestNode; effects: NodeEffect[] } {
    const node = createTestNode({ seat: PROPOSER });
    for (const other of [0, 1, 2, 3]) if (other !== PROPOSER) node.link(other);
    node.node.latenessMs = lateMs;
    deliver(node, "first");
    return {
      node,
      effects: settled(
        node,
        node.hear(0, { type: "commitment", commitment: commitment(table, PROPOSER, { round: 0 }) }),
      ),
    };
  }
  const settled = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
  const deliver = (node: TestNode, text: string) => settled(node, node.hear(1, transactionsOf([txOf(text)])));
  const proposedIds = (effects: readonly NodeEffect[]): (readonly TxId[])[] =>
    effectsOf(effects, "write").flatMap(({ batch }) => (batch.candidates ?? []).map(({ txIds }) => txIds));

  test("is built at once when there is no event loop lag", () => {
    expect(proposedIds(drawn(0).effects).map(({ length }) => length)).toEqual([1]);
  });

  test("is delayed on a busy machine, and includes the transactions that arrive meanwhile", () => {
    const { node, effects } = drawn(10);
    expect(proposedIds(effects)).toEqual([]);
    expect(effectsOf(effects, "schedule")).toContainEqual({ type: "schedule", timer: { type: "gather" }, delayMs: 75 });
    deliver(node, "second");
    node.wait(75);
    expect(proposedIds(settled(node, node.dispatch(GATHERED))).map(({ length }) => length)).toEqual([2]);
  });

  test("is not built for a round that is over", () => {
    const { node } = drawn(10);
    settled(node, node.hear(0, { type: "certificate", certificate: nullified([0, 1, 2], { round: 0 }) }));
    expect(node.node.core.current.round).toBe(1);
    expect(proposedIds(settled(node, node.dispatch(GATHERED)))).toEqual([]);
  });
});
