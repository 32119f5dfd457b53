/**
 * Makes a round fail while a test's transaction waits. From one height on, every round fails at the chosen step, so the transaction
 * cannot become final. The action runs when that height begins. The first round in which its transaction waits is the last to fail.
 */
import { present } from "@/lib/base/assert";
import { messageOf } from "@/lib/base/messageOf";
import { explain, plain } from "@/lib/page/selectors/explain";
import type { ActiveFault, Withheld } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import type { RoundView, View } from "@/lib/trace/view";
import { routineChecks } from "./control";
import { type Round, roundsIn } from "./rounds";
import type { Running } from "./running";
import { sleep } from "./sleep";
import { injectAll, type Validator } from "./validator";

export interface FailRoundOptions {
  /** Submits a transaction, for example by a click. It may also wait until that transaction is final. */
  readonly during: () => unknown;
  /** How long `during` may take to submit, and afterwards to end, in milliseconds. Default: 20,000. Maximum: 120,000. */
  readonly timeout?: number | undefined;
}

export interface FailedRound extends Round {
  /** The IDs of the transactions that arrived after `during` had started, and that waited while this round failed. */
  readonly waiting: readonly string[];
}

export const TIMEOUT_MS = { default: 20_000, max: 120_000 };
const LOOK_MS = 50;

export type Omitted = Extract<Withheld, "commitment" | "proposal" | "attestation">;

interface Table {
  readonly running: Running;
  /** The validator whose view `look` reads. */
  readonly observer: Validator;
  /** Reads the table, and throws if it stands still. */
  look(): Promise<View>;
}

/** @throws Error with the cause. The faults have ended by then. */
export async function failDuring(
  table: Table,
  what: Omitted,
  during: () => unknown,
  timeoutMs: number,
): Promise<FailedRound> {
  const first = await table.look();
  // P5: the commitment for the next height may have been sent already.
  const from = first.height + (what === "commitment" ? 2 : 1);
  const faults = createFaults(table.running, first, what, from);
  let action: Action;
  let failed: FailedRound;
  try {
    await faults.add();
    await faults.add();
    let view: View;
    // A fault that came too late for `from` leaves a commitment in the round.
    do view = await sleep(LOOK_MS).then(table.look);
    while (view.height < from || (what === "commitment" && currentRound(view)?.drawn));
    action = start(during);
    failed = await untilFailed(table, faults, action, view, timeoutMs);
  } finally {
    await faults.heal();
  }
  for (const endMs = performance.now() + timeoutMs; action.state === "running"; await sleep(LOOK_MS))
    if (performance.now() > endMs)
      throw new Error(
        `Round ${failed.round} of block ${failed.height} has failed, but the action of failRound has not ended ${timeoutMs} ms later.`,
      );
  action.rethrow();
  return failed;
}

async function untilFailed(
  table: Table,
  faults: Faults,
  action: Action,
  first: View,
  timeoutMs: number,
): Promise<FailedRound> {
  const endMs = performance.now() + timeoutMs;
  const [seen, waiting] = [new Set<string>(), new Set<string>()];
  const isRoutine = routineChecks.get(table.observer);
  // By their times, because a view may be a little old. The validators run on this machine.
  async function noteWaiting({ pool }: View): Promise<void> {
    for (const { id, at } of pool.shown) {
      if (at < action.startedAt || seen.has(id)) continue;
      seen.add(id);
      if (!(await isRoutine?.(id))) waiting.add(id);
    }
  }
  let [view, place] = [first, placeOf(first)];
  for (; ; view = await sleep(LOOK_MS).then(table.look)) {
    action.rethrow();
    if (placeOf(view) !== place) await faults.add();
    place = placeOf(view);
    const round = present(currentRound(view), "a round");
    await noteWaiting(view);
    if (waiting.size === 0 && performance.now() > endMs)
      throw new Error(nothingWords(action, timeoutMs) + (isRoutine ? GATEWAY_WORDS : ""));
    // An action that waits for its transaction to become final ends only after the failure.
    const isDue = action.state === "done" || Date.now() > round.enteredAt + round.deadlineMs / 2;
    if (waiting.size > 0 && isDue && (await faults.keepOnlyFor(view, round))) break;
    if (waiting.size > 0 && performance.now() > endMs + timeoutMs)
      throw new Error(`No round has reached that step. ${plain(explain(view, Date.now()), Date.now())}`);
  }
  const [{ height }, { round }] = [view, present(currentRound(view), "a round")];
  for (; placeOf(view) === place; view = await sleep(LOOK_MS).then(table.look)) {
    action.rethrow();
    await noteWaiting(view);
  }
  const ended = roundsIn(view).find((it) => it.height === height && it.round === round);
  return { ...present(ended, "the round that has ended"), waiting: [...waiting] };
}

const placeOf = (view: View): string => `${view.height}/${currentRound(view)?.round}`;

const GATEWAY_WORDS = " If the devnet censors, lags or has an outage, its gateway may hold the transaction back.";

const nothingWords = ({ state }: Action, timeoutMs: number): string =>
  state === "done"
    ? `The action of failRound has ended, but no new transaction has reached the validators within ${timeoutMs} ms.`
    : `The action of failRound has neither submitted a transaction nor ended within ${timeoutMs} ms.`;

interface Action {
  /** Milliseconds since the Unix epoch. */
  readonly startedAt: number;
  readonly state: "running" | "done" | "thrown";
  /** Does nothing unless the action has thrown. */
  rethrow(): void;
}

function start(during: () => unknown): Action {
  let state: Action["state"] = "running";
  let cause: unknown;
  Promise.resolve()
    .then(() => during())
    .then(
      () => {
        state = "done";
      },
      (fault: unknown) => {
        [state, cause] = ["thrown", fault];
      },
    );
  return {
    startedAt: Date.now(),
    get state() {
      return state;
    },
    rethrow() {
      if (state === "thrown") throw new Error(`The action of failRound has thrown: ${messageOf(cause)}`, { cause });
    },
  };
}

type Faults = ReturnType<typeof createFaults>;

/**
 * Each fault lasts one round, and a validator uses its oldest fault first. A spare fault is therefore ready when the next round
 * begins, and healing the spares cannot save the present round. One lasting fault could not be healed between two rounds.
 */
function createFaults(running: Running, { table }: View, what: Omitted, from: number) {
  const { n, q } = present(table, "the table");
  // Any validator may be the next leader, but n − q + 1 suffice to withhold a quorum.
  const holders = [...running].slice(0, what === "attestation" ? n - q + 1 : n);
  let active: readonly { readonly validator: Validator; readonly fault: ActiveFault }[] = [];

  async function heal(kept: readonly (typeof active)[number][] = []): Promise<void> {
    const ended = active.filter((it) => !kept.includes(it));
    active = kept;
    await Promise.allSettled(ended.map(({ validator, fault }) => validator.heal(fault)));
  }

  /** The seats that make this round fail at the step; empty if it has not got there, or if its leader does not run. */
  function culpritsOf({ committer, drawn, proposal }: RoundView): typeof holders {
    if (what === "attestation") return proposal === null ? [] : holders;
    const leader = what === "commitment" ? (drawn === null ? committer : null) : proposal === null && drawn?.proposer;
    return holders.filter(([seat]) => seat === leader);
  }

  return {
    heal: () => heal(),
    async add(): Promise<void> {
      const fault = { type: "withhold", what, rounds: 1, from } as const;
      const added = await injectAll(holders.map(([, validator]) => [validator, fault]));
      active = [...active, ...added.map(([validator, fault]) => ({ validator, fault }))];
    },
    /** Heals the faults that this round does not use. Resolves to false if they are not known yet. */
    async keepOnlyFor(view: View, round: RoundView): Promise<boolean> {
      const used = await Promise.all(
        culpritsOf(round).map(async ([, validator]) => {
          const own = await validator.view();
          const isListed = ({ id, seat }: ActiveFault) => own.faults.some((it) => it.id === id && it.seat === seat);
          const oldest = active.find((it) => it.validator === validator && isListed(it.fault));
          return placeOf(own) === placeOf(view) ? oldest : undefined;
        }),
      );
      if (used.length === 0 || used.includes(undefined)) return false;
      await heal(used.filter((it) => it !== undefined));
      return true;
    },
  };
}
