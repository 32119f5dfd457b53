/**
 * `npm run sim -- model`: visits every state of the model of the voting rules (extras/simulator/model/model.ts), of the
 * model of validator set changes (seatModel.ts) and of the revival (revivalModel.ts), and of variants with a broken rule. Exit codes: 0 success, 2 an
 * invariant is violated, 4 a broken variant was not detected, 64 invalid arguments.
 */

import { MODEL_BUGS, type Model, ROUNDS_MAX } from "@/extras/simulator/model/model";
import { type Exploration, explore } from "@/extras/simulator/model/modelSearch";
import { exploreRevivals, REVIVAL_BUGS, type RevivalModel } from "@/extras/simulator/model/revivalModel";
import { exploreSeats, HEIGHTS_MAX, SEAT_BUGS, type SeatModel } from "@/extras/simulator/model/seatModel";
import { countOf } from "@/lib/base/format";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { runWith } from "@/tools/help";
import { EXIT } from "@/tools/sim/report";

interface Explored extends Model, Exploration {
  readonly seconds: number;
}

/** The searches in the output of `--json`. A search without a bug must find nothing broken. */
export type Searches = Readonly<
  Record<
    "holds" | "bugs" | "changes" | "revivals",
    readonly (Pick<Exploration, "states" | "broken"> & { readonly bug: string | null })[]
  >
>;

const OPTIONS = { json: { type: "flag", what: "print the results as JSON" } } as const satisfies Record<
  string,
  OptionSpec
>;

/** Two rounds and two revivals at once have too many states for this search. A broken variant ends it early. */
const REVIVAL_MODELS: readonly RevivalModel[] = [
  { rounds: 2, revivals: 1, bug: null },
  { rounds: 1, revivals: 2, bug: null },
  ...REVIVAL_BUGS.map((bug) => ({ rounds: 2, revivals: 2, bug })),
];

process.exitCode = await runWith("sim model", OPTIONS, simModel);

function simModel({ json }: Options<typeof OPTIONS>): number {
  const holds = Array.from({ length: ROUNDS_MAX }, (_, i) => timed({ rounds: i + 1, bug: null }, json));
  const bugs = MODEL_BUGS.map((bug) => timed({ rounds: ROUNDS_MAX, bug }, json));
  const changes = [null, ...SEAT_BUGS].map((bug) => timedSeats({ heights: HEIGHTS_MAX, bug }, json));
  const revivals = REVIVAL_MODELS.map((model) => timedRevivals(model, json));
  const searches: Searches = { holds, bugs, changes, revivals };
  if (json) console.log(JSON.stringify({ seats: 4, liars: 1, blocks: 2, ...searches }, null, 1));
  const right = [...holds, ...[...changes, ...revivals].filter(({ bug }) => bug === null)];
  const wrong = [...bugs, ...[...changes, ...revivals].filter(({ bug }) => bug !== null)];
  if (right.some(({ broken }) => broken !== null)) return EXIT.safety;
  return wrong.some(({ broken }) => broken === null) ? EXIT.assertion : EXIT.ok;
}

function timedSeats(model: SeatModel, json: boolean) {
  const startedMs = performance.now();
  const found = exploreSeats(model);
  const explored = { ...model, ...found, seconds: secondsSince(startedMs) };
  if (!json) console.log(lineOf(model.bug ?? `validator set changes, ${countOf(model.heights, "height")}`, explored));
  return explored;
}

function timedRevivals(model: RevivalModel, json: boolean) {
  const startedMs = performance.now();
  const explored = { ...model, ...exploreRevivals(model), seconds: secondsSince(startedMs) };
  const size = `${countOf(model.revivals, "revival")}, votes in ${countOf(model.rounds, "round")}`;
  if (!json) console.log(lineOf(model.bug ?? size, explored));
  return explored;
}

function timed(model: Model, json: boolean): Explored {
  const startedMs = performance.now();
  const found = explore(model);
  const explored = { ...model, ...found, seconds: secondsSince(startedMs) };
  if (!json) console.log(lineOf(model.bug ?? countOf(model.rounds, "round"), explored));
  return explored;
}

function secondsSince(startedMs: number): number {
  return Math.round((performance.now() - startedMs) / 10) / 100;
}

function lineOf(what: string, { states, seconds, broken }: Pick<Explored, "states" | "seconds" | "broken">): string {
  const way = broken?.steps.map((step, i) => `\n  ${i + 1}. ${step}`).join("") ?? "";
  const verdict =
    broken === null ? "all invariants hold" : `${broken.promise}, in ${countOf(broken.steps.length, "step")}:${way}`;
  return `${what}: ${countOf(states, "state")}, ${seconds} s: ${verdict}`;
}
