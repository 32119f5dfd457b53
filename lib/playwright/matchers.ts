/** `toFinalize` and `toAgree`. Each waits for something to happen; with `.not`, it must not happen during the wait. */
import { setTimeout } from "node:timers/promises";
import { expect as base, type Expect, type ExpectMatcherState, type MatcherReturnType } from "@playwright/test";
import { checkArguments, isValidator } from "@/extras/devnet/arguments";
import type { Validator } from "@/lib/scenarios/driver/validator";
import type { TxStatus } from "@/lib/trace/trace";
import { MATCHER_CALLS } from "./arguments";
import { inTime, POLL_MS } from "./inTime";
import { namesOf, withoutSteps } from "./steps";
import { describeFailure, firstLineOf, waitingOf } from "./waiting";

export interface MatcherOptions {
  /** In milliseconds. Default: 20,000, or `expect.timeout` if that is longer; with `.not`, 3,000. */
  readonly timeout?: number;
}

/** Enough for several failed rounds in a row, and less than the default timeout of a test. */
const WAIT_MS = 20_000;
const NEGATED_MS = 3_000;
/** Bounds the search above a view's tip. */
const UNSEEN_BLOCKS_MAX = 16;
const ETHEREUM_HINT = "For the hash of an Ethereum transaction, poll eth_getTransactionReceipt.";

/** The validators of each one's table. What the others wait for explains what this one waits for. */
export const tables = new WeakMap<Validator, readonly Validator[]>();

/** What a look at the validators has found, as a sentence. */
interface Finding {
  /** Null if nothing could be checked, which fails the matcher with and without `.not`. */
  readonly pass: boolean | null;
  readonly words: string;
  /** Waiting cannot change it. */
  readonly isFinal?: boolean;
}

const MATCHERS = {
  /** Waits until the transaction is final at the validator, or at each of several. With `.not`, it must be final at none. */
  toFinalize(
    this: ExpectMatcherState,
    received: Validator | readonly Validator[],
    ...args: [id: string, options?: MatcherOptions]
  ) {
    checkArguments("toFinalize", MATCHER_CALLS.toFinalize, args);
    const [id, options] = args;
    const validators = validatorsIn(received);
    if (typeof id !== "string" || !/^[0-9a-f]{64}$/i.test(id))
      throw new TypeError(
        `toFinalize got ${JSON.stringify(id)}, want the id that submit() has returned. ${ETHEREUM_HINT}`,
      );
    const { isNot } = this;
    async function look(askEach: AskEach): Promise<Finding> {
      const states = await askEach((validator) => validator.transaction(id.toLowerCase()));
      const having = validators.filter((_, at) => states[at]?.type === "final");
      const lacking = validators.filter((validator) => !having.includes(validator));
      if (isNot ? having.length > 0 : lacking.length === 0)
        return { pass: true, words: `The transaction is final at ${namesOf(having)}.` };
      const unsure = validators.filter((_, at) => states[at] !== undefined && cannotTell(states[at]));
      if (unsure.length > 0)
        return { pass: null, words: `The transaction may be in a block that is missing at ${namesOf(unsure)}.` };
      // One validator's refusal does not show that the others leave the transaction out.
      const isFinal = !isNot && states.some(({ type }) => type === "refused");
      return { pass: false, isFinal, words: `The transaction is not final at ${namesOf(lacking)}.` };
    }
    return withoutSteps(() => settle(this, { name: "toFinalize", validators, id, look, ...options }));
  },

  /** Waits until all have the newest final block that one of them has now. A block's ID covers all blocks before it. */
  toAgree(this: ExpectMatcherState, received: readonly Validator[], ...args: [options?: MatcherOptions]) {
    checkArguments("toAgree", MATCHER_CALLS.toAgree, args);
    const [options] = args;
    const validators = validatorsIn(received);
    let height: number | undefined;
    async function look(askEach: AskEach): Promise<Finding> {
      if (new Set(validators).size === 1 && ((await askEach((validator) => validator.view()))[0]?.table?.n ?? 1) > 1)
        return { pass: null, isFinal: true, words: "Pass two or more of the table's validators to compare." };
      height ??= Math.max(1, ...(await askEach(newestHeightOf)));
      const ids = await askEach((validator) => validator.blockId(height ?? 1));
      const lacking = validators.filter((_, at) => ids[at] === null);
      if (lacking.length === validators.length) return { pass: null, words: "None has a final block to compare." };
      if (lacking.length > 0) return { pass: false, words: `Block ${height} is not final at ${namesOf(lacking)}.` };
      if (new Set(ids).size === 1) return { pass: true, words: `All have the same block ${height}.` };
      const each = validators.map(({ name }, at) => `${name} has ${ids[at]}`).join(", ");
      return { pass: false, isFinal: true, words: `They have different blocks at height ${height}: ${each}.` };
    }
    return withoutSteps(() => settle(this, { name: "toAgree", validators, look, ...options }));
  },
};

const extended = base.extend(MATCHERS);

/** Playwright names a matcher's step after the message of `expect`, so an assertion on validators gets one by default. */
export const expect: Expect<typeof MATCHERS> = new Proxy(extended, {
  apply: (_, __, [received, message]) =>
    message === undefined && areValidators([received].flat()) ? titled(received, false) : extended(received, message),
});

function titled(received: Validator | readonly Validator[], isNot: boolean): object {
  const assertion = (title?: string) => (isNot ? extended(received, title).not : extended(received, title));
  const start = `Expect ${namesOf(received)}${isNot ? " not" : ""} to`;
  return new Proxy(assertion(), {
    get(plain, name) {
      if (name === "toFinalize") return assertion(`${start} finalize the transaction`).toFinalize;
      if (name === "toAgree") return Reflect.get(assertion(`${start} agree`), name);
      return name === "not" ? titled(received, !isNot) : Reflect.get(plain, name);
    },
  });
}

/** @throws Error that names a validator that has failed, or has not responded in time */
type AskEach = <T>(ask: (validator: Validator) => Promise<T>) => Promise<T[]>;

interface Wait extends MatcherOptions {
  readonly name: string;
  readonly validators: readonly Validator[];
  readonly id?: string;
  look(askEach: AskEach): Promise<Finding>;
}

async function settle(state: ExpectMatcherState, wait: Wait): Promise<MatcherReturnType> {
  const { isNot, utils } = state;
  const { name, validators, id, look, timeout = isNot ? NEGATED_MS : Math.max(WAIT_MS, state.timeout) } = wait;
  if (!(isNot ? timeout > 0 : timeout >= 0))
    throw new TypeError(`${name} got the timeout ${timeout}, want a positive number of milliseconds.`);
  const startedMs = performance.now();
  // As in Playwright, 0 means no timeout.
  const leftMs = (): number => (timeout || Number.POSITIVE_INFINITY) - (performance.now() - startedMs);
  const askEach: AskEach = (ask) => {
    const asked = validators.map((validator) =>
      inTime(ask(validator), Math.min(2 ** 30, Math.max(leftMs(), NEGATED_MS))).catch((cause: unknown) => {
        throw new Error(`${validator.name} ${describeFailure(validator, cause)}`, { cause });
      }),
    );
    return Promise.all(asked);
  };
  let found: Finding;
  for (;;) {
    // With `.not`, only a look that starts after the timeout covers all of it.
    const mayEnd = !isNot || leftMs() <= 0;
    try {
      found = await look(askEach);
    } catch (error) {
      // A tab that is loading again has no validator for a moment.
      found = { pass: null, words: firstLineOf(error) };
    }
    if (found.pass || found.isFinal || (mayEnd && leftMs() <= 0)) break;
    await setTimeout(POLL_MS);
  }
  const pass = found.pass ?? isNot;
  if (pass !== isNot) return { name, pass, message: () => found.words };
  const waited = `Waited ${Math.round(performance.now() - startedMs)} ms. ${found.words}`;
  const all = [...new Set(validators.flatMap((validator) => tables.get(validator) ?? validator))];
  const hint = utils.matcherHint(name, namesOf(validators), id ?? "", { isNot });
  const message = [hint, waited, await waitingOf(all, id)].join("\n\n");
  return { name, pass, message: () => message };
}

/** True if the validator has pruned or skipped blocks that may have the transaction. */
const cannotTell = (state: TxStatus): boolean =>
  state.type === "refused" ? state.code === "expired" : state.type === "unknown" && "first" in state;

/**
 * A view is updated in batches, so it may lack the block that `toFinalize` has just seen. The search bisects, because a slow
 * validator can finalize a block for each response.
 */
async function newestHeightOf(validator: Validator): Promise<number> {
  const seen = (await validator.view()).tip.height;
  let [final, beyond] = [seen, seen + UNSEEN_BLOCKS_MAX + 1];
  for (let height = seen + 1; height > final; height = Math.floor((final + beyond) / 2)) {
    if ((await validator.blockId(height)) === null) beyond = height;
    else final = height;
  }
  return final;
}

const areValidators = (all: readonly unknown[]): all is readonly Validator[] =>
  all.length > 0 && all.every(isValidator);

function validatorsIn(received: unknown): readonly Validator[] {
  const all = [received].flat();
  if (areValidators(all)) return all;
  throw new TypeError("This matcher needs validators, from roundtable.open() or from a devnet.");
}
