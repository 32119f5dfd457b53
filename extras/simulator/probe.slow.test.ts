/** L4 – L6: a healed table makes progress while an observer attacks it in every way. */
import { expect, test } from "vitest";
import { OBSERVER_FAULTS } from "@/extras/simulator/faults/faultNames";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";
import { run } from "./run";

function attacked(awayMs: number, roundMs: number): SimConfig {
  const params = { ...PRESETS.fast, awayMs, roundMs, idleMs: roundMs / 4, maxBlockTxs: 8 };
  const users = { newcomers: 0, departEveryMs: 0, absenceEveryMs: 0, absenceMs: 0, seatsMax: 4, silent: 0 };
  return {
    ...calmConfig(4, params),
    chaosMs: 6 * roundMs,
    seating: { ...users, clickEveryMs: roundMs / 10 },
    probe: { faultyObservers: [OBSERVER_FAULTS], attackEveryMs: roundMs / 4 },
  };
}

test("while a non-voting peer attacks, transactions become final, and a new node catches up and is offered a validator seat", () => {
  const { violation, marks } = run(1, attacked(0, 1_000));
  expect(violation).toBeNull();
  expect(marks).toMatchObject({
    "transactions became final while observers attacked": 1,
    "a range longer than a receipt had no valid inner certificate": expect.any(Number),
    "a vouched newcomer got the seat offered": 1,
  });
});

test("while a non-voting peer attacks, an approved candidate validator still finds an absent validator to replace", () => {
  const { violation, marks } = run(1, attacked(120_000, 30_000));
  expect(violation).toBeNull();
  expect(marks["a vouched newcomer found a silent seat"]).toBe(1);
});
