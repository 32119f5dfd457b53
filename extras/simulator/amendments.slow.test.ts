/** P40 to P43: short runs keep S30 to S34 and L15 to L17. */
import { expect, test } from "vitest";
import { runPart } from "@/extras/simulator/campaigns/campaign";

test("simulated runs amend a table, remove a validator and revive the table without violating an invariant", async () => {
  const { failures, marks } = await runPart({ kind: "amendment", from: 1, count: 2, seats: 4 });
  expect(failures).toEqual([]);
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining(["a table was amended", "a quorum removed a member", "a table was revived"]),
  );
});

test("S5: a removed validator that syncs from a recent block does not mistake another validator's vote on that block for its own", async () => {
  expect((await runPart({ kind: "amendment", from: 959_240_452, count: 1, seats: null })).failures).toEqual([]);
});

test("S19: a lying peer cannot hide an earlier amendment from a node that starts syncing at a block with another amendment", async () => {
  const { failures, faults } = await runPart({ kind: "amendment", from: 67, count: 1, seats: null });
  expect(failures).toEqual([]);
  expect(faults["hidden amendment"]).toBeGreaterThan(0);
});
