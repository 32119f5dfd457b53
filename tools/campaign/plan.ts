/** The kinds of runs in the campaign, and the steps of each. A step is the most work that an interruption can cost. */
import { createHash } from "node:crypto";
import { VERSION } from "@/lib/base/version";
import { typedCommand } from "@/tools/bench/suite";
import type { SimJson } from "@/tools/sim/report";
import * as lines from "./lines";

export interface Kind {
  /** The name for `--only`. */
  readonly name: string;
  /** The label in the manual. */
  readonly what: string;
  readonly lane: Lane;
  /** An estimate for all steps together, on two idle and fast CPUs. */
  readonly minutes: number;
  /** One for each step: a developer script of package.json or `playwright`, followed by its arguments. Each prints JSON. */
  readonly commands: readonly string[];
  readonly needsBuild?: true;
  /** Describes the JSON outputs of the steps. There is at least one output. */
  lineOf(outputs: readonly unknown[]): string;
}

/**
 * `alone` is for runs that judge durations of a few seconds or less. After those, the `foreground` runs follow one at a time.
 * They wait much of the time, and have generous timeouts. The `background` runs have no timeouts, and use the idle CPU time.
 */
export type Lane = "alone" | "foreground" | "background";

export interface Step {
  /** Such as `sim-3`. It names the step's files. */
  readonly id: string;
  readonly command: string;
  readonly lane: Lane;
}

const slices = (count: number, commandOf: (k: number) => string): readonly string[] =>
  Array.from({ length: count }, (_, i) => commandOf(i + 1));

/** About ten minutes of one slow CPU, where a run takes one or two seconds, and a Twins run a twentieth of that. */
const SIM_SLICE =
  "--pages --seeds 100 --twins 500 --changes 40 --histories 8 --windows 25 --envelopes 250 --forgeries 5 --states 3 --bridges 3 --amendments 20 --revivals 20";
/** The largest count in a slice, so that no seed runs twice. */
const SIM_SLICE_SEEDS = 500;

const simSlices = (count: number, from: number): readonly string[] =>
  slices(count, (k) => `sim ${SIM_SLICE} --forks 0 --effects 0 --from ${from + (k - 1) * SIM_SLICE_SEEDS} --json`);

/**
 * The first of a release's new seeds. It depends only on the release number, so neither resuming nor a fix replaces a
 * seed that has failed. It lies above the fixed seeds, and within the 32 bits that the simulator uses.
 */
export const firstSeedOf = (release: string): number =>
  1_000_000 + (createHash("sha256").update(release).digest().readUInt32BE() % 1_000_000_000);

/** A retry would turn a rare fault into a pass. */
const REPORTED = "--retries=0 --reporter=list,json";
/** These chaos tests do not depend on the machine's speed. CI also runs them three at a time. */
const KILLS = "chaos/(gateway|killed|renderer|olderPrograms|tableLife)";
/** These mostly wait for other processes, so two files run at a time. */
const PROCESSES = "chaos/(compose|install|knownValidators|withoutServer)";

export const KINDS: readonly Kind[] = [
  // The model checker has one thread. At the end of the campaign, it would leave the other CPU idle.
  {
    name: "model",
    what: "Model checking",
    lane: "background",
    minutes: 3,
    commands: ["sim model --json"],
    lineOf: lines.modelLine,
  },
  {
    name: "sim",
    what: "Simulator",
    lane: "background",
    minutes: 14,
    commands: [
      "sim --situations 1000 --json",
      ...simSlices(2, firstSeedOf(VERSION)),
      ...simSlices(4, 0),
      "sim --forks 40 --effects 1 --json",
    ],
    lineOf: (all: readonly SimJson[]) => `${lines.simLine(all)}; new seeds from ${firstSeedOf(VERSION)}`,
  },
  {
    name: "swaps",
    what: "Simulated swaps",
    lane: "background",
    minutes: 1,
    commands: ["sim --swaps 1000 --json"],
    lineOf: lines.swapsLine,
  },
  {
    name: "mutants",
    what: "Planted bugs",
    lane: "background",
    minutes: 8,
    commands: slices(16, (k) => `sim mutants --slice ${k}/16 --json`),
    lineOf: lines.mutantsLine,
  },
  { name: "fuzz", what: "Fuzzing", lane: "alone", minutes: 2, commands: ["fuzz --json"], lineOf: lines.fuzzLine },
  {
    name: "flood",
    what: "Flooded server",
    lane: "alone",
    minutes: 2,
    commands: ["bench surface --json"],
    needsBuild: true,
    lineOf: lines.floodLine,
  },
  {
    name: "scenarios",
    what: "Lab scenarios",
    lane: "alone",
    minutes: 3,
    commands: ["chaos scenarios --json"],
    needsBuild: true,
    lineOf: lines.scenariosLine,
  },
  {
    name: "sandwich",
    what: "Swaps in tabs",
    lane: "alone",
    minutes: 1,
    commands: [`playwright test e2e/break/sandwich.spec.ts ${REPORTED}`],
    needsBuild: true,
    lineOf: lines.sandwichLine,
  },
  {
    name: "chaos",
    what: "Chaos tests",
    lane: "foreground",
    minutes: 45,
    commands: [
      `chaos --grep ${KILLS} --workers=3 --fully-parallel ${REPORTED}`,
      `chaos --grep ${PROCESSES} --workers=2 ${REPORTED}`,
      ...slices(6, (k) => `chaos --grep-invert ${KILLS}|${PROCESSES} --shard=${k}/6 ${REPORTED}`),
    ],
    needsBuild: true,
    lineOf: lines.testsLine,
  },
  {
    name: "hour",
    what: "Random faults in tabs",
    lane: "foreground",
    minutes: 7,
    commands: ["chaos hour --minutes 6 --seats 4 --preset live --seed 11"],
    needsBuild: true,
    lineOf: lines.hourLine,
  },
  {
    name: "servers",
    what: "Killed servers and Postgres",
    lane: "foreground",
    minutes: 4,
    commands: ["chaos servers --outage 1 --rounds 30", "chaos servers --outage 30 --rounds 5"],
    lineOf: lines.serversLine,
  },
  {
    name: "soak",
    what: "Soak test",
    lane: "foreground",
    minutes: 12,
    commands: ["chaos soak --short --minutes 12 --sample-seconds 15 --json"],
    needsBuild: true,
    lineOf: lines.soakLine,
  },
];

export const stepsOf = ({ name, commands, lane }: Kind): readonly Step[] =>
  commands.map((command, i) => ({ id: `${name}-${i + 1}`, command, lane }));

/** The command as a developer would type it into a shell. */
export function typed(command: string): string {
  const quoted = command.replace(/\S*[(|]\S*/g, "'$&'");
  return command.startsWith("playwright") ? `npx ${quoted}` : typedCommand(quoted);
}

/** The estimated duration, if the background runs fit into the idle time of the foreground runs. */
export function minutesOf(kinds: readonly Kind[]): number {
  const minutesIn = (lane: Lane): number =>
    kinds.reduce((sum, kind) => sum + (kind.lane === lane ? kind.minutes : 0), 0);
  return minutesIn("alone") + Math.max(minutesIn("foreground"), minutesIn("background"));
}
