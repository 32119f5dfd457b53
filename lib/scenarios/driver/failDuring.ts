/**
 * Makes a round fail while a test's transaction waits. From one height on, every round fails at the chosen step, so the transaction
 * cannot become final. The action runs when that height begins. The faults end with the first round in which the views show its transaction.
 */
import { present } from "@/lib/base/assert";
import { messageOf } from "@/lib/base/messageOf";
import { currentRound } from "@/lib/trace/phase";
import { explain, plain } from "@/lib/trace/selectors/explain";
import type { View } from "@/lib/trace/view";
import { createRoundFaults, type Omitted, placeOf, type RoundFaults } from "./roundFaults";
import { type Round, roundsIn } from "./rounds";
import type { Running } from "./running";
import { sleep } from "./sleep";
import type { Validator } from "./validator";
import { routineChecks } from "./validator";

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
const POLL_MS = 50;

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
  const faults = createRoundFaults(table.running, first, what, from);
  let action: Action;
  let failed: FailedRound;
  try {
    await faults.add(2);
    const view = await untilHeld(table, faults, what, from);
    action = start(during);
    failed = await untilFailed(table, faults, action, view, timeoutMs);
  } finally {
    await faults.heal();
  }
  for (const endMs = performance.now() + timeoutMs; action.state === "running"; await sleep(POLL_MS))
    if (performance.now() > endMs)
      throw new Error(
        `Round ${failed.round} of block ${failed.height} has failed, but the action of failRound has not ended ${timeoutMs} ms later.`,
      );
  action.rethrow();
  return failed;
}

async function untilHeld(table: Table, faults: RoundFaults, what: Omitted, from: number): Promise<View> {
  const addedAt = Date.now();
  for (;;) {
    const view = await sleep(POLL_MS).then(table.look);
    if (view.height < from) continue;
    // The faults may have come too late for `from`. The committer's own view shows whether it has sent its commitment.
    if (what !== "commitment" || (await faults.areUsedIn(view))) return view;
    const isNewer = (currentRound(view)?.enteredAt ?? 0) > addedAt;
    if (isNewer && !view.faults.some(({ fault }) => fault.type === "withhold"))
      throw new Error("The faults of failRound have been healed, or have expired, before a round has failed.");
  }
}

async function untilFailed(
  table: Table,
  faults: RoundFaults,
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
  for (; ; view = await sleep(POLL_MS).then(table.look)) {
    action.rethrow();
    const isNewRound = placeOf(view) !== place;
    place = placeOf(view);
    const round = present(currentRound(view), "a round");
    await noteWaiting(view);
    if (waiting.size === 0 && performance.now() > endMs)
      throw new Error(describeNothing(action, timeoutMs) + (isRoutine ? GATEWAY_TEXT : ""));
    // An action that waits for its transaction to become final ends only after the failure.
    const isDue = action.state === "done" || Date.now() > round.enteredAt + round.deadlineMs / 2;
    if (waiting.size > 0 && isDue && (await faults.keepOnlyFor(view))) break;
    if (isNewRound) await faults.add(1);
    if (waiting.size > 0 && performance.now() > endMs + timeoutMs)
      throw new Error(`No round has reached that step. ${plain(explain(view, Date.now()), Date.now())}`);
  }
  const [{ height }, { round }] = [view, present(currentRound(view), "a round")];
  for (; placeOf(view) === place; view = await sleep(POLL_MS).then(table.look)) {
    action.rethrow();
    await noteWaiting(view);
  }
  const ended = roundsIn(view).find((it) => it.height === height && it.round === round);
  return { ...present(ended, "the round that has ended"), waiting: await notFinalBelow(table, height, [...waiting]) };
}

/** A validator without the faults, such as one that has just resumed, can finalize a transaction before the height that fails. */
async function notFinalBelow({ observer }: Table, height: number, ids: readonly string[]): Promise<readonly string[]> {
  const states = await Promise.all(ids.map((id) => observer.transaction(id)));
  const left = ids.filter((_, at) => !(states[at]?.type === "final" && states[at].height < height));
  if (left.length > 0) return left;
  throw new Error(`The action's transaction has become final before block ${height}, in which a round has failed.`);
}

const GATEWAY_TEXT = " If the devnet censors, lags or has an outage, its gateway may hold the transaction back.";

const describeNothing = ({ state }: Action, timeoutMs: number): string =>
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
      (error: unknown) => {
        [state, cause] = ["thrown", error];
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
