import { expect, test } from "vitest";
import type { Deposit } from "@/extras/bridge/format/deposit";
import type { PortalReading } from "@/extras/bridge/format/view";
import { createSteadyReading, REORG_READINGS } from "./steady";

const DEPOSIT: Deposit = { sourceHash: "0x01", from: "0x02", to: "0x03", mint: 1n, value: 1n, gasLimit: 1, data: "0x" };
const OLD: PortalReading = { outputNumber: 1, l2BlockNumber: 10, isFrozen: false, first: 0, deposits: [] };
const NEW: PortalReading = { outputNumber: 2, l2BlockNumber: 20, isFrozen: true, first: 0, deposits: [DEPOSIT] };

test.each([
  ["stale responses follow a fresh response", [NEW, OLD, null]],
  ["a fresh response follows stale responses", [null, OLD, NEW]],
  [
    "each response is partly stale",
    [
      { ...OLD, isFrozen: true },
      { ...NEW, isFrozen: false, deposits: [] },
      { ...OLD, deposits: [DEPOSIT] },
    ],
  ],
])("B3: a validator keeps the newest L1 state if %s", (_, answers) => {
  expect(answers.map(createSteadyReading()).at(-1)).toEqual(NEW);
});

test("B3: a validator accepts an L1 reorg only once all recent responses of its endpoint show the reorg", () => {
  const lagging = Array<PortalReading>(REORG_READINGS - 1).fill(OLD);
  const known = [NEW, ...lagging, NEW, ...lagging, OLD].map(createSteadyReading());
  expect(known).toEqual([...Array(2 * REORG_READINGS).fill(NEW), OLD]);
});
