/** E16 to E20: runs about signed states that the oracle once judged wrongly. */
import { expect, test } from "vitest";
import { runPart } from "@/lib/lab/simulator/campaigns/campaign";

test("L14: headless validators have no chain at a table that keeps the first rules", async () => {
  expect((await runPart({ kind: "state", from: 308, count: 1, seats: null })).failures).toEqual([]);
});

test("S19: answers that a host pooled before it knew of sealing do not release their block", async () => {
  expect((await runPart({ kind: "state", from: 9, count: 1, seats: null })).failures).toEqual([]);
});

test("L6: an observer cannot fetch a block that its peers pruned before it joined", async () => {
  expect((await runPart({ kind: "state", from: 419, count: 1, seats: null })).failures).toEqual([]);
});

test("S26: the oracle checks a snapshot that has no quorum", async () => {
  const { failures, marks } = await runPart({ kind: "state", from: 281, count: 1, seats: null });
  expect(failures).toEqual([]);
  expect(marks).toHaveProperty(["a node loaded a state with fewer votes than a quorum"]);
});
