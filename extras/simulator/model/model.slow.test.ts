/** The model with two rounds, which takes seconds; `npm run sim -- model` searches three. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { brokenPromise, FIRST_STATE, MODEL_BUGS, type Model, stepsFrom, type TableState } from "./model";
import { explore, keyOf } from "./modelSearch";

const right = (rounds: number): Model => ({ rounds, bug: null });

test("the model checker finds no violation in any state of two consensus rounds", () => {
  const { states, depth, broken } = explore(right(2));
  expect(broken).toBeNull();
  expect(states).toBe(78_908);
  // All seats attest, resolve and go on, twice; then each may restart and lose rounds without a vote.
  expect(depth).toBe(18);
});

test("the model checker visits as many states as a brute-force search, if states that only permute the validators count once", () => {
  const naive = everyState(right(1));
  const { states, steps } = explore(right(1));
  const kinds = new Set(naive.map(keyOf));
  expect(states).toBe(kinds.size);
  expect(naive.length).toBeGreaterThan(6 * states);
  expect(steps).toBeGreaterThan(states);
});

test("model states that only permute the validators count as one state, and have equivalent next states", () => {
  const walks = fc.array(fc.nat(), { maxLength: 24 });
  const orders = fc.constantFrom<(state: TableState) => TableState>(
    ([a, b, c]) => [a, c, b],
    ([a, b, c]) => [b, a, c],
    ([a, b, c]) => [b, c, a],
    ([a, b, c]) => [c, a, b],
    ([a, b, c]) => [c, b, a],
  );
  fc.assert(
    fc.property(walks, orders, (choices, order) => {
      const state = walked(right(3), choices);
      const shuffled = order(state);
      expect(keyOf(shuffled)).toBe(keyOf(state));
      const kindsFrom = (from: TableState) => new Set(stepsFrom(right(3), from).map(({ to }) => keyOf(to)));
      expect(kindsFrom(shuffled)).toEqual(kindsFrom(state));
    }),
  );
});

test.each(MODEL_BUGS)(
  "a model check of two rounds finds the injected bug '%s', unless the bug takes three rounds to show",
  (bug) => {
    // A block carried over a round that is not nullified causes a violation only with a third round.
    const rounds = bug === "carried block without nullifications" ? null : 2;
    if (rounds === null) return expect(explore({ rounds: 2, bug }).broken).toBeNull();
    const model: Model = { rounds, bug };
    const broken = explore(model).broken;
    expect(broken).not.toBeNull();
    expect(told(model, broken?.steps ?? [])).toBe(broken?.promise);
  },
);

/** Every state, symmetric ones counted separately. */
function everyState(model: Model): TableState[] {
  const known = new Map<string, TableState>([[FIRST_STATE.join(), FIRST_STATE]]);
  for (const state of known.values())
    for (const { to } of stepsFrom(model, state)) if (!known.has(to.join())) known.set(to.join(), to);
  return [...known.values()];
}

function walked(model: Model, choices: readonly number[]): TableState {
  return choices.reduce((state: TableState, choice) => {
    const steps = stepsFrom(model, state);
    return steps.length === 0 ? state : (steps[choice % steps.length]?.to ?? state);
  }, FIRST_STATE);
}

/** Takes the reported steps one by one: the violation at the end, and none before. */
function told(model: Model, steps: readonly string[]): string | null {
  let state = FIRST_STATE;
  for (const told of steps) {
    expect(brokenPromise(model, state)).toBeNull();
    const step = stepsFrom(model, state).find(({ seat, says }) => `seat ${seat} ${says}` === told);
    expect(step, told).toBeDefined();
    state = step?.to ?? state;
  }
  return brokenPromise(model, state);
}
