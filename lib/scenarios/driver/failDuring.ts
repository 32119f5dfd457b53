/**
 * Makes a round fail while a test's transaction waits. From one height on, every round fails at the chosen step, so the transaction
 * cannot become final. The action runs when that height begins. The faults end with the first round in which the views show its transaction.
 */
import { present } from "@/lib/base/assert";
import { messageOf } from "@/lib/base/messageOf";
import type { ActiveFault, Withheld } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import { explain, plain } from "@/lib/trace/selectors/explain";
import type { View } from "@/lib/trace/view";
import { type Round, roundsIn } from "./rounds";
import type { Running } from "./running";
import { sleep } from "./sleep";
import type { Validator } from "./validator";
import { injectAll, routineChecks } from "./validator";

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

export type Omitted = Extract<Withheld, "commitment" | "proposal" | "attestation">;

interface RoundFaults {
  /** Adds faults for this many rounds, and replaces the lasting fault with a newer one. */
  add(rounds: number): Promise<void>;
  /** True if the view's round has reached the step, and its validators withhold their messages. */
  areUsedIn(view: View): Promise<boolean>;
  /** Heals the faults that the view's round does not use. Heals nothing, and resolves to false, unless `areUsedIn` holds. */
  keepOnlyFor(view: View): Promise<boolean>;
  heal(): Promise<void>;
}

type Injected = readonly [Validator, ActiveFault];

/**
 * The faults that make every round fail at one step, until a test lets the present round be the last.
 *
 * A test cannot heal a lasting fault exactly between two rounds. Each validator therefore gets faults of one round, and uses its oldest
 * fault first, so that healing the others cannot save the present round. A lasting fault comes last, because on a busy machine several
 * rounds can pass before the test adds another fault.
 */
const placeOf = (view: View): string => `${view.height}/${currentRound(view)?.round}`;

/** @param from the first height at which the validators withhold their messages */
function createRoundFaults(running: Running, { table }: View, what: Omitted, from: number): RoundFaults {
  const { n, q } = present(table, "the table");
  // Any validator may be the next leader, but n − q + 1 suffice to withhold a quorum.
  const holders = [...running].slice(0, what === "attestation" ? n - q + 1 : n);
  let active: readonly Injected[] = [];
  let lasting: readonly Injected[] = [];

  async function inject(rounds: 1 | null): Promise<readonly Injected[]> {
    const added = await injectAll(
      holders.map(([, validator]) => [validator, { type: "withhold", what, rounds, from }]),
    );
    active = [...active, ...added];
    return added;
  }

  /** A fault that a validator could not heal stays in `active`, so that a later call tries again. */
  async function heal(ended: readonly Injected[]): Promise<void> {
    const results = await Promise.allSettled(ended.map(([validator, fault]) => validator.heal(fault)));
    active = active.filter((it) => results[ended.indexOf(it)]?.status !== "fulfilled");
  }

  /** Empty if the round has not reached the step, if its leader does not run, or if a validator has not withheld its message. */
  async function usedIn(view: View): Promise<readonly Injected[]> {
    const culprits = holders.filter(([seat]) => isAwaited(view, seat, what));
    const used = await Promise.all(
      culprits.map(async ([seat, validator]) => {
        const own = await validator.view();
        if (placeOf(own) !== placeOf(view) || !isAwaited(own, seat, what)) return undefined;
        const isListed = (fault: ActiveFault) => own.faults.some((it) => it.id === fault.id && it.seat === fault.seat);
        return active.find(([holder, fault]) => holder === validator && isListed(fault));
      }),
    );
    const isEnough = what !== "attestation" || culprits.length === holders.length;
    return isEnough && used.every((it) => it !== undefined) ? used : [];
  }

  return {
    async add(rounds) {
      for (let count = 0; count < rounds; count++) await inject(1);
      const older = lasting;
      lasting = await inject(null);
      await heal(older);
    },
    areUsedIn: async (view) => (await usedIn(view)).length > 0,
    async keepOnlyFor(view) {
      const used = await usedIn(view);
      if (used.length > 0) await heal(active.filter((it) => !used.includes(it)));
      return used.length > 0;
    },
    heal: () => heal(active),
  };
}

/** True if it is this seat's turn to send the message in the view's round, and the view lacks that message. */
function isAwaited(view: View, seat: number, what: Omitted): boolean {
  const round = currentRound(view);
  if (!round) return false;
  const { committer, drawn, proposal, attested } = round;
  if (what === "commitment") return committer === seat && drawn === null;
  if (what === "proposal") return drawn?.proposer === seat && proposal === null;
  return proposal !== null && !attested.some((vote) => vote.seat === seat);
}
