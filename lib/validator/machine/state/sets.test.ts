/**
 * Tests how a validator handles a validator set change. For example, it must identify each peer by key, because a seat
 * number can get a new owner (P28).
 */
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { finalized, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { noteHead } from "@/lib/protocol/sync/sync";
import { chainOf, rangeBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, notesOf, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { enterSet, isByFormerOwners } from "./sets";

test("a peer that connects with an outdated seat number is identified by its key in the current validator set", () => {
  const { node, dispatch } = createTestNode({ params: { awayMs: 0 } });
  const [, , third, fourth] = node.table.validators;
  // Remove seat 2. The validator that was in the last seat takes over seat number 2.
  const seats = node.table.validators.slice(0, 3).with(2, present(fourth, "the last seat"));
  node.table = withSet(node.table, { from: 9, seats });
  const key = present(third, "who had seat 2").signingKey;
  dispatch({ type: "peerUp", peer: peerOf(2), seat: 2, key });
  expect(node.peers.get(peerOf(2))).toMatchObject({ seat: null, key });
  dispatch({ type: "peerUp", peer: peerOf(3), seat: 3, key: present(fourth, "the last seat").signingKey });
  expect(node.peers.get(peerOf(3))).toMatchObject({ seat: 2 });
});

describe("P34: a finality certificate signed by former validators", () => {
  const params = { awayMs: 0 };
  const chain = chainOf(createTestNode({ params }).table, [["a"], ["b"], []]);
  const second = finalized(hashOf("another block"), [0, 1, 2], { height: 1, round: 0 });
  const replaceFounders = ({ node }: TestNode): void => {
    const seats = node.table.validators.map((seat, i) => ({ ...seat, signingKey: hashOf<PublicKey>(`new ${i}`) }));
    enterSet(node, { from: 4, seats });
  };
  /** Creates a validator that has synced three blocks from a peer. The peer claimed to be at height `reported`. */
  function synced(reported: number): TestNode {
    const test = createTestNode({ params });
    test.link(2);
    test.dispatch({ type: "ahead", peer: peerOf(2), height: reported });
    test.settle(test.hear(2, { type: "range", from: 1, blocks: chain.map(rangeBlock), prunedBelow: 0 }));
    expect(test.node.core.tip.height).toBe(3);
    return test;
  }

  test.each([
    ["stored before the node started", () => createTestNode({ params, chain })],
    ["downloaded in a completed sync", () => synced(3)],
  ])("is dismissed if it conflicts with a block that was %s, whatever height a peer reports later", (_what, begin) => {
    const test = begin();
    test.link(9);
    test.dispatch({ type: "ahead", peer: peerOf(9), height: 1e9 });
    noteHead(test.node.sync, peerOf(9), 20);
    replaceFounders(test);
    expect(isByFormerOwners(test.node, second)).toBe(true);
  });

  test("is not dismissed if it conflicts with a block of a sync in progress", () => {
    const test = synced(20);
    replaceFounders(test);
    expect(isByFormerOwners(test.node, second)).toBe(false);
  });
});

test("P33: a validator reports how far a certificate proves it to be behind, even if a peer has claimed a far greater height", () => {
  const { link, dispatch, hear } = createTestNode({ params: { awayMs: 0 } });
  for (const peer of [2, 9]) link(peer);
  dispatch({ type: "ahead", peer: peerOf(9), height: 1e9 });
  const certificate = finalized(hashOf("a later block"), [0, 1, 2], { height: 50, round: 0 });
  expect(notesOf(hear(2, { type: "certificate", certificate }), "behind")).toEqual([{ type: "behind", by: 50 }]);
});
