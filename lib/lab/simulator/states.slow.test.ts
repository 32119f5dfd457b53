/** E16 to E20: runs about signed states that the oracle once judged wrongly. */
import { expect, test } from "vitest";
import { runPart } from "@/lib/lab/simulator/campaigns/campaign";

test("L14: the invariant checker accepts that headless validators run no Ethereum chain under the older execution rules", async () => {
  expect((await runPart({ kind: "state", from: 308, count: 1, seats: null })).failures).toEqual([]);
});

test("S19: invariants hold if a node keeps a block whose key shares entered its mempool before it knew that sealing is on", async () => {
  expect((await runPart({ kind: "state", from: 9, count: 1, seats: null })).failures).toEqual([]);
});

test("L6: the invariant checker accepts that an observer lacks a block that its peers pruned before it joined", async () => {
  expect((await runPart({ kind: "state", from: 419, count: 1, seats: null })).failures).toEqual([]);
});

test("S26: invariants hold if a node loads a state snapshot with fewer votes than a quorum", async () => {
  const { failures, marks } = await runPart({ kind: "state", from: 281, count: 1, seats: null });
  expect(failures).toEqual([]);
  expect(marks).toHaveProperty(["a node loaded a state with fewer votes than a quorum"]);
});
