import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf, sampleTable } from "@/lib/protocol/chain/testing/samples";
import { addToPool, createPool, LANE_LIMITS, removeFromPool, roomIn } from "@/lib/protocol/mempool/pool";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo, type TestNode, transactionsOf } from "@/lib/validator/machine/testing/testNode";

const LANE = `seat ${sampleTable(4).validators[2]?.signingKey}` as const;

const { table } = createTestNode();
const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];

test("P23: the free space in a peer's mempool queue depends on both the number and the size of its transactions", () => {
  const pool = createPool();
  const { txs, bytes } = LANE_LIMITS.other;
  const fill = (names: string) => {
    for (const name of names) addToPool(pool, LANE, hashOf(name), txOf(name, bytes / 4));
  };
  expect(roomIn(pool, LANE)).toBe(txs);
  fill("ab");
  expect(roomIn(pool, LANE)).toBe(2);
  fill("cd");
  expect([roomIn(pool, LANE), roomIn(pool, "guest 0")]).toEqual([0, txs]);
});

describe("P23: a transaction announced by a peer whose mempool queue is full", () => {
  const ofSeat2 = (i: number, bytes = 60_000) => txOf(`${i}`, bytes);
  const wanted = (node: TestNode, ids: readonly TxId[], from = 2) =>
    sentTo(all(node, node.hear(from, { type: "announce", ids })), from).flatMap((message) =>
      message.type === "want" ? message.ids : [],
    );

  function withFullLane(): { readonly node: TestNode; readonly last: TxId } {
    const node = createTestNode();
    for (const other of [2, 3]) node.link(other);
    let i = 0;
    while (addToPool(node.node.pool, LANE, idIn(table, ofSeat2(i)), ofSeat2(i)) === "added") i++;
    return { node, last: idIn(table, ofSeat2(i - 1)) };
  }

  test("is not fetched from that peer, but is fetched from another peer that announces it", () => {
    const { node } = withFullLane();
    const ids = [hashOf<TxId>("a"), hashOf<TxId>("b")];
    expect(wanted(node, ids)).toEqual([]);
    expect(wanted(node, ids, 3)).toEqual(ids);
  });

  test("is fetched once the queue has space, but only as many transactions as fit", () => {
    const { node, last } = withFullLane();
    removeFromPool(node.node.pool, [last]);
    expect(wanted(node, [hashOf("a"), hashOf("b")])).toEqual([hashOf("a")]);
    expect(wanted(node, [hashOf("a"), hashOf("c")])).toEqual([]);
  });

  test("is no longer requested after the queue has refused another of the peer's transactions", () => {
    const { node, last } = withFullLane();
    removeFromPool(node.node.pool, [last]);
    const small = ofSeat2(-1, 20);
    addToPool(node.node.pool, LANE, idIn(table, small), small);
    for (let i = 0; i < 2_000; i++) addToPool(node.node.pool, LANE, hashOf(`small ${i}`), small);
    const large = [ofSeat2(-2, 64_000), ofSeat2(-3, 64_000)];
    const ids = [...large.map((tx) => idIn(table, tx)), hashOf<TxId>("another")];
    expect(wanted(node, ids)).toEqual(ids);
    all(node, node.hear(2, transactionsOf(large)));
    expect(node.node.mempool.wants.byId.size).toBe(0);
  });
});
