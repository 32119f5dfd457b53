import { describe, expect, test } from "vitest";
import { genesisTip } from "@/lib/protocol/chain/validity";
import type { RangeBlock } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { nextBlock, rangeBlock, rangeOf, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
} from "@/lib/validator/machine/testing/testNode";

const { table } = createTestNode();

describe("P22: a validator that is far behind", () => {
  /** The newest blocks of a chain that is 100,000 blocks long. */
  const newest: TestBlock[] = [];
  const before = { tip: { ...genesisTip(table), height: 99_976 }, log: EMPTY_LOG };
  for (let i = 0; i < 24; i++) {
    const last = newest.at(-1);
    newest.push(nextBlock(table, last === undefined ? before : { tip: last.tip, log: last.grown.log }, [txOf(`${i}`)]));
  }
  const [first, last] = [newest[0] as TestBlock, newest[23] as TestBlock];
  const blocks = newest.map(rangeBlock);

  /** Creates a validator that requests the chain's newest blocks from a peer, and receives `sent` in response. */
  function hears(sent: readonly RangeBlock[]): { node: TestNode; effects: NodeEffect[] } {
    const node = createTestNode();
    node.link(2);
    const heard = node.hear(2, { type: "certificate", certificate: last.certificate });
    expect(sentTo(heard, 2)).toEqual([{ type: "wantRange", from: 99_977, count: 24 }]);
    return { node, effects: node.hear(2, rangeOf(99_977, sent)) };
  }

  test("shows the newest blocks once their certificate is verified, stores none, and keeps syncing from its tip", () => {
    const { node, effects } = hears(blocks);
    expect(sentTo(effects, 2)).toEqual([{ type: "wantRange", from: 1, count: 100_000 - 256 }]);
    expect(notesOf(effects, "newest")).toEqual([]);
    const answered = node.settle(effects);
    const headers = newest.map(({ blockId, header }) => ({ blockId, header }));
    expect(notesOf(answered, "newest")).toEqual([{ type: "newest", headers, certificate: last.certificate }]);
    expect([node.node.core.tip.height, node.tables.blocks.length, node.node.sync.ranges.size]).toEqual([0, 0, 0]);
  });

  test.each<readonly [string, readonly RangeBlock[]]>([
    ["no certificate", blocks.with(23, { ...rangeBlock(last), certificate: null })],
    ["the certificate of another block", blocks.with(23, { ...rangeBlock(last), certificate: first.certificate })],
    ["blocks that do not follow each other", blocks.with(1, rangeBlock(first))],
    ["blocks that start at the wrong height", blocks.slice(1)],
    ["no blocks", []],
  ])("neither displays a peer's newest blocks nor blames the peer if the response has %s", (_, sent) => {
    const { node, effects } = hears(sent);
    const answered = [...effects, ...node.settle(effects)];
    expect([notesOf(answered, "newest"), effectsOf(answered, "blame")]).toEqual([[], []]);
  });

  test("shows no blocks whose signatures are invalid", () => {
    const { node, effects } = hears(blocks);
    const { peer, from } = firstOf(effects, "verifyRange");
    const answered = node.dispatch({ type: "rangeVerified", peer, from, valid: false });
    expect([notesOf(answered, "newest"), effectsOf(answered, "blame")]).toEqual([[], []]);
  });
});
