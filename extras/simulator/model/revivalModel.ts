/**
 * A model of the revival for exhaustive search (P17, P43): four honest validators at heights h and h + 1, of which two may lose
 * their stores at any moment and any number of times, or be absent. It is written from the rules and not from the code.
 *
 * The safety argument, which model.ts checks, carries over to a revival under two conditions, and this model checks both: no
 * validator signs in a round in which a lost store has signed, and no round that is treated as nullified can decide.
 *
 * The model omits the following, and misses no violation by doing so:
 * - Delivery. Every vote stays in the network, also a forgotten one, and a validator may act on any certificate that exists.
 * - Blocks, and the difference between attesting and nullifying. The votes of any quorum in a round count as both certificates.
 * - Plans that are never complete, which only keep validators from voting. The participants promise one after another, each with
 *   its report of that moment, and a validator may open a complete plan at any later time.
 * - Later rounds of height h + 1. A validator reaches them only with a survivor's vote, and that survivor has passed height h.
 */
import { bitsIn } from "@/extras/simulator/oracle/ownCodec";

export interface RevivalModel {
  /** In how many different rounds of height h validators vote, and how many plans they complete. */
  readonly rounds: number;
  readonly revivals: number;
  readonly bug: RevivalBug | null;
}

/** Violations of the rules, each of which the search must find. */
export const REVIVAL_BUGS = [
  "the finality vote of a single survivor is ignored",
  "the revival continues in the highest round plus 1",
  "height h + 1 starts in round 0",
  "a participant votes on after its promise",
  "a promise does not cover height h + 1",
  "a report leaves out the promised round",
  "only n − q validators survive",
] as const;
export type RevivalBug = (typeof REVIVAL_BUGS)[number];

const QUORUM = 3;
const NONE = -1;

/** Sets of rounds are bit masks. */
interface Validator {
  readonly mayLose: boolean;
  /** The rounds of height h in which any of its stores has voted, has voted for finality, and those that it has forgotten. */
  readonly voted: number;
  readonly finals: number;
  readonly forgotten: number;
  /** The same for height h + 1. A store that has voted there has passed height h. */
  readonly votedNext: number;
  readonly forgottenNext: number;
  readonly isLost: boolean;
  /** The index of the newest complete plan that its present store has promised. */
  readonly plan: number;
  /** Its promise of the plan that is not complete yet. `isBinding` ends with the store. */
  readonly report: { readonly round: number; readonly vote: number; readonly isBinding: boolean } | null;
}

interface Plan {
  readonly round: number;
  readonly vote: number;
}

interface State {
  readonly validators: readonly Validator[];
  readonly plans: readonly Plan[];
}

type Step = readonly [says: string, to: State];

const highest = (rounds: number): number => 31 - Math.clz32(rounds);
const has = (rounds: number, round: number): boolean => round >= 0 && ((rounds >> round) & 1) === 1;

/** The rounds that are in at least three of the four masks. */
function ofQuorum({ validators }: State, field: "voted" | "finals" | "votedNext"): number {
  const [a = 0, b = 0, c = 0, d = 0] = validators.map((validator) => validator[field]);
  return (a & b & (c | d)) | (c & d & (a | b));
}

function brokenPromise(state: State): string | null {
  const finals = ofQuorum(state, "finals");
  if (state.plans.some(({ round, vote }) => (finals & (2 ** round - 1)) >> (vote + 1) !== 0))
    return "a revival skips a round with a final block";
  // At height h + 1 a validator votes only in its first round, so it has skipped all rounds below that one.
  const deciding = ofQuorum(state, "votedNext");
  return bitsIn(deciding) > 1 ? "a quorum skips a round of height h + 1 that may decide" : null;
}

const SIGNS_AGAIN = "a validator signs again in a round that it has forgotten";

/** Yields the validator's own steps. A null state stands for {@link SIGNS_AGAIN}. */
function* movesOf(
  { rounds, revivals, bug }: RevivalModel,
  state: State,
  it: Validator,
): Generator<[string, Validator | null]> {
  const plan = state.plans[it.plan];
  const known = it.voted & ~it.forgotten;
  const isAhead = it.votedNext !== it.forgottenNext;
  if (it.mayLose) {
    const report = it.report && { ...it.report, isBinding: false };
    yield [
      "loses its store",
      { ...it, forgotten: it.voted, forgottenNext: it.votedNext, isLost: true, plan: NONE, report },
    ];
  }
  if (isAhead) return;
  if (it.report === null && state.plans.length < revivals) {
    const promised = bug === "a report leaves out the promised round" ? 0 : (plan?.round ?? 0);
    const report = { round: Math.max(highest(known), promised), vote: highest(it.finals & known), isBinding: true };
    yield ["promises", { ...it, report }];
  }
  if (it.report?.isBinding ? bug !== "a participant votes on after its promise" || it.isLost : it.isLost && !plan)
    return;
  const certified = ofQuorum(state, "voted");
  const used = state.validators.reduce((all, { voted }) => all | voted, 0);
  const first = plan?.round ?? 0;
  for (let round = Math.max(first, highest(known)); round <= Math.max(first, highest(certified) + 1); round++) {
    const bit = 1 << round;
    if (has(known, round)) {
      if (has(certified, round)) yield [`votes for finality in round ${round}`, { ...it, finals: it.finals | bit }];
    } else if ((round === first || has(certified | (certified << 1), round)) && bitsIn(used | bit) <= rounds)
      yield [`votes in round ${round}`, has(it.forgotten, round) ? null : { ...it, voted: it.voted | bit }];
  }
  if (ofQuorum(state, "finals") === 0 || it.report?.isBinding) return;
  const isCovered = plan !== undefined && plan.vote !== NONE && bug !== "height h + 1 starts in round 0";
  const mayIgnore = bug === "a promise does not cover height h + 1" && !it.isLost && highest(known) < first;
  for (const round of isCovered ? (mayIgnore ? [first, 0] : [first]) : [0]) {
    const next = has(it.forgottenNext, round) ? null : { ...it, votedNext: it.votedNext | (1 << round) };
    yield [`votes in round ${round} of height h + 1`, next];
  }
}

/** The plan is complete if all have promised, or all but one that is absent. Both validators that keep their stores take part. */
function completed({ bug }: RevivalModel, { validators, plans }: State): Step | null {
  const reports = validators.flatMap(({ report }) => report ?? []);
  if (reports.length < QUORUM || validators.some(({ report, mayLose }) => report === null && !mayLose)) return null;
  const votes = reports.map(({ vote }) => vote).sort((a, b) => b - a);
  const gap = bug === "the revival continues in the highest round plus 1" ? 1 : 2;
  const round = Math.max(...reports.map((report) => report.round)) + gap;
  const vote = votes[bug === "the finality vote of a single survivor is ignored" ? 1 : 0] ?? NONE;
  const bound = validators.map((it) => ({ ...it, report: null, plan: it.report?.isBinding ? plans.length : it.plan }));
  return [`the plan for round ${round} is complete`, { validators: bound, plans: [...plans, { round, vote }] }];
}

/** Validators of the same kind are interchangeable. */
const keyOf = ({ validators, plans }: State): string =>
  [
    ...validators
      .map(({ report, ...it }) =>
        String.fromCharCode(
          ...Object.values(it).map((value) => Number(value) + 1),
          report ? 1 + Number(report.isBinding) + 2 * (report.vote + 1) + 32 * report.round : 0,
        ),
      )
      .sort(),
    ...plans.map(({ round, vote }) => String.fromCharCode(round, vote + 1)),
  ].join("");

export interface RevivalExploration {
  /** States up to symmetry. */
  readonly states: number;
  readonly broken: { readonly promise: string; readonly steps: readonly string[] } | null;
}

interface Visit {
  readonly says: string;
  readonly before: Visit | null;
}

/** Visits every state once, breadth first, so that a violation is reported with a shortest path. */
export function exploreRevivals(model: RevivalModel): RevivalExploration {
  const survivors = model.bug === "only n − q validators survive" ? 1 : 2;
  const blank = {
    voted: 0,
    finals: 0,
    forgotten: 0,
    votedNext: 0,
    forgottenNext: 0,
    isLost: false,
    plan: NONE,
    report: null,
  };
  const start = { validators: [0, 1, 2, 3].map((seat) => ({ mayLose: seat >= survivors, ...blank })), plans: [] };
  const seen = new Set([keyOf(start)]);
  for (let level: [State, Visit | null][] = [[start, null]]; level.length > 0; ) {
    const next: [State, Visit][] = [];
    for (const [state, before] of level)
      for (const [says, to] of stepsFrom(model, state)) {
        const promise = to === null ? SIGNS_AGAIN : brokenPromise(to);
        if (promise !== null) return { states: seen.size, broken: { promise, steps: told({ says, before }) } };
        if (to !== null && seen.size < seen.add(keyOf(to)).size) next.push([to, { says, before }]);
      }
    level = next;
  }
  return { states: seen.size, broken: null };
}

function* stepsFrom(model: RevivalModel, state: State): Generator<readonly [string, State | null]> {
  for (const [seat, validator] of state.validators.entries())
    for (const [says, moved] of movesOf(model, state, validator))
      yield [`seat ${seat} ${says}`, moved && { ...state, validators: state.validators.with(seat, moved) }];
  const step = completed(model, state);
  if (step !== null) yield step;
}

const told = (visit: Visit | null): string[] => (visit === null ? [] : [...told(visit.before), visit.says]);
