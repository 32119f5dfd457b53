/** B2: a run in which operators ask for a list of readers right after a removal, and another validator then dies. */
import { expect, test } from "vitest";
import { runBridge } from "./run";

test("the handover is signed before a list of readers locks out the former validator", async () => {
  const { violation, marks } = await runBridge(1002);
  expect(violation).toBeNull();
  expect(Object.keys(marks)).toEqual(
    expect.arrayContaining(["a former validator signed a handover", "an observer was shut out"]),
  );
}, 300_000);
