/** Turns the JSON outputs of each kind of run into its line in the manual. The exit codes decide whether a run passed. */
import type { JSONReport, JSONReportSuite, JSONReportTest } from "playwright/types/testReporter";
import type { SwapResult } from "@/extras/simulator/campaigns/swaps";
import { figure } from "@/tools/bench/table";
import type { Figures as HourFigures } from "@/tools/chaos/figures";
import type { Figures as FloodFigures } from "@/tools/commands/benchSurface";
import type { Row as Scenario } from "@/tools/commands/chaosScenarios";
import type { ServersJson } from "@/tools/commands/chaosServers";
import type { SoakJson } from "@/tools/commands/chaosSoak";
import type { Searches } from "@/tools/commands/simModel";
import type { Found } from "@/tools/commands/simMutants";
import type { FuzzTally } from "@/tools/fuzz/run";
import type { SimJson } from "@/tools/sim/report";

export function simLine(all: readonly SimJson[]): string {
  const [repeated, unequal] = [sum(all, (it) => it.determinism.repeated), sum(all, (it) => it.determinism.unequal)];
  return [
    `${counted(
      sum(all, (it) => it.violations.length),
      "violation",
    )} in ${counted(
      sum(all, (it) => it.runs),
      "run",
    )}`,
    `${share(repeated - unequal, repeated)} repeated runs identical`,
    `${share(
      sum(all, (it) => it.forks.seen),
      sum(all, (it) => it.forks.planned),
    )} planned forks detected`,
    ...all.filter(({ situations }) => situations !== null).map(situationsLine),
  ].join("; ");
}

function situationsLine({ marks }: SimJson): string {
  const required = Object.keys(marks);
  const unreached = required.filter((name) => marks[name] === 0).map((name) => `“${name}”`);
  const reached = `${share(required.length - unreached.length, required.length)} required situations reached`;
  return unreached.length === 0 ? reached : `${reached}, but not ${unreached.join(", ")}`;
}

export function swapsLine(all: readonly (readonly SwapResult[])[]): string {
  const worst = (isSealed: boolean): SwapResult =>
    all
      .flat()
      .filter((it) => it.isSealed === isSealed)
      .reduce((a, b) => (b.sandwiched > a.sandwiched ? b : a));
  const { sandwiched, swaps, lost, expected } = worst(false);
  const unsealed = `${share(sandwiched, swaps)} unsealed swaps (${((100 * lost) / expected).toFixed(1)} % lost)`;
  return `A front-runner sandwiched up to ${unsealed}, and ${counted(worst(true).sandwiched, "sealed swap")}`;
}

export function mutantsLine(all: readonly { readonly mutants: readonly Found[] }[]): string {
  const bugs = all.flatMap(({ mutants }) => mutants);
  return `${share(bugs.filter(({ seeds }) => seeds !== null).length, bugs.length)} found`;
}

export function modelLine(all: readonly Searches[]): string {
  // The search of the most rounds visits the states of the shorter searches too.
  const largest = all.flatMap(({ holds, ...others }) => [
    ...holds.slice(-1),
    ...others.bugs,
    ...others.changes,
    ...others.revivals,
  ]);
  const [right, wrong] = [largest.filter(({ bug }) => bug === null), largest.filter(({ bug }) => bug !== null)];
  const brokenIn = (some: typeof largest): number => some.filter(({ broken }) => broken !== null).length;
  const states = counted(
    sum(right, (it) => it.states),
    "state",
  );
  return `${counted(brokenIn(right), "violation")} in ${states}; ${share(brokenIn(wrong), wrong.length)} broken variants detected`;
}

export function fuzzLine(all: readonly FuzzTally[]): string {
  const cases = sum(
    all.flatMap((it) => Object.values(it.cases)),
    (count) => count,
  );
  return `${counted(
    sum(all, (it) => it.failures.length),
    "failure",
  )} in ${counted(cases, "case")}`;
}

export function floodLine(all: readonly Pick<FloodFigures, "ratio">[]): string {
  const worst = Math.max(...all.flatMap(({ ratio }) => Object.values(ratio)));
  return `An honest client's p99 response time was ${worst} times that with a quiet server`;
}

export const scenariosLine = (all: readonly (readonly Scenario[])[]): string =>
  `${share(
    sum(all.flat(), (it) => it.passed),
    sum(all.flat(), (it) => it.times),
  )} passed`;

type Report = Pick<JSONReport, "stats" | "suites">;

export function testsLine(all: readonly Report[]): string {
  const count = (status: JSONReportTest["status"]): number => sum(all, ({ stats }) => stats[status]);
  const others = { "passed only when retried": count("flaky"), failed: count("unexpected"), skipped: count("skipped") };
  const total = count("expected") + sum(Object.values(others), (tests) => tests);
  const remarks = Object.entries(others).flatMap(([what, tests]) => (tests === 0 ? [] : [`${tests} ${what}`]));
  return [`${share(count("expected"), total)} tests passed`, ...remarks].join(", ");
}

/** The annotation that e2e/break/sandwich.spec.ts adds to its first test. */
type Sandwiches = Record<"unsealed" | "sealed", { readonly executed: number; readonly sandwiched: number }>;

export function sandwichLine(all: readonly Report[]): string {
  const annotations = all.flatMap(({ suites }) => suites.flatMap(testsIn)).flatMap((test) => test.annotations);
  const counts = annotations.findLast(({ type }) => type === "swaps")?.description;
  if (counts === undefined) return testsLine(all);
  const { unsealed, sealed } = JSON.parse(counts) as Sandwiches;
  return `${testsLine(all)}; ${share(unsealed.sandwiched, unsealed.executed)} unsealed swaps sandwiched, and ${share(sealed.sandwiched, sealed.executed)} sealed swaps`;
}

const testsIn = ({ specs, suites = [] }: JSONReportSuite): readonly JSONReportTest[] => [
  ...specs.flatMap(({ tests }) => tests),
  ...suites.flatMap(testsIn),
];

export const hourLine = (all: readonly HourFigures[]): string =>
  all
    .map((it) =>
      [
        `${counted(it.killed + it.frozen + it.reloaded + it.paused + it.closed, "fault")} in ${counted(it.minutes, "minute")}`,
        `${counted(it.submitted, "transaction")}, ${figure(it.lost)} lost, ${figure(it.doubled)} repeated`,
        counted(it.doubleVotes, "double vote"),
        counted(it.forks, "fork"),
        ...ifAny(it.haltsWithQuorum, "halt"),
        ...ifAny(it.unopened, "unopened transaction"),
        ...ifAny(it.stuck.length, "stuck tab"),
        ...ifAny(it.scandals.length, "accusation"),
        ...(it.sameTip ? [] : ["the tabs' logs differ"]),
      ].join("; "),
    )
    .join(". ");

export function serversLine(all: readonly ServersJson[]): string {
  const lost = sum(all, (it) => it.lost.length);
  const load = `${counted(
    sum(all, (it) => it.rounds),
    "round",
  )} with ${counted(
    sum(all, (it) => it.envelopes),
    "signaling message",
  )}`;
  return `${load}; ${lost === 0 ? "no " : ""}acknowledged data lost`;
}

export const soakLine = (all: readonly SoakJson[]): string =>
  all
    .map(({ accepted, minutes, waiting, strange, exited, leaks }) =>
      [
        `${counted(accepted, "transaction")} in ${counted(minutes, "minute")}, ${figure(waiting)} lost, ${figure(strange)} repeated`,
        ...exited.map((name) => `${name} exited`),
        leaks === null
          ? "too few samples to find a leak"
          : leaks.length === 0
            ? "no fast leak"
            : `${leaks.join(", ")} rose`,
      ].join("; "),
    )
    .join(". ");

const sum = <T>(all: readonly T[], read: (each: T) => number): number =>
  all.reduce((total, each) => total + read(each), 0);
const counted = (count: number, noun: string): string => `${figure(count)} ${noun}${count === 1 ? "" : "s"}`;
const share = (part: number, whole: number): string => `${figure(part)} of ${figure(whole)}`;
const ifAny = (count: number, noun: string): readonly string[] => (count === 0 ? [] : [counted(count, noun)]);
