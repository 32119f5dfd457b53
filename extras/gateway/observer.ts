/**
 * The observer of a table, as the rest of the gateway sees it. Its session (observerSession.ts) comes and goes: the
 * observer enters and leaves the room when it is told to (attendance.ts), and after a failure it opens a new session by
 * itself. Subscriptions outlive sessions.
 */

import type { HeadlessEvent } from "@/extras/headless/events";
import { doubled } from "@/lib/base/doubled";
import { err, ok, type Result } from "@/lib/base/result";
import { createSerialQueue, type SerialQueue } from "@/lib/base/serialQueue";
import { NodeError } from "@/lib/client/nodeError";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import type { SessionApi } from "@/lib/validator/session/api";
import type { NodeClient } from "@/lib/validator/session/node";
import type { ObserverSession, SessionHandlers } from "./observerSession";

export interface Observer extends Pick<SessionApi, "status" | "view" | "on"> {
  /** @throws NodeError where the validator refuses, or there is none */
  readonly ask: NodeClient["ask"];
  readonly link: ObserverSession["link"];
  /** Whether it is meant to be in the room; true also while it recovers from a fault. */
  isInRoom(): boolean;
  /** Whether its validator runs, so that `ask` can be answered. */
  isRunning(): boolean;
  /** False if its disk can't keep what is submitted over a restart. */
  isDurable(): boolean;
  isTurnedAway(): boolean;
  readonly isInWrongRoom: ObserverSession["isInWrongRoom"];
  readonly onRefusal: ObserverSession["onRefusal"];
  /** Why its last session failed, until a new one works; else null. */
  error(): string | null;
  /** Called whenever a session has started to follow the started table. */
  onGenesis(run: (signedGenesis: SignedGenesis) => void): void;
  close(): Promise<void>;
}

export interface KeptObserver extends Observer {
  /** Resolves when a session is open, or to the reason why none is. In that case the observer keeps trying. */
  enter(): Promise<Result<void, string>>;
  /** Closes the session and unlocks its folder. Accepted transactions stay in the folder. */
  leave(): Promise<void>;
  /** Whether a validator of the table is present; null if the observer cannot tell at present. */
  hasSeat(): boolean | null;
}

export interface ObserverDeps {
  readonly open: (handlers: SessionHandlers) => Promise<Result<ObserverSession, string>>;
  /** Gets the events of every session. */
  readonly emit: (event: HeadlessEvent) => void;
}

/** The pause before a new session doubles with each failure in a row. */
const REOPEN_MS = { first: 500, most: 15_000 };
/** After a session that lasted this long, the pause is the first one again. */
const STEADY_MS = 60_000;

/** Warnings of a session that waits for its store. The session goes on by itself. */
const STORE_WAITS: readonly string[] = ["store-busy", "disk-full"];

interface Subscription {
  readonly start: (session: ObserverSession) => () => void;
  stop: (() => void) | undefined;
}

interface State extends ObserverDeps {
  /** Sessions open and close one at a time, because they use one folder. */
  readonly inTurn: SerialQueue;
  readonly subscriptions: Set<Subscription>;
  readonly genesisHandlers: ((signedGenesis: SignedGenesis) => void)[];
  session: ObserverSession | null;
  isInRoom: boolean;
  isRunning: boolean;
  error: string | null;
  pauseMs: number;
  openedMs: number;
  retry: ReturnType<typeof setTimeout> | undefined;
}

export function keepObserver(deps: ObserverDeps): KeptObserver {
  const state: State = {
    ...deps,
    inTurn: createSerialQueue(),
    subscriptions: new Set(),
    genesisHandlers: [],
    session: null,
    isInRoom: false,
    isRunning: false,
    error: null,
    pauseMs: REOPEN_MS.first,
    openedMs: 0,
    retry: undefined,
  };
  return {
    status: () => sessionOf(state).status(),
    view: () => state.session?.view() ?? BEFORE_ALL,
    on: (type, handler) => subscribe(state, (session) => session.on(type, handler)),
    ask: async (question) => sessionOf(state).ask(question),
    link: {
      session: () => state.session?.link.session() ?? null,
      onFacts: (handler) => subscribe(state, ({ link }) => link.onFacts(handler)),
      onMessage: (handler) => subscribe(state, ({ link }) => link.onMessage(handler)),
      send: (peers, bytes) => state.session?.link.send(peers, bytes),
    },
    isInRoom: () => state.isInRoom,
    isRunning: () => state.isRunning,
    isDurable: () => state.session?.isDurable() ?? true,
    isTurnedAway: () => state.session?.isTurnedAway() ?? false,
    isInWrongRoom: () => state.session?.isInWrongRoom() ?? false,
    onRefusal: (run) => subscribe(state, (session) => session.onRefusal(run)),
    error: () => state.error,
    hasSeat: () => state.session?.hasSeat() ?? null,
    onGenesis: (run) => void state.genesisHandlers.push(run),
    enter() {
      state.isInRoom = true;
      return state.inTurn(() => openSession(state));
    },
    leave: () => leave(state),
    close: () => leave(state),
  };
}

function sessionOf({ session, error, isInRoom }: State): ObserverSession {
  if (session !== null) return session;
  if (error !== null) throw new NodeError("table-down", OBSERVER_DOWN);
  if (isInRoom) throw new NodeError("not-ready", "the table's observer is still starting; try again later");
  throw new NodeError("server-full", NO_OBSERVER);
}

function subscribe({ session, subscriptions }: State, start: Subscription["start"]): () => void {
  const subscription: Subscription = { start, stop: session === null ? undefined : start(session) };
  subscriptions.add(subscription);
  return () => {
    subscriptions.delete(subscription);
    subscription.stop?.();
  };
}

async function openSession(state: State): Promise<Result<void, string>> {
  if (!state.isInRoom || state.session !== null) return ok(undefined);
  state.openedMs = performance.now();
  const opened = await state
    .open({ onEvent: (event) => onEvent(state, event), onGenesis: (signedGenesis) => onGenesis(state, signedGenesis) })
    .catch((thrown: unknown) => err(String(thrown)));
  if (!opened.ok) {
    onFailure(state, "not-served", opened.error);
    return opened;
  }
  state.session = opened.value;
  for (const subscription of state.subscriptions) subscription.stop = subscription.start(opened.value);
  opened.value.start();
  return ok(undefined);
}

function onEvent(state: State, event: HeadlessEvent): void {
  // A halted session stays open, because it still has the evidence.
  if (event.event === "failed" && event.code !== "halted") return onFailure(state, event.code, event.detail);
  if (event.event === "warning" && !state.isRunning && STORE_WAITS.includes(event.code)) state.error = event.detail;
  // A lobby has no validator that could start.
  if (event.event === "joined") recover(state);
  state.emit(event);
}

function onGenesis(state: State, signedGenesis: SignedGenesis): void {
  state.isRunning = true;
  recover(state);
  for (const run of state.genesisHandlers) run(signedGenesis);
}

function recover(state: State): void {
  if (state.error !== null) state.emit({ event: "warning", code: "recovered", detail: "the observer has recovered" });
  state.error = null;
}

function onFailure(state: State, code: string, detail: string): void {
  if (!state.isInRoom) return;
  const isNew = state.error !== detail;
  [state.isRunning, state.error] = [false, detail];
  if (state.retry === undefined) {
    if (performance.now() - state.openedMs >= STEADY_MS) state.pauseMs = REOPEN_MS.first;
    void state.inTurn(() => closeSession(state));
    state.retry = setTimeout(() => {
      state.retry = undefined;
      void state.inTurn(() => openSession(state));
    }, state.pauseMs);
    state.pauseMs = doubled(state.pauseMs, REOPEN_MS.most);
  }
  if (isNew) state.emit({ event: "failed", code, detail });
}

function leave(state: State): Promise<void> {
  clearTimeout(state.retry);
  [state.isInRoom, state.isRunning, state.retry, state.error] = [false, false, undefined, null];
  return state.inTurn(() => closeSession(state));
}

async function closeSession(state: State): Promise<void> {
  const { session, emit } = state;
  [state.session, state.isRunning] = [null, false];
  await session?.close().catch((thrown: unknown) => emit({ event: "warning", code: "close", detail: String(thrown) }));
}

export const NO_OBSERVER = "this request needs an observer of the table, and all of the gateway's observers are in use";

/** For clients. The reason may name paths of the server, so it goes to the log alone. */
export const OBSERVER_DOWN =
  "the table's observer has failed and is being restarted; see the gateway's log for the reason";
