import { expect, test } from "vitest";
import { tableOf, viewOf } from "@/lib/trace/testing/samples";
import { presentSeat } from "./faults";

const errorAt = (seat: number) =>
  ({ type: "fault", id: 1, seat, fault: { type: "pause" }, sinceMs: seat, untilMs: 9 }) as const;

test("a fault from before a removal is healed at its validator's new seat, and never at its successor", () => {
  const faults = [0, 1, 2].map(errorAt);
  const validators = tableOf().validators.slice(1);
  const view = viewOf([...faults, { type: "seated", from: 2, seat: null, validators, peers: [] }]);
  expect(faults.map((it) => presentSeat(view, it))).toEqual([null, 0, 1]);
  expect(view.faults.map((it) => presentSeat(view, it))).toEqual([0, 1]);
  expect(presentSeat(view, { id: 1, seat: 1 })).toBe(1);
});
