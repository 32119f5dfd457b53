import fc from "fast-check";
import { expect, test } from "vitest";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { err } from "@/lib/base/result";
import { LOG_SIZE_MAX } from "./bounds";
import { assembleProof, planConsistency, planInclusion } from "./proof";
import { referenceConsistency, referenceInclusion } from "./testing/reference";
import { createTestLog, leavesOf } from "./testing/testLog";
import { tilesOf } from "./tiles";

/** Strings compare much faster than arrays of bytes. */
const spelled = (proof: readonly Bytes[]): string => proof.map(toHex).join();

test("inclusion proofs equal a reference implementation's for every leaf of every tree of up to 130 leaves (P21)", () => {
  const leaves = leavesOf(130);
  const log = createTestLog(leaves);
  for (let size = 1; size <= leaves.length; size++) {
    for (let index = 0; index < size; index++) {
      const expected = referenceInclusion(index, leaves.slice(0, size));
      expect(spelled(log.inclusion(index, size))).toBe(spelled(expected));
    }
  }
});

test("consistency proofs equal a reference implementation's for every pair of tree sizes up to 64 (P21)", () => {
  const leaves = leavesOf(64);
  const log = createTestLog(leaves);
  for (let second = 1; second <= leaves.length; second++) {
    for (let first = 1; first <= second; first++) {
      const expected = referenceConsistency(first, leaves.slice(0, second));
      expect(spelled(log.consistency(first, second))).toBe(spelled(expected));
    }
  }
});

test("proofs equal a reference implementation's in a tree of 3,000 leaves, also for the tree's earlier sizes", () => {
  const leaves = leavesOf(3000);
  const log = createTestLog(leaves);
  fc.assert(
    fc.property(fc.integer({ min: 1, max: leaves.length }), fc.nat(), (size, at) => {
      const then = leaves.slice(0, size);
      expect(log.inclusion(at % size, size)).toEqual(referenceInclusion(at % size, then));
      expect(log.consistency((at % size) + 1, size)).toEqual(referenceConsistency((at % size) + 1, then));
    }),
    { numRuns: 50 },
  );
});

test("proofs equal a reference implementation's in a tree of 66,000 leaves, which spans three tiers of storage", () => {
  const leaves = leavesOf(66_000);
  const log = createTestLog(leaves);
  for (const size of [65_536, 65_537, 66_000]) {
    const then = leaves.slice(0, size);
    for (const at of [255, 65_535, size - 1]) {
      expect(spelled(log.inclusion(at, size))).toBe(spelled(referenceInclusion(at, then)));
      expect(spelled(log.consistency(at + 1, size))).toBe(spelled(referenceConsistency(at + 1, then)));
    }
  }
});

test("the consistency proof from an empty tree is empty", () => {
  expect(planConsistency(0, 5)).toEqual({ ok: true, value: [] });
  expect(planConsistency(0, 0)).toEqual({ ok: true, value: [] });
});

test("an inclusion proof has at most 53 hashes and reads at most 14 storage records, for any tree size", () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: LOG_SIZE_MAX }), fc.maxSafeNat(), (size, at) => {
      const plan = planInclusion(at % size, size);
      if (!plan.ok) throw new Error(plan.error.detail);
      expect(plan.value.length).toBeLessThanOrEqual(53);
      expect(plan.value.filter((nodes) => nodes.length > 1).length).toBeLessThanOrEqual(1);
      expect(tilesOf(plan.value.flat()).length).toBeLessThanOrEqual(14);
    }),
  );
});

test.each([
  [0, 0, "got size 0, want an integer from 1 to 9007199254740991"],
  [5, 5, "got index 5, want an integer from 0 to 4"],
  [-1, 5, "got index -1, want an integer from 0 to 4"],
  [0.5, 5, "got index 0.5, want an integer from 0 to 4"],
  [0, LOG_SIZE_MAX + 1, "got size 9007199254740992, want an integer from 1 to 9007199254740991"],
  [0, Number.NaN, "got size NaN, want an integer from 1 to 9007199254740991"],
])("an inclusion proof for leaf %d in a tree of %d leaves is refused as out of range", (index, size, detail) => {
  expect(planInclusion(index, size)).toEqual(err({ code: "out-of-range", detail }));
});

test.each([
  [6, 5, "got first size 6, want an integer from 0 to 5"],
  [-1, 5, "got first size -1, want an integer from 0 to 5"],
  [1, LOG_SIZE_MAX + 1, "got second size 9007199254740992, want an integer from 0 to 9007199254740991"],
])("a consistency proof from size %d to size %d is out of range", (first, second, detail) => {
  expect(planConsistency(first, second)).toEqual(err({ code: "out-of-range", detail }));
});

test("if storage lacks a Merkle node, the error names the node", () => {
  const plan = planInclusion(0, 2);
  if (!plan.ok) throw new Error(plan.error.detail);
  expect(assembleProof(plan.value, () => undefined)).toEqual(
    err({ code: "node-missing", detail: "got no hash of node 1 of level 0" }),
  );
});
