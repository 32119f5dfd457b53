/** The output and the exit code of `npm run sim -- --replay`. */
import { expect, test } from "vitest";
import type { Broken } from "@/extras/simulator/run";
import { run } from "@/extras/simulator/run";
import { calmConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";
import { replayExitCodeOf, replayJsonOf, replayTextOf } from "./replayed";
import { EXIT } from "./report";

const calm = run(1, { ...calmConfig(1, PRESETS.fast), chaosMs: 300 });
const replayed = (equal: boolean, differsAt: number | null, violation: Broken | null = null) => ({
  run: { ...calm, violation },
  equal,
  differsAt,
});
const FORK: Broken = { invariant: "S1", detail: "S1: two blocks at height 3", stack: null };
const MISTAKE: Broken = {
  invariant: "assertion",
  detail: "a node is there",
  stack: "Error: a node is there\n  at x.ts",
};

test.each([
  [
    "succeeds if the run has the saved events and violates no invariant",
    replayed(true, null),
    EXIT.ok,
    /^No violation: \d+ blocks in [\d.]+ virtual seconds\.$/,
  ],
  [
    "fails and prints a safety violation that occurs again",
    replayed(true, null, FORK),
    EXIT.safety,
    /^S1: two blocks at height 3$/,
  ],
  [
    "fails and prints the stack trace of a failed assertion",
    replayed(true, null, MISTAKE),
    EXIT.assertion,
    /^Error: .*\n {2}at x\.ts$/,
  ],
  [
    "fails and names the altered line of a trace",
    replayed(true, 7),
    EXIT.nondeterminism,
    /\nThe trace was altered: .* line 7\.$/,
  ],
  [
    "prints both the violation and the altered line of a failed run's trace",
    replayed(true, 7, FORK),
    EXIT.nondeterminism,
    /^S1.*\n.*altered.* line 7\.$/,
  ],
  [
    "prints the violation and a warning if the run differs from the saved one",
    replayed(false, 2, FORK),
    EXIT.safety,
    /^S1.*\nIt is no longer the recorded run/,
  ],
])("sim --replay, which repeats a simulation from a saved trace file, %s", (_what, it, code, text) => {
  expect(replayExitCodeOf(it)).toBe(code);
  expect(replayTextOf(it)).toMatch(text);
});

test("the JSON output of sim --replay has the seed, the digest, the violation and the first differing line", () => {
  expect(replayJsonOf(replayed(true, 7, FORK))).toMatchObject({ seed: 1, equal: true, differsAt: 7, violation: FORK });
  expect(replayJsonOf(replayed(true, null))).toMatchObject({ differsAt: null, violation: null, digest: calm.digest });
});
