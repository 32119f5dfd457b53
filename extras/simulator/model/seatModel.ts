/**
 * A model of validator set changes for exhaustive search (P2, P28 – P31, P40, P41): four founders of which one is faulty, an
 * honest newcomer, a faulty newcomer, and a few heights. It is written from the rules and not from the code. model.ts
 * covers the rounds of one height. Here a correct validator signs one block per height, and a quorum of the height's
 * validator set makes a block final.
 *
 * The model omits the following, and misses no violation by doing so:
 * - Delivery. A validator may learn of a final block at any later time, or never.
 * - The state of faulty validators. They sign and approve everything, and vouch for every newcomer.
 * - The intentions of users. Every correct validator approves every change as soon as it has entered the set that would
 * change. It vouches only for the honest newcomer. Its operator asks for the amendment once.
 * - More blocks. Each height has one block, A, that may change the set, and one block, B, that does not. A third
 * block, C, is valid only under the amended parameters.
 */
import { bitsIn, quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { createVisited, NO_PARENT } from "./visited";

export interface SeatModel {
  readonly heights: number;
  readonly bug: SeatBug | null;
}

/** Violations of the rules, each of which the search must find. */
export const SEAT_BUGS = [
  "nobody needs to vouch",
  "the next height is decided by the old set too",
  "an amendment applies one height early",
  "an approval counts under a later set",
] as const;
export type SeatBug = (typeof SEAT_BUGS)[number];

export const HEIGHTS_MAX = 3;

/** Each key has one bit: the founders 0 to 3, then the newcomers. */
const FOUNDERS = 0b1111;
const HONEST_NEWCOMER = 0b01_0000;
const LYING_NEWCOMER = 0b10_0000;
const LIARS = 0b1000 | LYING_NEWCOMER;
/** The correct validators, in the order in which a state stores them. */
const CORRECT = [0b0001, 0b0010, 0b0100, HONEST_NEWCOMER] as const;
const NAMES = ["founder 0", "founder 1", "founder 2", "the honest newcomer"] as const;

interface Change {
  readonly says: string;
  readonly leaves: number;
  readonly enters: number;
  readonly amends?: true;
}

/** The changes that block A can make, indexed by their number in a state. 0 means that A is not proposed yet. */
const CHANGES: readonly Change[] = [
  { says: "", leaves: 0, enters: 0 },
  { says: "changes nothing", leaves: 0, enters: 0 },
  { says: "gives seat 0 to the honest newcomer", leaves: 0b0001, enters: HONEST_NEWCOMER },
  { says: "gives seat 0 to the lying newcomer", leaves: 0b0001, enters: LYING_NEWCOMER },
  { says: "gives seat 1 to the lying newcomer", leaves: 0b0010, enters: LYING_NEWCOMER },
  { says: "adds the honest newcomer", leaves: 0, enters: HONEST_NEWCOMER },
  { says: "adds the lying newcomer", leaves: 0, enters: LYING_NEWCOMER },
  { says: "removes seat 0", leaves: 0b0001, enters: 0 },
  { says: "amends the parameters", leaves: 0, enters: 0, amends: true },
];

/**
 * `heights`: for each height, the change that A makes (4 bits) above the votes of the correct validators (2 bits each,
 * for A, B and C). `at`: the height that each correct validator has reached.
 */
interface SeatState {
  readonly heights: readonly number[];
  readonly at: readonly number[];
}

const VOTE_BITS = 2 * CORRECT.length;
const HEIGHT_BASE = 2 ** (VOTE_BITS + 4);
const A = 1;
const B = 2;
const C = 3;

const changeIn = (height: number): Change => CHANGES[height >> VOTE_BITS] as Change;

/** The bit mask of the validators that have signed this block, including all faulty ones. */
function signers(height: number, block: number): number {
  let mask = LIARS;
  for (const [i, who] of CORRECT.entries()) if (((height >> (2 * i)) & 3) === block) mask |= who;
  return mask;
}

const certifies = (set: number, height: number, block: number): boolean =>
  bitsIn(signers(height, block) & set) >= quorumOf(bitsIn(set));

interface Decided {
  /** The validator set of each height whose predecessors are final, and the height at which that set began. */
  readonly sets: readonly number[];
  readonly from: readonly number[];
  /** The first height under the amended parameters; infinite if there is none. */
  readonly amendedFrom: number;
  readonly broken: string | null;
}

/** Follows the final blocks from the first height on. */
function follow({ bug }: SeatModel, { heights }: SeatState): Decided {
  const sets = [FOUNDERS];
  const from = [0];
  let amendedFrom = Number.POSITIVE_INFINITY;
  const decided = (broken: string | null): Decided => ({ sets, from, amendedFrom, broken });
  for (const [h, height] of heights.entries()) {
    const set = sets[h] as number;
    const n = bitsIn(set);
    if (bitsIn(set & LIARS) >= 2 * quorumOf(n) - n) return decided(`liars could fork height ${h + 1}`);
    const deciding =
      bug === "the next height is decided by the old set too" && h > 0 ? [set, sets[h - 1] as number] : [set];
    const [final, other] = [A, B, C].filter((block) => deciding.some((by) => certifies(by, height, block)));
    if (other !== undefined) return decided(`two blocks of height ${h + 1} are final`);
    if (final === undefined) break;
    if (final === C && h < amendedFrom) return decided(`the final block of height ${h + 1} breaks its parameters`);
    const { leaves, enters, amends } = final === A ? changeIn(height) : (CHANGES[1] as Change);
    if (amends && h >= amendedFrom) return decided(`an amendment takes effect again after height ${h + 1}`);
    if (amends) amendedFrom = h + 1;
    sets.push((set & ~leaves) | enters);
    from.push(leaves === 0 && enters === 0 && !amends ? (from[h] as number) : h + 1);
  }
  return decided(null);
}

/** P29, P31, P41: whether the change may take effect at the first open height, with all approvals that can exist. */
function isApproved({ bug }: SeatModel, { at }: SeatState, decided: Decided, change: Change): boolean {
  const { leaves, enters, amends } = change;
  const [set, from] = [decided.sets.at(-1) as number, decided.from.at(-1) as number];
  if (leaves === 0 && enters === 0 && !amends) return true;
  if ((leaves & ~set) !== 0 || (enters & set) !== 0) return false;
  const n = bitsIn(set);
  const q = quorumOf(n);
  // The operators' requests end with the amendment, so its approvals exist only for the sets before it.
  const isFulfilled = amends && from >= decided.amendedFrom;
  if (isFulfilled) return bug === "an approval counts under a later set";
  let approving = LIARS;
  for (const [i, who] of CORRECT.entries()) if ((at[i] as number) >= from) approving |= who;
  const vouching = bug === "nobody needs to vouch" || enters !== LYING_NEWCOMER ? approving : LIARS;
  return bitsIn(approving & set) >= q && bitsIn(vouching & set) >= 2 * q - n;
}

interface SeatStep {
  readonly says: string;
  readonly to: SeatState;
}

function stepsFrom(model: SeatModel, state: SeatState, decided: Decided): SeatStep[] {
  const { sets, amendedFrom } = decided;
  const { heights, at } = state;
  const steps: SeatStep[] = [];
  const withHeight = (h: number, height: number): SeatState => ({ heights: heights.with(h, height), at });
  const open = sets.length - 1;
  const latest = heights[open];
  if (latest !== undefined && latest >> VOTE_BITS === 0)
    for (const [number, change] of CHANGES.entries())
      if (number > 0 && isApproved(model, state, decided, change))
        steps.push({
          says: `A of height ${open + 1} ${change.says}`,
          to: withHeight(open, latest | (number << VOTE_BITS)),
        });
  for (const [i, who] of CORRECT.entries()) {
    const h = at[i] as number;
    const height = heights[h];
    if (height === undefined) continue;
    if (h < open)
      steps.push({ says: `${NAMES[i]} learns that height ${h + 1} is final`, to: { heights, at: at.with(i, h + 1) } });
    const isOld = model.bug === "the next height is decided by the old set too" && h > 0;
    const sitting = (sets[h] as number) | (isOld ? (sets[h - 1] as number) : 0);
    if ((sitting & who) === 0 || ((height >> (2 * i)) & 3) !== 0) continue;
    if (height >> VOTE_BITS !== 0)
      steps.push({ says: `${NAMES[i]} signs A of ${h + 1}`, to: withHeight(h, height | (A << (2 * i))) });
    steps.push({ says: `${NAMES[i]} signs B of ${h + 1}`, to: withHeight(h, height | (B << (2 * i))) });
    if (h >= amendedFrom || (model.bug === "an amendment applies one height early" && changeIn(height).amends))
      steps.push({ says: `${NAMES[i]} signs C of ${h + 1}`, to: withHeight(h, height | (C << (2 * i))) });
  }
  return steps;
}

const keyOf = ({ heights, at }: SeatState): number =>
  heights.reduce(
    (key, height) => key * HEIGHT_BASE + height,
    at.reduce((key, h) => 4 * key + h, 0),
  );

function stateOf(key: number, count: number): SeatState {
  const heights: number[] = [];
  let rest = key;
  for (let h = 0; h < count; h++) {
    heights.unshift(rest % HEIGHT_BASE);
    rest = Math.floor(rest / HEIGHT_BASE);
  }
  return { heights, at: CORRECT.map((_, i) => (rest >> (2 * (CORRECT.length - 1 - i))) & 3) };
}

export interface SeatExploration {
  readonly states: number;
  /** Null if no state has two final blocks at one height or a misapplied amendment, and liars never get enough seats to fork. */
  readonly broken: { readonly promise: string; readonly steps: readonly string[] } | null;
}

/** Visits every state once, breadth first, so that a violation is reported with a shortest path. */
export function exploreSeats(model: SeatModel): SeatExploration {
  const { heights } = model;
  const visited = createVisited();
  visited.add(keyOf({ heights: Array<number>(heights).fill(0), at: CORRECT.map(() => 0) }), NO_PARENT);
  for (let at = 0; at < visited.size(); at++) {
    const state = stateOf(visited.keyAt(at), heights);
    const decided = follow(model, state);
    if (decided.broken !== null) {
      const steps = told(model, visited.wayTo(at));
      return { states: visited.size(), broken: { promise: decided.broken, steps } };
    }
    for (const { to } of stepsFrom(model, state, decided)) visited.add(keyOf(to), at);
  }
  return { states: visited.size(), broken: null };
}

const told = (model: SeatModel, way: readonly number[]): string[] =>
  way.slice(1).map((key, i) => {
    const state = stateOf(way[i] as number, model.heights);
    const step = stepsFrom(model, state, follow(model, state)).find(({ to }) => keyOf(to) === key);
    return (step as SeatStep).says;
  });
