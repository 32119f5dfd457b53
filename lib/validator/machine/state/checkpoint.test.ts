/**
 * Tests how a validator uses its checkpoint: the trusted block named in the URL with which it joined the table (P34).
 */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { carrying, finalized, peerOf, status } from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { chainOf, rangeBlock, type TestBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, sentTo } from "@/lib/validator/machine/testing/testNode";
import { isByFormerOwners } from "./sets";

const { table } = createTestNode();
const CHAIN = chainOf(table, [["a"], ["b"], []]);
const idAt = (height: number): BlockId => CHAIN[height - 1]?.blockId ?? hashOf("a later block");
const LAST = present(CHAIN.at(-1), "the last block");
const rangeOf = (chain: readonly TestBlock[]) =>
  ({ type: "range", from: 1, blocks: chain.map(rangeBlock), prunedBelow: 0 }) as const;

/** A node with a checkpoint at height 2, whose peer 2 has three blocks. */
function joining(blockId = idAt(2)) {
  const node = createTestNode({ checkpoint: { height: 2, blockId } });
  node.dispatch({ type: "peerUp", peer: peerOf(2), seat: 2 });
  const asked = sentTo(node.hear(2, { type: "hello", sealed: node.signedGenesis }), 2).at(-1);
  node.hear(2, carrying(status({ height: 4, tipId: LAST.blockId, tipCertificate: LAST.certificate })));
  const headers = CHAIN.slice(0, 2).map(({ header }) => header);
  /** Returns the codes for which the node blames the peer. */
  const blames = (message: WireMessage) => {
    const heard = node.hear(2, message);
    return effectsOf([...heard, ...node.settle(heard)], "blame").map(({ rejection }) => rejection.code);
  };
  return { node: node.node, asked, blames, headers: { type: "headers", from: 1, headers, prunedBelow: 0 } as const };
}

test("a joining node first downloads the headers up to its trusted checkpoint, and then accepts the matching blocks", () => {
  const { node, asked, blames, headers } = joining();
  expect(asked).toEqual({ type: "wantHeaders", from: 1, count: 2 });
  expect([blames(headers), blames(rangeOf(CHAIN)), node.core.tip.height]).toEqual([[], [], 3]);
});

test("headers that do not lead to the checkpoint are refused", () => {
  const { node, blames, headers } = joining(hashOf("another"));
  expect([blames(headers), blames(rangeOf(CHAIN)), node.core.tip.height]).toEqual([["wrong-chain"], [], 0]);
});

test.each<readonly [string, WireMessage]>([
  ["a certified block of another chain", rangeOf(chainOf(table, [["forged"]]))],
  [
    "a summary of transaction IDs that skips past the checkpoint",
    {
      type: "outline",
      from: 1,
      skipped: { filled: [{ height: 1, count: 2 }], ids: CHAIN.flatMap(({ txIds }) => txIds) },
      last: rangeBlock(LAST),
    },
  ],
])("after a node has verified the headers up to its checkpoint, %s is refused", (_, message) => {
  const { node, blames, headers } = joining();
  expect([blames(headers), blames(message), node.core.tip.height]).toEqual([[], ["wrong-chain"], 0]);
});

test("a node that has not reached its checkpoint neither finalizes nor halts on conflicting finality certificates", () => {
  const { node, blames } = joining();
  for (const blockId of [hashOf<BlockId>("one"), hashOf<BlockId>("another")])
    blames({ type: "certificate", certificate: finalized(blockId, [0, 2, 3], { height: 1, round: 0 }) });
  expect([node.core.current.decision, node.core.mode.type]).toEqual([null, "active"]);
});

test("a conflicting certificate below the checkpoint is dismissed, even if its signers still hold seats", () => {
  const past = finalized(hashOf("another block"), [0, 1, 2], { height: 1, round: 0 });
  const isDismissed = (height: number): boolean =>
    isByFormerOwners(createTestNode({ chain: CHAIN, checkpoint: { height, blockId: idAt(height) } }).node, past);
  expect(isByFormerOwners(createTestNode({ chain: CHAIN }).node, past)).toBe(false);
  expect([isDismissed(2), isDismissed(4)]).toEqual([true, true]);
});
