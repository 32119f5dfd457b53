/** B1 to B5: a short run keeps S35, S36 and L18. */
import { expect, test } from "vitest";
import { runBridge } from "./run";

test("a table with lying endpoints executes its deposits, and hands the portal over", async () => {
  const { violation, marks, faults } = await runBridge(5, 4);
  expect(violation).toBeNull();
  expect(faults["lying endpoint"]).toBeGreaterThan(0);
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining(["a deposit failed and minted", "the portal took an output of a new committee"]),
  );
});
