/**
 * The line of each kind of run. samples.json has the output of short real runs, with long lists cut. The other outputs need a
 * browser or minutes of CPU time, so they are written here in the types that their commands export.
 */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { VERSION } from "@/lib/base/version";
import type { Figures as HourFigures } from "@/tools/chaos/figures";
import type { Figures as FloodFigures } from "@/tools/commands/benchSurface";
import type { Row } from "@/tools/commands/chaosScenarios";
import type { SoakJson } from "@/tools/commands/chaosSoak";
import type { Searches } from "@/tools/commands/simModel";
import type { Found } from "@/tools/commands/simMutants";
import { firstSeedOf, KINDS } from "./plan";
import SAMPLES from "./samples.json" with { type: "json" };

const { sim, swaps, fuzz, servers, playwright } = SAMPLES;
const bug = (seeds: number | null): Found => ({ name: "a bug", seeds, invariant: null, detail: null, seconds: 1 });
const holds = (states: number) => ({ bug: null, states, broken: null });
const caught = { ...holds(9), bug: "a bug", broken: { promise: "agreement", steps: [] } };
const model: Searches = {
  holds: [holds(10), holds(1_000)],
  bugs: [caught],
  changes: [holds(200), { ...caught, broken: null }],
  revivals: [holds(30), caught],
};
const flood: Pick<FloodFigures, "ratio"> = { ratio: { idleStreams: 1.1, hostileRequests: 1.52 } };
const scenarios: readonly Row[] = [0, 1].map((passed) => ({ id: "a", passed, times: 1, ms: [], overMs: [] }));
const hour: HourFigures = {
  ...{ minutes: 6, seats: 4, seed: 11, killed: 9, frozen: 5, reloaded: 4, paused: 3, closed: 4, stuck: [] },
  ...{ blocks: 500, submitted: 1_801, final: 1_900, sealed: 91, unopened: 0, lost: 0, doubled: 0, doubleVotes: 0 },
  ...{ forks: 0, scandals: [], haltsWithQuorum: 0, worstGapMs: 900, sameTip: true },
};
const soak: SoakJson = { minutes: 12, accepted: 72_000, waiting: 0, strange: 0, exited: [], leaks: [] };
const HOUR = "25 faults in 6 minutes; 1,801 transactions, 0 lost, 0 repeated; 0 double votes; 0 forks";
const SOAK = "72,000 transactions in 12 minutes, 0 lost, 0 repeated";

test.each<[string, string, readonly unknown[], string]>([
  [
    "simulator runs with a violation",
    "sim",
    [
      { ...sim, situations: null },
      { ...sim, situations: 0, violations: [{}], determinism: { repeated: 1, unequal: 1 } },
    ],
    `1 violation in 4 runs; 1 of 2 repeated runs identical; 2 of 2 planned forks detected; 2 of 3 required situations reached, but not “a block was carried into a later round”; new seeds from ${firstSeedOf(VERSION)}`,
  ],
  [
    "simulated front-running",
    "swaps",
    [swaps],
    "A front-runner sandwiched up to 9 of 12 unsealed swaps (13.9 % lost), and 0 sealed swaps",
  ],
  ["the search for planted bugs", "mutants", [{ mutants: [bug(7)] }, { mutants: [bug(null)] }], "1 of 2 found"],
  ["a model checker run", "model", [model], "0 violations in 1,230 states; 2 of 3 broken variants detected"],
  ["a fuzzer run", "fuzz", [fuzz], "0 failures in 500 cases"],
  [
    "a request flood against the server",
    "flood",
    [flood],
    "An honest client's p99 response time was 1.52 times that with a quiet server",
  ],
  ["the fault scenarios", "scenarios", [scenarios], "1 of 2 passed"],
  [
    "browser tests of sandwich attacks",
    "sandwich",
    [playwright],
    "1 of 4 tests passed, 1 passed only when retried, 1 failed, 1 skipped; 14 of 50 unsealed swaps sandwiched, and 0 of 50 sealed swaps",
  ],
  [
    "two runs of the browser chaos tests",
    "chaos",
    [playwright, playwright],
    "2 of 8 tests passed, 2 passed only when retried, 2 failed, 2 skipped",
  ],
  ["a long chaos run that passes", "hour", [hour], HOUR],
  [
    "a long chaos run with a halt and differing chains",
    "hour",
    [{ ...hour, haltsWithQuorum: 1, sameTip: false }],
    `${HOUR}; 1 halt; the tabs' logs differ`,
  ],
  [
    "server crash tests that lose no data",
    "servers",
    [servers, servers],
    "2 rounds with 90 signaling messages; no acknowledged data lost",
  ],
  [
    "a server crash test that loses data",
    "servers",
    [{ ...servers, lost: ["a table"] }],
    "1 round with 45 signaling messages; acknowledged data lost",
  ],
  ["a soak test without a leak", "soak", [soak], `${SOAK}; no fast leak`],
  [
    "a soak test with a crash and a leak",
    "soak",
    [{ ...soak, exited: ["seat 1"], leaks: ["gateway's heap"] }],
    `${SOAK}; seat 1 exited; gateway's heap rose`,
  ],
  ["a soak test with too few samples", "soak", [{ ...soak, leaks: null }], `${SOAK}; too few samples to find a leak`],
])("the test campaign's report has a one-line summary of %s", (_, name, outputs, line) => {
  expect(
    present(
      KINDS.find((kind) => kind.name === name),
      name,
    ).lineOf(outputs),
  ).toBe(line);
});
