/**
 * Tests that a validator checks a block's header before it downloads the block's transactions, and that it limits
 * retries for data that no peer has (P8, P23).
 */
import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { attested, carrying, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { FETCH_RETRY_MS } from "@/lib/protocol/gossip/fetcher";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { chainOf, nextBlock, PROPOSER, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  linked,
  notesOf,
  type TestNode,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";

const { table } = createTestNode();
const AT_GENESIS = { tip: genesisTip(table), log: EMPTY_LOG };
const RETRY = { type: "timer", timer: { type: "retry" }, lateMs: 0 } as const;

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const propose = (node: TestNode, block: TestBlock): NodeEffect[] =>
  all(
    node,
    node.hear(PROPOSER, carrying(proposal(node.table, PROPOSER, block, { round: 0, height: block.header.height }))),
  );
const wanted = (effects: readonly NodeEffect[]): TxId[] =>
  effectsOf(effects, "send").flatMap(({ message }) => (message.type === "want" ? message.ids : []));
const codes = (effects: readonly NodeEffect[]) =>
  notesOf(effects, "refused").map((it) => (it as { code: string }).code);
/** Advances the clock by `ms`, and returns the effects of the retry timers that fire during that time. */
const later = (node: TestNode, ms: number): NodeEffect[] =>
  Array.from({ length: ms / FETCH_RETRY_MS }, () => {
    node.wait(FETCH_RETRY_MS);
    return all(node, node.dispatch(RETRY));
  }).flat();

describe("P8: no transactions are requested for a block", () => {
  const BODY = [txOf("first"), txOf("second")];
  test.each([
    ["that has a wrong parent", { parentId: hashOf("elsewhere") }, "wrong-parent"],
    ["whose seed does not match the VRF output", { seedAfter: hashOf("chosen") }, "wrong-seed"],
    ["whose header has a wrong total of the chain's transactions", { logSize: 7 }, "bad-log"],
  ] as const)("%s", (_, change, code) => {
    const node = linked();
    const effects = propose(node, nextBlock(table, AT_GENESIS, BODY, change as Partial<TestBlock["header"]>));
    expect([codes(effects), wanted([...effects, ...later(node, 4_000)])]).toEqual([[code], []]);
  });

  test("that exceeds the transaction limit", () => {
    const node = linked({ params: { maxBlockTxs: 1 } });
    const effects = propose(node, nextBlock(node.table, { tip: genesisTip(node.table), log: EMPTY_LOG }, BODY));
    expect([codes(effects), wanted(effects)]).toEqual([["block-too-large"], []]);
  });

  test("that has a transaction which is final already", () => {
    const chain = chainOf(table, [["first"]]);
    const node = linked({ chain });
    const [tip] = chain as [TestBlock];
    const effects = propose(node, nextBlock(table, { tip: tip.tip, log: tip.grown.log }, BODY));
    expect([codes(effects), wanted(effects)]).toEqual([["duplicate-transaction"], []]);
  });
});

test("P23: the download of a block stops at the block size limit", () => {
  const node = linked({ params: { maxBlockBytes: 2_048, maxTxBytes: 1_024 } });
  const body = ["a", "b", "c", "d", "e"].map((text) => txOf(text, 1_000));
  propose(node, nextBlock(node.table, { tip: genesisTip(node.table), log: EMPTY_LOG }, body));
  const heard = all(node, node.hear(PROPOSER, transactionsOf(body.slice(0, 3))));
  expect(codes(heard)).toEqual(["block-too-large"]);
  expect([
    node.node.mempool.wants.byId.size,
    node.node.blocks.assembly.missing.size,
    wanted(later(node, 4_000)),
  ]).toEqual([0, 0, []]);
});

test("P23: retries for a block's missing transactions slow down if many are missing: 7 requests a minute for 5,000, but 151 for 100", () => {
  const askedFor = (count: number): number => {
    const node = linked();
    const body = Array.from({ length: count }, (_, i) => txOf(`${i}`));
    const effects = propose(node, nextBlock(table, AT_GENESIS, body));
    return wanted([...effects, ...later(node, 60_000)]).length / count;
  };
  expect([askedFor(5_000), askedFor(100)]).toEqual([7, 151]);
});

describe("P23: a block that a validator requests by ID", () => {
  const block = nextBlock(table, AT_GENESIS, [txOf("first")]);
  const { blockId, header, txIds } = block;
  const wantedBlocks = (effects: readonly NodeEffect[]) =>
    effectsOf(effects, "send").filter(({ message }) => message.type === "wantBlock");

  test("is no longer requested once a proposal has delivered it", () => {
    const node = linked();
    expect(wantedBlocks(node.hear(1, carrying(attested(blockId, [0, 1, 3], { round: 0 }))))).toHaveLength(1);
    propose(node, block);
    expect(wantedBlocks(later(node, 4_000))).toEqual([]);
  });

  test("gets a peer blamed if the peer responds with IDs that do not match the header", () => {
    const node = linked();
    node.hear(1, carrying(attested(blockId, [0, 1, 3], { round: 0 })));
    const blamed = effectsOf(node.hear(1, { type: "block", header, txIds: [hashOf("another")] }), "blame");
    expect(blamed).toMatchObject([{ rejection: { code: "bad-log" } }]);
    expect(effectsOf(node.hear(3, { type: "block", header, txIds }), "blame")).toEqual([]);
  });
});
