import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { withSet } from "@/lib/protocol/chain/genesis";
import { changeIdOf, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { TRANSACTION_VERSION, txIdOf } from "@/lib/protocol/chain/transaction";
import { addToPool, removeFromPool } from "@/lib/protocol/mempool/pool";
import { createExecution } from "@/lib/validator/machine/state/executionState";
import { KEEP_WINDOW } from "@/lib/validator/machine/state/joinState";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { dutiesOf } from "./responses";

test("after a validator set change, a node reports a double signer under the signer's new index, and notices its own removal", () => {
  const { node } = createTestNode({ params: { awayMs: 0 } });
  const { validators } = node.table;
  for (const seat of [1, 3])
    node.accused.set(present(validators[seat], "a validator").signingKey, { heights: new Set([1]), countedAt: 0 });
  expect(dutiesOf(node)).toEqual({ answersLateBlocks: 0, isReplaced: false, accused: [1, 3], waits: [] });
  const set = { from: 2, seats: [0, 3, 2].map((seat) => present(validators[seat], "a validator")) };
  node.sets.push(set);
  node.table = withSet(node.table, set);
  expect(dutiesOf(node)).toMatchObject({ isReplaced: true, accused: [1] });
});

test("a validator reports how many blocks it is behind in publishing decryption shares", () => {
  const { node } = createTestNode();
  node.core = { ...node.core, tip: { ...node.core.tip, height: 50 } };
  for (const height of [10, 49]) node.answering.unseen.add(height);
  expect(dutiesOf(node).answersLateBlocks).toBe(40);
});

function pruningNode() {
  const { node } = createTestNode({ params: { awayMs: 0, dedupWindow: 4_096 } });
  node.retention = KEEP_WINDOW;
  node.core = { ...node.core, tip: { ...node.core.tip, height: 100, logSize: 20_000 } };
  return node;
}

test("a node reports why it cannot prune old blocks: pending decryption shares, or the EVM executor's needs", () => {
  const node = pruningNode();
  expect(dutiesOf(node).waits).toEqual([]);
  node.answering.unseen.add(10);
  node.execution = { ...createExecution(node.core, 0), keepFrom: 7 };
  expect(dutiesOf(node).waits).toEqual([
    "Blocks from height 10 on are kept, because the answers of this validator to sealed transactions are not final yet.",
    "Blocks from height 7 on are kept, because the executor needs them, for itself or its peers.",
  ]);
});

test("a node reports no pruning delay for blocks that its retention policy keeps anyway", () => {
  const node = pruningNode();
  node.answering.unseen.add(99);
  expect(dutiesOf(node).waits).toEqual([]);
  // The minimum age has stopped pruning long before this height.
  node.answering.unseen.add(80);
  expect(dutiesOf(node).waits).toEqual([]);
  node.kept = { height: 75, logIndex: 14_500 };
  expect(dutiesOf(node).waits).toEqual([]);
});

test("a validator that leaves says that it waits for the transactions that it has accepted", () => {
  const { node } = createTestNode({ params: { awayMs: 0 } });
  const change = { type: "remove", before: present(node.table.setHash, "the set"), until: 9, seat: 1 } as const;
  const id = changeIdOf(node.table.networkId, change);
  const tx = { version: TRANSACTION_VERSION, namespace: 0, salt: new Uint8Array(), payload: Uint8Array.of(1) };
  const awaited = [txIdOf(node.table.networkId, tx)] as const;
  addToPool(node.pool, "own", awaited[0], tx);
  node.seating.leaving = { successor: null };
  node.bySeat.asks.set(id, { id, change, consent: NO_CONSENT, approvals: new Map(), awaited });
  expect(dutiesOf(node).waits).toEqual([
    "Changes of the seats wait: 1 transaction that this validator has accepted must be final first.",
  ]);
  removeFromPool(node.pool, awaited);
  expect(dutiesOf(node).waits).toEqual([]);
});
