/**
 * One tab at one table: opens the seat and its links (activeSession.ts), joins the room, and passes reports to the
 * store. Blocks and votes are handled in the worker alone.
 */

import type { StoreApi } from "zustand/vanilla";
import { toHex } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import type { Result } from "@/lib/base/result";
import { NodeError } from "@/lib/client/nodeError";
import { rememberedSeat, rememberSeat } from "@/lib/client/seatMemory";
import type { SignatureHex } from "@/lib/network/signaling/fields";
import { sayMistake } from "@/lib/network/signaling/isolate";
import type { Offer } from "@/lib/network/signaling/offer";
import type { Problem, ProblemCode } from "@/lib/network/signaling/problem";
import type { SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { afterLeaving } from "@/lib/trace/phase";
import type { UserError } from "@/lib/trace/texts/userError";
import { userErrorOf, userErrorOfProblem } from "@/lib/trace/texts/userError";
import type { TraceEvent } from "@/lib/trace/trace";
import type { EnvelopeReader } from "@/lib/validator/port/envelopes";
import type { TableLink } from "@/lib/validator/port/execution";
import type { StoreRequest } from "@/lib/validator/port/port";
import { type ActiveSession, openActiveSession, type SessionOptions } from "./activeSession";
import type { NodeClient, Report } from "./node";
import type { TabPlatform } from "./platform";
import { onMesh, onSignaling, showStartRefusal } from "./roomEvents";
import { createSeatCommands, type SeatCommands } from "./seatCommands";
import type { TabState } from "./state";
import { initialState, STEPS, type Step } from "./state";
import { showStorageWarning, storageWarningIn } from "./storageWarning";
import { createTabStore, type TabStore } from "./store";
import { createTableLink, type TableLinkEnd } from "./tableLink";
import { createWatchers, type Watchers } from "./watchers";

export interface Session {
  readonly store: TabStore;
  /** @throws NodeError `not-started` until the tab has joined, `left` after it has left */
  node(): NodeClient;
  /** Replaces the real cryptography of sealed transactions. Only a sandbox has it, because its keys are symbolic. */
  readonly envelopes?: EnvelopeReader;
  /** See `tableLinkOf`. */
  readonly tableLink?: TableLink;
  /** The trace in batches, as the store applies it. */
  onEvents(handler: (events: readonly TraceEvent[]) => void): () => void;
  /** Events of one type without delay, for scripts. */
  onEvent(type: TraceEvent["type"], handler: (event: TraceEvent) => void): () => void;
  start(): Promise<void>;
  pause(): void;
  resume(): void;
  /** Leaves idle mode for about a minute (P14). */
  exitIdle(): void;
  /**
   * Starts the table with the seats taken so far.
   * @param starter the secret of whoever created the room, if this tab has it
   * @returns the server's refusal, if there is one
   */
  begin(starter: string | null): Promise<Problem | undefined>;
  /** Admits a joiner to a table by invitation. Resolves to undefined before the tab has joined. Absent without a server. */
  readonly admit?: (starter: string, seatKey: PublicKey) => Promise<Result<void, Problem> | undefined>;
  /** Signs the offer of the table with that room code. As `admit`. */
  readonly signOffer?: (next: string) => Promise<Offer | undefined>;
  readonly seats: SeatCommands;
  /** Changes the name; a signed genesis keeps the old one. @param name a valid one */
  rename(name: string): Promise<void>;
  /** Closes links, stream and timers; the seat stays. */
  leave(): void;
  /** Joins again after `leave`, from the store (P17). */
  rejoin(): Promise<void>;
}

export type SessionWith<Fields> = Omit<Session, "store"> & { readonly store: StoreApi<TabState & Fields> };

/** @param fields further state that the caller keeps in the store. Joining again leaves it as it is. */
export function createSession<Fields extends object>(
  options: SessionOptions,
  fields = {} as Fields,
): SessionWith<Fields> {
  const { platform, roomCode, name, networkId, checkpoint = null } = options;
  const whole = createTabStore({ ...fields, ...initialState(roomCode, name, networkId), checkpoint });
  const store = trackSteps(whole, platform.nowMs);
  const drawn = createListeners<readonly TraceEvent[]>(sayMistake);
  const watchers = createWatchers((types) => active?.node.post({ type: "watch", types }));
  const executor = createTableLink(() => active?.node);
  let active: ActiveSession | null = null;

  async function open(storeRequest: StoreRequest): Promise<void> {
    try {
      active = await openActiveSession(options, storeRequest, store, drawn.emit);
    } catch (error) {
      return store.setState({ trouble: userErrorOfThrown(error) });
    }
    // The tab left while its seat was being opened.
    if (store.getState().left) return close();
    const current = active;
    reportVisibility();
    await join(current, options, watchers, executor, {
      seatFree: () => void reopen(storeRequestOf(options)),
      isCurrent: () => active === current,
      // No seat is left: the tab watches.
      turnedAway: async () => (active === current ? reopen({ type: "watch", why: "no-seat" }) : undefined),
    });
  }

  function close(): void {
    active?.close();
    active = null;
    executor.suspend();
  }

  async function reopen(storeRequest: StoreRequest): Promise<void> {
    close();
    const { self, view, relayUse } = initialState(roomCode, name, networkId);
    store.setState({ self, view, relayUse });
    await open(storeRequest);
  }

  const reportVisibility = trackVisibility(platform, (visible) => active?.node.post({ type: "visible", visible }));
  platform.onPageHide(() => active?.signaling.leave());

  return {
    store: whole,
    node: () => active?.node ?? absent(store.getState().left),
    tableLink: executor.link,
    onEvents: drawn.add,
    onEvent: watchers.on,
    start: () => open(storeRequestOf(options)),
    ...commandsTo(() => active?.node),
    begin: (starter) => begin(active, starter),
    admit: async (starter, seatKey) => active?.signaling.admit(starter, seatKey),
    signOffer: async (next) => active?.signOffer(next),
    seats: createSeatCommands(
      () => active?.node,
      () => reopen({ type: "standIn" }),
    ),
    async rename(next) {
      store.setState({ name: next });
      await active?.refresh();
    },
    leave() {
      close();
      // The links are closed; the rest of the view stays as it was.
      store.setState({ left: true, online: null, view: afterLeaving(store.getState().view) });
    },
    async rejoin() {
      if (active !== null) return;
      const { networkId: known, name: called } = store.getState();
      store.setState(initialState(roomCode, called, known));
      await open(storeRequestOf(options));
    },
  };
}

async function begin(active: ActiveSession | null, starter: string | null): Promise<Problem | undefined> {
  const begun = await active?.signaling.start(starter);
  if (active === null || begun?.ok !== false) return undefined;
  showStartRefusal(active.store, userErrorOfProblem(begun.error));
  return begun.error;
}

/** Without effect before the tab has joined and after it has left. */
const commandsTo = (node: () => NodeClient | undefined): Pick<Session, "pause" | "resume" | "exitIdle"> => ({
  pause: () => node()?.post({ type: "pause" }),
  resume: () => node()?.post({ type: "resume" }),
  exitIdle: () => node()?.post({ type: "exitIdle" }),
});

/** Tells the worker whether the page is visible, at every change; the returned function tells a new worker. */
function trackVisibility(platform: TabPlatform, emit: (visible: boolean) => void): () => void {
  let visible = true;
  platform.onVisible((next) => {
    visible = next;
    emit(visible);
  });
  // A worker assumes a visible page until it is told otherwise.
  return () => visible || emit(false);
}

const userErrorOfThrown = (error: unknown): UserError =>
  error instanceof NodeError ? userErrorOf(error.code, error.message) : userErrorOf("crash", String(error));

function absent(hasLeft: boolean): never {
  if (hasLeft) throw new NodeError("left", "this tab has left the table");
  throw new NodeError("not-started", "this tab has not joined the table yet");
}

function storeRequestOf(options: SessionOptions): StoreRequest {
  const { keyStart } = options;
  const otherwise = usualStoreRequestOf(options);
  if (options.isOnePerBrowser && !options.watch) return { type: "only", request: otherwise };
  return keyStart === undefined || otherwise.type === "return" ? otherwise : { type: "prefer", keyStart, otherwise };
}

/** P17: the seat that this tab had, if any. A duplicated tab finds it in use and watches. */
function usualStoreRequestOf({ platform, roomCode, watch, another, practice, standIn }: SessionOptions): StoreRequest {
  if (watch) return { type: "watch", why: "asked" };
  const remembered = rememberedSeat(platform.memory, roomCode);
  if (remembered !== null) return { type: "return", signingKey: remembered };
  if (standIn) return { type: "standIn" };
  if (practice) return { type: "new", purpose: "practice" };
  return another ? { type: "new", purpose: "seat" } : { type: "join", lobbyOpen: true };
}

interface JoinHandlers {
  /** False once the tab has left or joined again. */
  isCurrent(): boolean;
  seatFree(): void;
  turnedAway(): Promise<void>;
}

/** Subscribes the store to worker, room and mesh, and enters the room. */
async function join(
  active: ActiveSession,
  { platform, roomCode }: SessionOptions,
  watchers: Watchers,
  executor: TableLinkEnd,
  on: JoinHandlers,
): Promise<void> {
  const { store, opened, session, signaling, links, node, sink } = active;
  const { signingKey, purpose, why, durable, isKeyReadable = false, signedGenesis } = opened;
  // A seat in use is still this tab's: the worker from before a reload may not have released it yet.
  if (why !== "seat-in-use") rememberSeat(platform.memory, roomCode, why === null ? signingKey : null);
  const overPlainHttp = platform.subtle === undefined;
  const hasStoredTable = signedGenesis !== null;
  store.setState({
    self: { session, signingKey, purpose, why, durable, isKeyReadable, hasStoredTable, overPlainHttp },
  });
  const needsRelay = platform.rtc === null && platform.openTcp === undefined;
  links.mesh.on((event) => onMesh(active, event, needsRelay));
  signaling.on((event) => {
    void onSignaling(active, event);
    if (isTurnedAway(store.getState(), event)) void on.turnedAway();
  });
  node.onReport = (report) => {
    if (report.type === "batch") sink.take(report);
    else if (report.type === "events") watchers.emit(report.events);
    else if (report.type === "tableFacts" || report.type === "fromExecutor") executor.take(report);
    else if (report.type === "seatFree") on.seatFree();
    else void onReport(active, report);
  };
  watchers.renew();
  executor.renew();
  if (signedGenesis !== null) signaling.announceGenesis(signedGenesis);
  await enterRoom(active, platform, on);
}

async function enterRoom(active: ActiveSession, platform: TabPlatform, on: JoinHandlers): Promise<void> {
  const { store, signaling } = active;
  const presence = await active.presence();
  if (!on.isCurrent()) return;
  const joined = await signaling.join(presence, store.getState().networkId === null);
  if (!on.isCurrent()) return;
  if (!joined.ok) store.setState({ trouble: userErrorOfProblem(joined.error) });
  if (mustWatch(store.getState())) return on.turnedAway();
  // If the link names a network, a member that returns can bring its room back (P25).
  const mayReturn = !joined.ok && joined.error.code === "unknown-room" && store.getState().networkId !== null;
  if (mayReturn)
    platform.after(ASK_AGAIN_MS, () => (on.isCurrent() ? void enterRoom(active, platform, on) : undefined));
}

const ASK_AGAIN_MS = 5_000;

// Decides when a tab that wants a seat has to watch instead, because the room has none left.

/** Joining was refused because there is no seat, and watching is possible. */
export const mustWatch = ({ trouble, self }: TabState): boolean =>
  self?.signingKey !== null && trouble?.action === "watch";

/**
 * The room's seats were taken, or the table started, while this tab was away or the server had lost its rooms. A
 * validator that has a seat in the signed genesis keeps it, whatever the server says.
 */
export const isTurnedAway = ({ self, view }: Pick<TabState, "self" | "view">, event: SignalingEvent): boolean =>
  event.type === "problem" &&
  (event.about === "join" || event.about === "presence") &&
  NO_SEAT.includes(event.problem.code) &&
  self !== null &&
  self.signingKey !== null &&
  view.seat === null;

const NO_SEAT: readonly ProblemCode[] = ["room-full", "room-sealed"];

/** Handles the worker's reports other than the trace: acknowledgements of a draft, the start, failures. */
async function onReport(
  active: ActiveSession,
  report: Exclude<Report, { type: "batch" | "events" | "tableFacts" | "fromExecutor" }>,
): Promise<void> {
  const { store, signaling, opened } = active;
  switch (report.type) {
    case "opened":
    case "seatFree":
      return; // Handled by the session (session.ts).
    case "acknowledged": {
      const { attempt, networkId, signature } = report;
      if (opened.signingKey === null) return;
      return signaling.acknowledge({
        attempt,
        networkId,
        seatKey: opened.signingKey,
        signature: toHex(signature) as SignatureHex,
      });
    }
    case "refused": {
      // After a refused draft comes another one; a refused record belongs to another table.
      if (report.what === "draft" && !active.isPinned) active.hasRefused = true;
      const code = report.what === "genesis" ? "wrong-network" : report.code;
      return store.setState({ trouble: userErrorOf(code, report.detail) });
    }
    case "started":
      return onStarted(active, report);
    case "warning":
      return showStorageWarning(store, report.warning);
    case "failed":
      return store.setState({ trouble: userErrorOf(report.code, report.detail) });
  }
}

/** Tells the room which network this tab follows. */
async function onStarted(
  active: ActiveSession,
  { record, networkId }: Extract<Report, { type: "started" }>,
): Promise<void> {
  const { store, signaling } = active;
  active.networkId = networkId as NetworkId;
  const trouble = storageWarningIn(store.getState().trouble);
  store.setState({ networkId: active.networkId, record, acknowledged: null, trouble });
  signaling.announceGenesis(record);
  await active.refresh();
}

// Measures the steps of joining: derived from the state, each with the time after which it was first done.

/**
 * Measures from now on, and again from zero when the tab joins again.
 *
 * @returns the store
 */
export function trackSteps(store: TabStore, nowMs: () => number): TabStore {
  let beganMs = nowMs();
  store.subscribe(({ left }, before) => {
    if (before.left && !left) beganMs = nowMs();
    look(store, nowMs() - beganMs);
  });
  return store;
}

function look(store: TabStore, sinceMs: number): void {
  const state = store.getState();
  const reached = STEPS.filter((step) => isDone(step, state));
  const last = reached.at(-1);
  if (
    last === undefined ||
    state.steps.every(({ step, doneAtMs }) => doneAtMs !== null || STEPS.indexOf(step) > STEPS.indexOf(last))
  )
    return;
  const at = STEPS.indexOf(last);
  store.setState({
    steps: state.steps.map((it, i) => (i <= at && it.doneAtMs === null ? { ...it, doneAtMs: sinceMs } : it)),
  });
}

function isDone(step: Step, { self, room, view, online }: TabState): boolean {
  switch (step) {
    case "keys":
      return self !== null;
    case "rendezvous":
      return room !== null || online === true;
    case "table":
      return view.table !== null;
    case "peers":
      return enoughPeers(view);
    case "validating":
      return enoughPeers(view) && (view.mode.type === "validating" || view.mode.type === "observing");
  }
}

/** A seat needs links to a quorum, itself included; an observer needs one peer. */
function enoughPeers({ table, seat, peers }: TabState["view"]): boolean {
  if (table === null) return false;
  const seats = new Set(peers.flatMap((peer) => (peer.seat === null ? [] : [peer.seat])));
  return seat === null ? peers.length > 0 : seats.size + 1 >= table.q;
}
