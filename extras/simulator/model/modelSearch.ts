/**
 * Visits every state of the model (model.ts) once, breadth first. States that differ only in the order of the correct
 * seats, or by exchanging A and B, count as one state, because all rules are symmetric in both. The test compares this
 * search with one that ignores symmetry. A violation is reported with a shortest sequence of steps.
 */
import {
  brokenPromise,
  FIRST_STATE,
  type Model,
  mirrored,
  type SeatWord,
  type Step,
  stepsFrom,
  type TableState,
  WORD_BITS,
} from "./model";
import { createVisited, NO_PARENT } from "./visited";

export interface Exploration {
  /** States up to symmetry. */
  readonly states: number;
  /** Steps tried, including those to known states. */
  readonly steps: number;
  /** Steps from the first state to the farthest one. */
  readonly depth: number;
  /** Null if every property holds in every state. */
  readonly broken: { readonly promise: string; readonly steps: readonly string[] } | null;
}

/** Three words of {@link WORD_BITS} bits fit into a safe integer. */
const BASE = 2 ** WORD_BITS;

export function explore(model: Model): Exploration {
  const visited = createVisited();
  visited.add(keyOf(FIRST_STATE), NO_PARENT);
  let steps = 0;
  let depth = 0;
  let depthEnd = 1;
  for (let at = 0; at < visited.size(); at++) {
    if (at === depthEnd) {
      depth++;
      depthEnd = visited.size();
    }
    const state = stateOf(visited.keyAt(at));
    const promise = brokenPromise(model, state);
    if (promise !== null) {
      const broken = { promise, steps: told(model, visited.wayTo(at)) };
      return { states: visited.size(), steps, depth, broken };
    }
    for (const { to } of stepsFrom(model, state)) {
      steps++;
      visited.add(keyOf(to), at);
    }
  }
  return { states: visited.size(), steps, depth, broken: null };
}

/** The same key for all symmetric states: with the seats sorted, the lesser of the state and its mirror image. */
export function keyOf([a, b, c]: TableState): number {
  return Math.min(sortedKey(a, b, c), sortedKey(mirrored(a), mirrored(b), mirrored(c)));
}

function sortedKey(a: SeatWord, b: SeatWord, c: SeatWord): number {
  const least = Math.min(a, b, c);
  const most = Math.max(a, b, c);
  return (least * BASE + (a + b + c - least - most)) * BASE + most;
}

/** The representative of all states with this key. */
const stateOf = (key: number): TableState => {
  const rest = Math.floor(key / BASE);
  return [Math.floor(rest / BASE), rest % BASE, key % BASE];
};

/** Describes the steps of a path, with consistent names for seats and blocks. */
function told(model: Model, keys: readonly number[]): string[] {
  let state = FIRST_STATE;
  return keys.slice(1).map((key) => {
    const step = stepsFrom(model, state).find(({ to }) => keyOf(to) === key) as Step;
    state = step.to;
    return `seat ${step.seat} ${step.says}`;
  });
}
