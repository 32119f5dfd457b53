import { expect, test } from "vitest";
import { wordsOf } from "@/components/shell/testPage";
import { createLoad } from "@/lib/page/state/transactions/load";
import { viewOf } from "@/lib/trace/testing/samples";
import { LoadPanel } from "./loadPanel";

test("the load generator counts down to its automatic stop by its own clock, not by the table's clock", () => {
  let nowMs = 5_000;
  const load = createLoad({ submit: async () => undefined, nowMs: () => nowMs, every: () => () => undefined });
  load.start();
  nowMs += 20_000;
  expect(wordsOf(<LoadPanel />, { view: viewOf([]), load })).toContain("Stops automatically in 40 s");
});
