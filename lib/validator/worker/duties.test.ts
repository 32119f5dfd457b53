import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { withSet } from "@/lib/protocol/chain/genesis";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { dutiesOf } from "./duties";

test("evidence follows its validator to another seat, and a key that has left the set counts as replaced", () => {
  const { node } = createTestNode({ params: { awayMs: 0 } });
  const { validators } = node.table;
  node.core = { ...node.core, accused: new Set(["1/1", "3/1"]) };
  expect(dutiesOf(node)).toEqual({ answersLateBlocks: 0, isReplaced: false, accused: [1, 3] });
  const set = { from: 2, seats: [0, 3, 2].map((seat) => present(validators[seat], "a validator")) };
  node.sets.push(set);
  node.table = withSet(node.table, set);
  expect(dutiesOf(node)).toMatchObject({ isReplaced: true, accused: [1] });
});

test("the oldest block that may lack an answer decides how late the answers are", () => {
  const { node } = createTestNode();
  node.core = { ...node.core, tip: { ...node.core.tip, height: 50 } };
  for (const height of [10, 49]) node.answering.unseen.add(height);
  expect(dutiesOf(node).answersLateBlocks).toBe(40);
});
