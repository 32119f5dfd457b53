/**
 * The validator set of a simulated table changes: because users vouch, because a validator is absent, and by removal.
 */
import { expect, test } from "vitest";
import { type RunResult, run } from "@/extras/simulator/run";
import { calmConfig, type SeatingConfig, type SimConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";

const QUIET: SeatingConfig = {
  newcomers: 1,
  clickEveryMs: 50,
  departEveryMs: 0,
  absenceEveryMs: 0,
  absenceMs: 0,
  seatsMax: 4,
  silent: 0,
};

/** A table of this size whose only faults are the actions of its users. */
function tableOf(seats: number, seating: Partial<SeatingConfig>, awayMs = 0): SimConfig {
  const pace = awayMs === 0 ? { idleMs: 200 } : { roundMs: 30_000, idleMs: 20_000 };
  const calm = calmConfig(seats, { ...PRESETS.fast, ...pace, awayMs });
  return { ...calm, chaosMs: 20 * calm.params.roundMs, seating: { ...QUIET, ...seating } };
}

const said = ({ violation, marks }: RunResult): unknown => [violation, Object.keys(marks)];

test("simulated operators add a seat to the validator set for a waiting newcomer", () => {
  expect(said(run(1, tableOf(4, { seatsMax: 5 })))).toEqual([null, expect.arrayContaining(["a seat was added"])]);
});

test("a newcomer gets the seat of a validator that leaves", () => {
  const handed = expect.arrayContaining(["a seat was handed over by click"]);
  expect(said(run(2, tableOf(4, { departEveryMs: 3_000 })))).toEqual([null, handed]);
});

test("a newcomer takes over the seat of an absent validator, and invariants hold when a validator returns after the change", () => {
  const config = tableOf(4, { clickEveryMs: 3_000, absenceEveryMs: 300_000, absenceMs: 600_000 }, 120_000);
  const taken = expect.arrayContaining(["a seat was taken over after an absence", "somebody came back after a change"]);
  expect(said(run(6, config))).toEqual([null, taken]);
});

test("a departing validator's seat is removed from the validator set if there is no newcomer", () => {
  const removed = expect.arrayContaining(["a seat was removed"]);
  expect(said(run(1, tableOf(5, { newcomers: 0, departEveryMs: 3_000 })))).toEqual([null, removed]);
});
