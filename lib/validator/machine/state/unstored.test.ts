import { describe, expect, test } from "vitest";
import { carrying, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { chainOf, nextBlock, PROPOSER, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  answerTo,
  createTestNode,
  firstOf,
  linked,
  notesOf,
  sentTo,
  type TestNode,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";
import type { NodeEffect, NodeInput } from "./effect";
import { UNSTORED_MAX } from "./unstored";

const { table } = createTestNode();
const CHAIN = chainOf(table, [["a"], ["b"], ["c"], ["d"], ["e"], ["f"]]);

/** Makes the other validators finalize this block while the local disk is busy. Returns the pending writes. */
function decide(node: TestNode, block: TestBlock): NodeEffect[] {
  const writes: NodeEffect[] = [];
  const settle = (effects: readonly NodeEffect[]): void => {
    for (const effect of effects) {
      if (effect.type === "write") writes.push(effect);
      const response = effect.type === "write" ? null : answerTo(effect, table, node.tables);
      if (response !== null) settle(node.dispatch(response));
    }
  };
  settle(node.hear(PROPOSER, transactionsOf(block.body)));
  settle(node.hear(PROPOSER, carrying(proposal(table, PROPOSER, block, { height: block.header.height, round: 0 }))));
  settle(node.hear(PROPOSER, { type: "certificate", certificate: block.certificate }));
  return writes;
}

/** Builds the lookup result that the store would return before the block has been written. */
const notFound = (effects: readonly NodeEffect[]): NodeInput => {
  const { purpose, ids } = firstOf(effects, "lookUp");
  return { type: "lookedUp", purpose, ids, places: ids.map(() => null) };
};

describe("P12: a block decided by votes", () => {
  test("lets the next height begin before the block is durable, and is served to peers meanwhile", () => {
    const node = linked();
    const [first, second] = CHAIN as [TestBlock, TestBlock];
    const writes = decide(node, first);
    expect([node.node.core.current.height, node.tables.blocks.length]).toEqual([2, 0]);
    const asked = node.hear(0, { type: "wantBlock", blockId: first.blockId });
    expect(sentTo(asked, 0)).toEqual([{ type: "block", header: first.header, txIds: first.txIds }]);
    writes.push(...decide(node, second));
    node.settle(writes);
    expect(node.tables.blocks.map(({ blockId }) => blockId)).toEqual([first.blockId, second.blockId]);
    expect(node.node.finalized.unstored.writes).toBe(0);
  });

  test("P20: makes its transactions count as final before the store can find them", () => {
    const node = linked();
    const [first] = CHAIN as [TestBlock];
    decide(node, first);
    const submitted = node.dispatch({ type: "submit", request: 7, txs: [txOf("a")] });
    expect(firstOf(node.dispatch(notFound(submitted)), "respond").responses[0]).toEqual({
      ok: true,
      id: first.txIds[0],
      duplicate: true,
    });
    const again = nextBlock(table, { tip: first.tip, log: first.grown.log }, [txOf("a")]);
    const proposed = node.hear(PROPOSER, carrying(proposal(table, PROPOSER, again, { height: 2, round: 0 })));
    expect(notesOf(node.dispatch(notFound(proposed)), "refused")).toMatchObject([{ code: "duplicate-transaction" }]);
  });

  test("P23: delays the next height if the disk is several blocks behind", () => {
    const node = linked();
    const writes = CHAIN.slice(0, UNSTORED_MAX + 1).flatMap((block) => decide(node, block));
    expect(node.node.core.tip.height).toBe(UNSTORED_MAX);
    node.settle(writes);
    expect([node.node.core.tip.height, node.tables.blocks.length]).toEqual([UNSTORED_MAX + 1, UNSTORED_MAX + 1]);
  });
});

test("P19: a submission is answered after one lookup, however many blocks become final during that lookup", () => {
  const node = linked();
  const [first, ...later] = CHAIN as [TestBlock, ...TestBlock[]];
  const writes = decide(node, first);
  const submitted = node.dispatch({ type: "submit", request: 7, txs: ["a", "b", "new"].map((each) => txOf(each)) });
  node.settle(writes);
  for (const block of later) node.settle(decide(node, block));
  const effects = node.dispatch(notFound(submitted));
  expect(effects.map(({ type }) => type)).not.toContain("lookUp");
  const { responses } = firstOf(node.settle(effects), "respond");
  expect(responses).toMatchObject([{ duplicate: true }, { duplicate: true }, { duplicate: false }]);
});
