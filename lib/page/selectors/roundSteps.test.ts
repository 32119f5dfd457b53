import { expect, test } from "vitest";
import { emptyRound } from "@/lib/trace/reduceRounds";
import { viewOf } from "@/lib/trace/testing/samples";
import { roundSteps } from "./roundSteps";

test.each([true, false])("a round ends with a block that the tab has fetched (failed: %s)", (hasFailed) => {
  const open = { ...viewOf([]), height: 1, rounds: [{ ...emptyRound(0, 0), enteredAt: 1 }] };
  const synced = { ...open, tip: { ...open.tip, height: 1 } };
  const [before, after] = [open, synced].map(
    (view) => roundSteps({ first: view, events: [], view, hasFailed }, view).steps,
  );
  expect(after?.slice(before?.length).map(({ text }) => text)).toEqual([
    "Then the table finalized block #1. This tab did not see the votes arrive.",
  ]);
});
