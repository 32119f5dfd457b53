/**
 * Tests that transactions submitted to an observer reach the validators through other observers, and that no observer
 * can use up the mempool space of another observer (P19, P23).
 */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { addToPool, LANE_LIMITS, pooledTx } from "@/lib/protocol/mempool/pool";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo, type TestNode, transactionsOf } from "@/lib/validator/machine/testing/testNode";

const { table } = createTestNode();
const TX = txOf("pay ada");
const ID = idIn(table, TX);
const FLUSH = { type: "timer", timer: { type: "flush" }, lateMs: 0 } as const;
const REMIND = { type: "timer", timer: { type: "remind" }, lateMs: 0 } as const;
/**
 * The peer indexes of two observers. In these tests, validators have the lowest indexes and observers have the rest.
 */
const [ONE, OTHER] = [9, 10];

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const bringsTo = (effects: readonly NodeEffect[], to: number) =>
  sentTo(effects, to).flatMap((message) => (message.type === "transactions" ? message.txs : []));
const remindsOf = (effects: readonly NodeEffect[], to: number) =>
  sentTo(effects, to).flatMap((message) => (message.type === "announce" ? message.ids : []));

test("an observer (non-validator node) sends its submissions to other observers until it is connected to a validator", () => {
  const node = createTestNode({ seat: null });
  node.link(ONE);
  expect(bringsTo(all(node, node.dispatch({ type: "submit", request: 1, txs: [TX] })), ONE)).toEqual([TX]);
  expect(remindsOf(node.dispatch(REMIND), ONE)).toEqual([ID]);
  // From now on the observer has a direct link to a validator.
  node.link(2);
  const reminded = node.dispatch(REMIND);
  expect([remindsOf(reminded, 2), remindsOf(reminded, ONE)]).toEqual([[ID], []]);
});

test("an observer (non-validator node) relays other observers' submissions repeatedly until they are final", () => {
  const node = createTestNode({ seat: null });
  for (const other of [ONE, 2]) node.link(other);
  all(node, node.hear(ONE, transactionsOf([TX])));
  expect(bringsTo(node.dispatch(FLUSH), 2)).toEqual([TX]);
  expect(remindsOf(node.dispatch(REMIND), 2)).toEqual([ID]);
  expect(remindsOf(node.link(3), 3)).toEqual([ID]);
});

test("a non-validator peer that fills its mempool queue does not block other peers, and disconnecting does not empty the queue", () => {
  const node = createTestNode();
  for (const other of [ONE, OTHER]) node.link(other);
  const large = LANE_LIMITS.other.bytes / 128;
  for (let i = 0; i < 128; i++) {
    const tx = txOf(`${i}`, large);
    addToPool(node.node.pool, "guest 0", idIn(table, tx), tx);
  }
  all(node, node.hear(ONE, transactionsOf([TX])));
  expect(pooledTx(node.node.pool, ID)).toBeUndefined();
  all(node, node.hear(OTHER, transactionsOf([TX])));
  expect(pooledTx(node.node.pool, ID)).toBe(TX);
  node.dispatch({ type: "peerDown", peer: peerOf(ONE) });
  node.link(11);
  all(node, node.hear(11, transactionsOf([txOf("one more", large)])));
  expect(pooledTx(node.node.pool, idIn(table, txOf("one more", large)))).toBeUndefined();
});

test.each([
  ["less than a quorum asks every connected validator", [0, 1], [], [undefined, undefined]],
  ["a quorum asks one validator", [0, 1, 2], [], [undefined, true, true]],
  ["all responsive validators asks no validator", [0, 1, 2], [3], [true, true, true]],
  ["all validators asks no validator", [0, 1, 2, 3], [], [true, true, true, true]],
])("a non-validator node that is connected to %s to forward its transactions", (_, seats, silentSeats, flags) => {
  const node = createTestNode({ seat: null });
  for (const seat of seats) {
    node.link(seat);
    node.hear(seat, { type: "hello", sealed: null });
  }
  const { core } = node.node;
  const silent = silentSeats.map((seat) => ({ seat, height: 1, markedMs: 0, toldMs: 0 }));
  node.node.core = { ...core, bySeat: { ...core.bySeat, silent } };
  const effects = all(node, node.dispatch({ type: "submit", request: 1, txs: [TX] }));
  const wire = wireOf(table);
  const received = seats.map((seat) => wire.decode(wire.encode(present(sentTo(effects, seat)[0], "the transactions"))));
  expect(received).toEqual(
    flags.map((toAll) => ({ ok: true, value: { type: "transactions", txs: [TX], after: ["none"], toAll } })),
  );
});

test("a validator forwards a non-validator peer's transactions unless that peer has sent them to all validators", () => {
  const node = createTestNode();
  for (const other of [ONE, 2]) node.link(other);
  const other = txOf("pay ben");
  all(node, node.hear(ONE, { type: "transactions", txs: [TX], after: ["none"], toAll: true }));
  all(node, node.hear(ONE, { type: "transactions", txs: [other], after: [ID] }));
  expect(pooledTx(node.node.pool, ID)).toBe(TX);
  expect(bringsTo(node.dispatch(FLUSH), 2)).toEqual([other]);
});

test("a validator does not forward a transaction that was sent to all validators, also if it has overtaken its predecessor", () => {
  const node = createTestNode();
  for (const other of [ONE, 2]) node.link(other);
  all(node, node.hear(ONE, { type: "transactions", txs: [txOf("pay ben")], after: [ID], toAll: true }));
  all(node, node.hear(ONE, { type: "transactions", txs: [TX], after: ["none"], toAll: true }));
  expect(node.node.pool.laneOf.size).toBe(2);
  expect(bringsTo(node.dispatch(FLUSH), 2)).toEqual([]);
});

test("a validator records that a non-validator peer reaches all validators when the peer marks its gossip as sent to all (`toAll`)", () => {
  const node = createTestNode();
  node.link(ONE);
  const linkedAt = () => [...node.node.core.peers.values()].map((peer) => peer.linkedAt);
  node.hear(ONE, { type: "transactions", txs: [TX], after: ["none"] });
  expect(linkedAt()).toEqual([undefined]);
  node.hear(ONE, { type: "transactions", txs: [TX], after: ["none"], toAll: true });
  expect(linkedAt()).toEqual([node.node.core.current.height]);
});
