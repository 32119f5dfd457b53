/** E16 to E20: runs about signed states that once failed. */
import { expect, test } from "vitest";
import { runPart } from "@/extras/simulator/campaigns/campaign";

test("L14: the invariant checker does not require validators in Node processes to execute a chain that has the first EVM rules", async () => {
  expect((await runPart({ kind: "state", from: 308, count: 1, seats: null })).failures).toEqual([]);
});

test("S19: invariants hold if a node receives decryption shares before it learns that sealed transactions are enabled", async () => {
  expect((await runPart({ kind: "state", from: 9, count: 1, seats: null })).failures).toEqual([]);
});

test("L6: the invariant checker lets a non-voting node lack a block that was pruned before the node joined", async () => {
  expect((await runPart({ kind: "state", from: 419, count: 1, seats: null })).failures).toEqual([]);
});

test("L6: the only validator gives up skipped blocks that one observer has pruned and another has skipped too", async () => {
  expect((await runPart({ kind: "state", from: 16, count: 1, seats: null })).failures).toEqual([]);
});

test("S26: invariants hold if a node loads an EVM state snapshot signed by more than f validators but fewer than a quorum", async () => {
  const { failures, marks } = await runPart({ kind: "state", from: 281, count: 1, seats: null });
  expect(failures).toEqual([]);
  expect(marks).toHaveProperty(["a node loaded a state with fewer votes than a quorum"]);
});
