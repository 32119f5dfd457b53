/**
 * Runs the lab's scenarios step by step: reads the state of the table, performs the actions of the current step, and
 * waits for the user where that is wanted. The stage is the live table or a sandbox. All injected faults are healed at
 * the end, however a scenario ends.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { messageOf } from "@/lib/base/messageOf";
import { abort, advance, beginPlay, type Play, type Sight, withResult } from "@/lib/scenarios/play";
import { type Act, type Scenario, type Sent, unmet } from "@/lib/scenarios/scenario";
import type { Reading } from "@/lib/scenarios/swaps";

export interface Stage {
  /** True if some of the cast may run in other tabs, which can be frozen or stopped in a debugger. */
  readonly hasTabs?: boolean;
  /** The scenarios that can be started by their ID. A live table has none, so that joining does not wait for their code. */
  readonly scenarios?: readonly Scenario[];
  /** Null if there is no table. */
  sight(): Sight | null;
  /**
   * Resolves when the act is done, with the transaction that it submitted or the swaps that it read. The acts of one step
   * start together, because both sides of a partition must be cut at once.
   */
  perform(act: Act): Promise<Sent | Reading | null>;
  /** Ends idle mode, so that there are rounds to see (P14). */
  exitIdle(): void;
  /** Why this stage cannot show a scenario although it has the validators for it, as a sentence; null if it can. */
  unfit?(scenario: Scenario): string | null;
}

/** The clock of a stage that can be rewound. */
interface Rewindable {
  events(): number;
  onRewind(handler: (events: number) => void): () => void;
}

/** A scenario that was refused. */
export interface Refused {
  readonly id: string;
  readonly why: string;
}

export interface LabState {
  readonly play: Play | null;
  /** True if the Live view has started the play and shows it. The Lab view then stays on its list. */
  readonly isInLive: boolean;
  /** True: steps advance automatically. False: each step waits for the user. */
  readonly isAuto: boolean;
  /** The next step waits for the user. */
  readonly isWaiting: boolean;
  /** The last requested scenario that cannot run here. */
  readonly refused: Refused | null;
}

interface RunOptions extends Pick<LabState, "isInLive"> {
  /** Seats that have just been told to resume. They count as running, although their views do not show it yet. */
  readonly resumed?: readonly number[];
}

export interface Lab {
  readonly store: StoreApi<LabState>;
  /** The scenarios that `run` knows by their ID. */
  readonly scenarios: readonly Scenario[];
  /** Why this scenario cannot run here, as a sentence; null if it can. */
  unmet(scenario: Scenario): string | null;
  /**
   * @param given a scenario, or the ID of one of the stage's
   * @returns why it cannot run, as a sentence; null if it has started
   */
  run(given: string | Scenario, options?: RunOptions): string | null;
  /** Continues after the user has read the text. */
  next(): void;
  setAuto(isAuto: boolean): void;
  /** Returns to the list of scenarios. */
  clear(): void;
  /**
   * After each rewind, the play continues from its state at that moment, or is closed if it began later.
   * @returns the function that unsubscribes
   */
  follow(clock: Rewindable): () => void;
}

/** Interval at which the table's state is polled. */
const POLL_MS = 100;
/** A scenario plays without the tabs that have sent no view after this many looks. */
const POLLS_FOR_TABS = 20;
/** P14: idle mode begins after about a minute. */
const EXIT_IDLE_MS = 20_000;

const NOTHING = { play: null, isInLive: false, isWaiting: false, refused: null } as const;

type After = (delayMs: number, run: () => void) => () => void;

export function createLab(stage: Stage, after: After): Lab {
  const store = createStore<LabState>(() => ({ ...NOTHING, isAuto: true }));
  const { start, stop, follow } = createRunner(stage, store, after);
  return {
    store,
    scenarios: stage.scenarios ?? [],
    unmet: (scenario) => unmetOn(stage, scenario),
    run(given, { isInLive, resumed } = { isInLive: false }) {
      const begun = beginOn(stage, given, resumed);
      if (typeof begun === "string") {
        store.setState({ refused: { id: typeof given === "string" ? given : given.id, why: begun } });
        return begun;
      }
      stop("another scenario was started");
      store.setState({ ...NOTHING, isInLive, play: begun });
      start();
      return null;
    },
    next() {
      const { play } = store.getState();
      const sight = stage.sight();
      if (play !== null && sight !== null) store.setState({ play: goOn(stage, play, sight), isWaiting: false });
    },
    setAuto(isAuto) {
      store.setState({ isAuto });
      if (isAuto) this.next();
    },
    clear() {
      stop("it was closed");
      store.setState(NOTHING);
    },
    follow,
  };
}

/** Advances the store's play, one look at a time. */
function createRunner(stage: Stage, store: StoreApi<LabState>, after: After) {
  let cancel: () => void = () => undefined;
  /** Numbers the runs, so that a slow act cannot affect the next run. */
  let number = 0;
  const keepAwake = createWaker(stage);
  let clock: Rewindable | null = null;
  const past = createPastPlays(() => clock?.events() ?? 0);

  const isOver = (of: number): boolean => of !== number || store.getState().play?.state !== "running";

  async function look(of: number, looks = 0): Promise<void> {
    const { play, isAuto, isWaiting } = store.getState();
    const sight = looks < POLLS_FOR_TABS ? stage.sight() : withoutStoppedTabs(stage);
    if (isOver(of) || play === null) return;
    if (sight === null) return stop(TABLE_GONE);
    if (looks === POLLS_FOR_TABS && lacksCast(play, sight)) return stop("another tab of this browser does not respond");
    if (!isWaiting && isWhole(sight)) {
      keepAwake(play, sight);
      const { play: next, acts } = advance(play, sight);
      store.setState({ play: next, isWaiting: !isAuto && isToRead(next, play) });
      await Promise.all(acts.map((act) => carryOut(act, of)));
      if (next.state !== "running") await healAll(stage);
    }
    if (of === number) past.note(store.getState());
    if (!isOver(of)) cancel = after(POLL_MS, () => void look(of, looks + 1));
  }

  async function carryOut(act: Act, of: number): Promise<void> {
    try {
      const result = await stage.perform(act);
      const { play } = store.getState();
      if (!isOver(of) && play !== null && result !== null) store.setState({ play: withResult(play, result) });
    } catch (error) {
      if (!isOver(of)) stop(messageOf(error));
    }
  }

  function stop(why: string): void {
    const { play } = store.getState();
    if (play?.state !== "running") return;
    store.setState({ play: abort(play, why), isWaiting: false });
    cancel();
    past.note(store.getState());
    void healAll(stage);
  }

  function start(): void {
    past.forget();
    past.note(store.getState());
    void look(++number);
  }

  function goBack(position: number): void {
    const { play, isAuto } = store.getState();
    if (play === null) return;
    const then = past.goBack(position);
    const of = ++number;
    cancel();
    store.setState(then === undefined ? NOTHING : { play: then.play, isWaiting: then.isWaiting && !isAuto });
    if (!isOver(of)) cancel = after(POLL_MS, () => void look(of));
  }

  function follow(given: Rewindable): () => void {
    clock = given;
    return given.onRewind(goBack);
  }

  return { start, stop, follow };
}

/** Healing fails if a seat has left meanwhile. That is harmless, because its faults went with it. */
const healAll = (stage: Stage): Promise<unknown> => stage.perform({ type: "heal" }).catch(() => undefined);

/**
 * Restarts the step's clock, because reading time does not count, and ends idle mode, which may have begun meanwhile.
 */
function goOn(stage: Stage, play: Play, { nowMs }: Sight): Play {
  stage.exitIdle();
  return { ...play, sinceMs: nowMs };
}

/** Whether a step has just ended. After a failed round the user reads its steps instead, and the table must recover. */
const isToRead = (play: Play, before: Play): boolean =>
  play.at > before.at && play.state === "running" && play.failed === null;

function createWaker(stage: Stage): (play: Play, sight: Sight) => void {
  let exitedIdleMs = 0;
  return ({ first }, { nowMs }) => {
    // A sandbox may have been rewound.
    if (Math.abs(nowMs - Math.max(exitedIdleMs, first.at)) < EXIT_IDLE_MS) return;
    exitedIdleMs = nowMs;
    stage.exitIdle();
  };
}

function withoutStoppedTabs(stage: Stage): Sight | null {
  const sight = stage.sight();
  if (sight === null || !stage.hasTabs) return sight;
  const responds = (seat: number): boolean => sight.views.has(seat);
  return { ...sight, cast: sight.cast.filter(responds), liars: sight.liars.filter(responds) };
}

const lacksCast = ({ scenario, said }: Play, { view, cast, liars, pool }: Sight): boolean =>
  said.length === 0 && unmet(scenario, view, cast, liars, pool) !== null;

/** In a large sandbox the views of all seats are sent only during a run, so at first some are missing. */
const isWhole = ({ cast, views }: Sight): boolean => cast.every((seat) => views.has(seat));

/** Starts a scenario, or says why it cannot run. */
function beginOn(stage: Stage, given: string | Scenario, resumed?: readonly number[]): Play | string {
  const scenario = typeof given === "string" ? stage.scenarios?.find(({ id }) => id === given) : given;
  if (scenario === undefined) return `There is no scenario called ${String(given).slice(0, NAME_MAX)}.`;
  const sight = stage.sight();
  if (sight === null) return NO_TABLE;
  return unmetOn(stage, scenario, resumed) ?? goOn(stage, beginPlay(scenario, sight), sight);
}

const NO_TABLE = "There is no table to run it on: it has not started yet, or this tab has left it.";
/** Rejoining creates a new session, which does not have the injected faults. */
const TABLE_GONE = "this tab left the table";
/** Longer than any scenario's id. */
const NAME_MAX = 40;

function unmetOn(stage: Stage, scenario: Scenario, resumed: readonly number[] = []): string | null {
  if (scenario.needs.sandbox && !stage.scenarios?.includes(scenario)) return "It runs only in the sandbox.";
  const sight = stage.sight();
  if (sight === null) return NO_TABLE;
  const missing = unmet(scenario, sight.view, [...new Set([...sight.cast, ...resumed])], sight.liars, sight.pool);
  return missing ?? scenario.obstacle?.(sight) ?? stage.unfit?.(scenario) ?? null;
}

// The states that a play has passed through, so that a sandbox that is rewound shows the play as it was then.

interface Progress {
  readonly play: Play | null;
  readonly isWaiting: boolean;
}

interface PastPlays {
  /** Records the state at the stage's present position. Call it when the state's acts are done. */
  note(progress: Progress): void;
  /** Forgets what came after this position, and returns the state there; undefined if the play had not started. */
  goBack(position: number): Progress | undefined;
  forget(): void;
}

/** The list grows only with a play's steps and acts. */
function createPastPlays(positionNow: () => number): PastPlays {
  let past: (Progress & { readonly position: number })[] = [];
  return {
    note({ play, isWaiting }) {
      const last = past.at(-1);
      if (last?.isWaiting === isWaiting && STEPPING.every((key) => last.play?.[key] === play?.[key])) return;
      // The stage may have gone back already, before `goBack` is called.
      past.push({ play, isWaiting, position: Math.max(positionNow(), last?.position ?? 0) });
    },
    goBack(position) {
      past = past.filter((it) => it.position <= position);
      return past.at(-1);
    },
    forget() {
      past = [];
    },
  };
}

/** The next look computes the other fields again. */
const STEPPING = ["state", "at", "told"] as const;
