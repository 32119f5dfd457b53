/** When Replay has a tick to show, and when it says something else. */
import { expect, test } from "vitest";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { RULES_FIRST, RULES_VERSION } from "@/lib/trace/rules";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import type { TraceFile } from "@/lib/trace/traceFile";
import { proofOf, underRules } from "./prove";

const EVENTS = manyEvents(30);
const FILE: TraceFile = {
  of: { type: "tab", networkId: null, genesis: null, roomCode: "7QK4MZ2X", seat: 0, exportedAtMs: 0 },
  perspectives: [{ name: "seat 0", base: BEFORE_ALL, events: EVENTS }],
  recording: ["", ""],
  recordingFrom: 32,
};
const CHECKED = { ok: true, steps: 1, digest: "ab", events: 9, from: 1, until: 30, ends: 30, left: 0 } as const;

test("a saved event history verifies if re-running its inputs gives the same decisions, and the result says which events were checked", () => {
  const covered = { events: 9, of: 30, from: 1, until: null };
  expect(proofOf(CHECKED, FILE)).toEqual({ type: "alike", steps: 1, digest: "ab", covered });
  expect(proofOf({ ...CHECKED, ends: 20 }, FILE)).toMatchObject({ covered: { until: 20 } });
});

test("a saved event history fails verification if re-running its inputs gives decisions that the file lacks", () => {
  expect(proofOf({ ...CHECKED, left: 2 }, FILE)).toMatchObject({
    type: "differs",
    detail: expect.stringContaining("last 2 decisions"),
  });
});

test("if an event history saved under older consensus rules fails verification, the result blames the rules version", () => {
  const differs = { type: "differs", line: 3, detail: "" } as const;
  expect(underRules(differs, RULES_VERSION)).toBe(differs);
  expect(underRules(differs, RULES_FIRST)).toEqual({ type: "other rules", recorded: RULES_FIRST, here: RULES_VERSION });
  const alike = proofOf(CHECKED, FILE);
  expect(underRules(alike, RULES_FIRST)).toBe(alike);
});
