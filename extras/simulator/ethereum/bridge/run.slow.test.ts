/** B1 to B5: a short run keeps S35, S36 and L18. */
import { expect, test } from "vitest";
import { runBridge } from "./run";

test("although L1 endpoints lie, a table executes deposits, and the L1 contract accepts a state signed by a new committee", async () => {
  const { violation, marks, faults } = await runBridge(5, 4);
  expect(violation).toBeNull();
  expect(faults["lying endpoint"]).toBeGreaterThan(0);
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining(["a deposit failed and minted", "the portal took an output of a new committee"]),
  );
});
