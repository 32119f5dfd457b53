/** P40 to P43: short runs keep S30 to S34 and L15 to L17. */
import { expect, test } from "vitest";
import { runPart } from "@/lib/lab/simulator/campaigns/campaign";

test("a few runs amend a table, remove a member and revive the table without a violation", async () => {
  const { failures, marks } = await runPart({ kind: "amendment", from: 1, count: 2, seats: 4 });
  expect(failures).toEqual([]);
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining(["a table was amended", "a quorum removed a member", "a table was revived"]),
  );
});

test("S5: a removed member does not take a vote in its anchor's certificate for its own", async () => {
  expect((await runPart({ kind: "amendment", from: 959_240_452, count: 1, seats: null })).failures).toEqual([]);
});

test("S19: a liar cannot omit the amendment before an anchor that is an amendment too", async () => {
  expect((await runPart({ kind: "amendment", from: 1_502, count: 1, seats: null })).failures).toEqual([]);
});
