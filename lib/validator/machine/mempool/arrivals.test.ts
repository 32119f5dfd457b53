/**
 * Tests that a single validator keeps transactions in the order in which they were accepted (P19).
 * extras/simulator/order.slow.test.ts tests the same property for whole tables.
 */

import { expect, test } from "vitest";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { ownIds } from "@/lib/protocol/mempool/pool";
import { takeFromPool } from "@/lib/protocol/mempool/selection";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf, idIn, rangeBlock, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  sentTo,
  type TestNode,
  type TestNodeOptions,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";
import { expirePending } from "./window";

const { table } = createTestNode();
const [A, B, C] = [txOf("a"), txOf("b"), txOf("c")];
const [ID_A, ID_B, ID_C] = [idIn(table, A), idIn(table, B), idIn(table, C)];
const GREETING = { type: "hello", sealed: null } as const;
const [PEER, OTHER] = [2, 3];

/** Creates a validator in seat 1 with two peers. */
function linked(options: TestNodeOptions = {}): TestNode {
  const node = createTestNode(options);
  node.link(PEER);
  node.link(OTHER);
  return node;
}

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const hear = (node: TestNode, from: number, message: WireMessage) => all(node, node.hear(from, message));
const submit = (node: TestNode, txs: readonly (typeof A)[]) =>
  txs.map((tx, request) => node.dispatch({ type: "submit", request, txs: [tx] }));
const nextBlock = ({ node }: TestNode) => takeFromPool(node.pool, { txs: 9, bytes: 9_999 }, 0).map(({ id }) => id);

test("a node sends its greeting and its level, which the last release needs, to a new peer, and again when a peer restarts", () => {
  const level = { type: "level", level: 2 };
  const node = linked();
  const hello = { type: "hello", sealed: node.signedGenesis } as const;
  expect(sentTo(node.dispatch({ type: "peerUp", peer: peerOf(0), seat: 0 }), 0)).toEqual([GREETING, level, hello]);
  expect(sentTo(node.hear(PEER, hello), PEER)).toMatchObject([GREETING, level, { type: "standing" }]);
});

test("a node remembers the submission order of transactions across a restart", () => {
  const before = linked();
  all(before, submit(before, [A, B, C]).flat());
  const node = linked({ tables: before.tables, restarted: true });
  const answer = sentTo(node.hear(PEER, { type: "want", ids: [ID_C, ID_A, ID_B] }), PEER);
  expect(answer).toEqual([{ type: "transactions", txs: [C, A, B], after: [ID_B, "none", "previous"] }]);
});

test("if a peer gossips transaction B as following A, B cannot be proposed until that peer has delivered A", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [B, C], after: [ID_A, "previous"] });
  expect([nextBlock(node), node.node.core.poolWaiting]).toEqual([[], 0]);
  hear(node, PEER, { type: "transactions", txs: [A], after: ["none"] });
  expect(nextBlock(node)).toEqual([ID_A, ID_B, ID_C]);
});

/** The node catches up with a chain that holds these transactions. */
function finalize(node: TestNode, names: string[]): NodeEffect[] {
  const blocks = chainOf(table, [[], names]);
  hear(node, OTHER, { type: "certificate", certificate: (blocks[1] as TestBlock).certificate });
  return hear(node, OTHER, { type: "range", from: 1, blocks: blocks.map(rangeBlock), prunedBelow: 0 });
}

const wantsIn = (effects: NodeEffect[]) => sentTo(effects, PEER).filter(({ type }) => type === "want");

test("if a peer gossips transaction B as following A, B can be proposed at once if A came from that peer and is final", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [A], after: ["none"] });
  finalize(node, ["a"]);
  const effects = hear(node, PEER, { type: "transactions", txs: [B], after: [ID_A] });
  expect([nextBlock(node), wantsIn(effects)]).toEqual([[ID_B], []]);
});

test("S16: of a peer's transactions A, B and C, C is not proposed before A, even if another peer's copy of B is finalized first", () => {
  const node = linked();
  hear(node, OTHER, transactionsOf([B]));
  hear(node, PEER, { type: "transactions", txs: [C], after: [ID_B] });
  expect(nextBlock(node)).toEqual([ID_B]);
  expect([wantsIn(finalize(node, ["b"])), nextBlock(node)]).toEqual([[{ type: "want", ids: [ID_C] }], []]);
  hear(node, PEER, { type: "transactions", txs: [C], after: [ID_A] });
  hear(node, PEER, { type: "transactions", txs: [A], after: ["none"] });
  expect(nextBlock(node)).toEqual([ID_A, ID_C]);
});

test("if a peer gossips transaction C as following A and B, the node asks that peer for A and B, even if another peer has sent them", () => {
  const node = linked();
  hear(node, OTHER, transactionsOf([A, B]));
  const request = [{ type: "want", ids: [ID_A, ID_B] }];
  expect(wantsIn(hear(node, PEER, { type: "transactions", txs: [C], after: [ID_B] }))).toEqual(request);
  expect(wantsIn(hear(node, PEER, { type: "announce", ids: [ID_A, ID_B, ID_C] }))).toEqual(request);
  hear(node, PEER, { type: "transactions", txs: [A, B], after: ["none", "previous"] });
  expect(nextBlock(node)).toEqual([ID_A, ID_B, ID_C]);
});

test("if a peer gossips transactions A, B and C in order and B is already final, A and C can be proposed", () => {
  const node = linked({ chain: chainOf(table, [["b"]]) });
  hear(node, PEER, { type: "transactions", txs: [A, B, C], after: ["none", "previous", "previous"] });
  expect(nextBlock(node)).toEqual([ID_A, ID_C]);
});

test("if a peer gossips transaction B as following A and, once B is final, C as following A too, A and C can be proposed", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [A, B], after: ["none", "previous"] });
  finalize(node, ["b"]);
  hear(node, PEER, { type: "transactions", txs: [C], after: [ID_A] });
  expect(nextBlock(node)).toEqual([ID_A, ID_C]);
});

test("a transaction enters the mempool even if its sender disconnects during the duplicate check", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [A], after: ["none"] });
  const lookUp = node.hear(PEER, { type: "transactions", txs: [B], after: [ID_A] });
  node.dispatch({ type: "peerDown", peer: peerOf(PEER) });
  node.settle(lookUp);
  expect(nextBlock(node)).toEqual([ID_A, ID_B]);
});

test("S16: when B of the submitted transactions A, B and C is finalized first, the node gossips C as following A", () => {
  const node = linked();
  all(node, submit(node, [A, B, C]).flat());
  finalize(node, ["b"]);
  const answer = sentTo(node.hear(PEER, { type: "want", ids: [ID_C] }), PEER);
  expect(answer).toEqual([{ type: "transactions", txs: [C], after: [ID_A] }]);
});

test("S16: after a peer has lost its mempool, a transaction that it sent before does not let its new transactions jump the queue", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [B], after: ["none"] });
  hear(node, PEER, GREETING);
  // The peer has accepted A, B and C from clients since, and A is still on its way.
  hear(node, PEER, { type: "transactions", txs: [B, C], after: [ID_A, "previous"] });
  expect(nextBlock(node)).toEqual([ID_B]);
});

test("S16: a node that empties its mempool to skip to a recent block tells its peers by repeating the handshake", () => {
  const out: NodeEffect[] = [];
  expirePending({ node: linked().node, now: { monotonicMs: 0, wallMs: 0 }, out, queue: [], features: FEATURES });
  expect(sentTo(out, PEER)).toEqual([GREETING]);
});

test("if a peer gossips transaction B as following a final transaction that the peer never sent, B is requested again, only once", () => {
  const node = linked({ chain: chainOf(table, [["a"]]) });
  const asked = () => wantsIn(hear(node, PEER, { type: "transactions", txs: [B], after: [ID_A] }));
  expect([asked(), asked(), nextBlock(node)]).toEqual([[{ type: "want", ids: [ID_B] }], [], []]);
  hear(node, PEER, { type: "transactions", txs: [B], after: ["none"] });
  expect(nextBlock(node)).toEqual([ID_B]);
});

test("a transaction is not proposed if its sender does not say which transaction it follows", () => {
  const node = linked();
  hear(node, PEER, { type: "transactions", txs: [A], after: ["unknown"] });
  hear(node, PEER, { type: "transactions", txs: [B] });
  expect(nextBlock(node)).toEqual([]);
});

test.each([
  ["an unnamed", "unknown"],
  ["a missing", ID_C],
] as const)(
  "a transaction that one peer gossips as following %s transaction is still fetched from another peer",
  (_, after) => {
    const node = linked();
    for (const holder of [PEER, OTHER]) hear(node, holder, { type: "announce", ids: [ID_A] });
    hear(node, PEER, { type: "transactions", txs: [A], after: [after] });
    expect(node.node.mempool.wants.byId.get(ID_A)?.holders).toContain(peerOf(OTHER));
    hear(node, OTHER, transactionsOf([A]));
    expect([nextBlock(node), node.node.mempool.wants.byId.size]).toEqual([[ID_A], 0]);
  },
);

test("a gossiped transaction that waits for an earlier transaction is not requested again from the only peer that has it", () => {
  const node = linked();
  hear(node, PEER, { type: "announce", ids: [ID_B] });
  hear(node, PEER, { type: "transactions", txs: [B], after: [ID_A] });
  expect(node.node.mempool.wants.byId.size).toBe(0);
});

test("submissions are accepted in order even if the store answers out of order", () => {
  const node = linked();
  for (const asked of submit(node, [A, B, C]).reverse()) node.settle(asked);
  expect(ownIds(node.node.pool)).toEqual([ID_A, ID_B, ID_C]);
});

test("the wire format appends the submission order to the transactions, and rejects a malformed order", () => {
  const wire = wireOf(table);
  const txs = [A, B, C, A];
  const message = { type: "transactions", txs, after: ["none", "previous", ID_A, "unknown"] } as const;
  const [plain, bytes] = [wire.encode({ type: "transactions", txs }), wire.encode(message)];
  expect(bytes.subarray(0, plain.length)).toEqual(plain);
  expect(wire.decode(bytes)).toEqual({ ok: true, value: message });
  const endings = [
    [0, 0, 0, 1, 0],
    [0, 0, 0, 4, 1, 0, 0, 0],
    [0, 0, 0, 4, 0, 0, 0, 4],
  ];
  for (const ending of endings) expect(wire.decode(Uint8Array.of(...plain, ...ending)).ok).toBe(false);
});
