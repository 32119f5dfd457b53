/**
 * A visit: one session in one room, from `join` to `leave`. Messages of the caller go to the server and to the other
 * tabs of this browser; theirs come back as events.
 */
import { assert } from "@/lib/base/assert";
import { err, ok, type Result } from "@/lib/base/result";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { DialMessage } from "./dialMessage";
import type { StreamId } from "./fields";
import { recordField } from "./fields";
import { type Join, type SignalMessage, type SignedAcknowledgement, toJson } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import { problemOf, refuse } from "./problem";
import { relayPath } from "./relayPacket";
import { createBackoff } from "./signalingBackoff";
import { createCalls } from "./signalingCalls";
import type { Joined, ProblemSubject, SignalingEvent } from "./signalingEvents";
import { createInbox } from "./signalingInbox";
import { createReporter } from "./signalingLinks";
import { createOutbox } from "./signalingOutbox";
import type { FromStream } from "./signalingPort";
import { type State, show, type VisitDeps } from "./signalingState";

/** The methods of SignalingClient that need a room; they are described there. */
export interface Visit {
  isOf(presence: Presence): boolean;
  join(presence: Presence): Promise<Result<Joined, Problem>>;
  refresh(presence: Presence): void;
  leave(): void;
  send(dialMessage: DialMessage): void;
  acknowledge(acknowledgement: SignedAcknowledgement): void;
  announceGenesis(record: NonNullable<Join["record"]>): void;
  reportLinks(seats: readonly PublicKey[]): void;
  start(starter: string | null): Promise<Result<void, Problem>>;
  admit(starter: string, seatKey: PublicKey): Promise<Result<void, Problem>>;
  renewStream(isCertain: boolean): void;
  relayPath(): string | null;
}

/** What was set before the first join. */
export interface VisitOptions {
  /** The record of the session's network. */
  readonly record: Join["record"];
  /** Seats that it has links with; null if it sends no reports. */
  readonly links: readonly PublicKey[] | null;
  /** Whether the session has no link with a network ID. */
  readonly isByCode: boolean;
}

export function createVisit(deps: VisitDeps, presence: Presence, options: VisitOptions, emit: Emit): Visit {
  const state = createState(deps, presence, options, emit);
  return {
    isOf: ({ session, room }) => session === state.presence.session && room === state.presence.room,
    async join(next) {
      announcePresence(state, next);
      // An attempt under way has sent an older presence.
      await state.joining;
      return attempt(state);
    },
    refresh(next) {
      announcePresence(state, next);
      if (state.isJoined) state.outbox.push({ type: "presence", presence: next });
      else if (state.joining === null) void joinAgain(state);
    },
    leave: () => leave(state),
    send(dialMessage) {
      if (state.inbox.isLocal(dialMessage.to)) state.port.post({ type: "envelope", envelope: dialMessage });
      else state.outbox.push({ type: "envelope", envelope: dialMessage });
    },
    acknowledge: (acknowledgement) => state.outbox.push({ type: "acknowledge", acknowledgement }),
    announceGenesis: (record) => announceRecord(state, record),
    reportLinks: state.reporter.report,
    start: (starter) => request(state, { type: "start", ...(starter === null ? {} : { starter }) }),
    admit: (starter, seatKey) => request(state, { type: "admit", starter, seatKey }),
    renewStream: (isCertain) => state.port.post({ type: "renew", isCertain }),
    relayPath: () =>
      state.isJoined && state.isOnline !== false && state.stream !== null
        ? relayPath(presence.room, presence.session, state.stream)
        : null,
  };
}

type Emit = (event: SignalingEvent) => void;

function createState(
  deps: VisitDeps,
  presence: Presence,
  { record, links, isByCode }: VisitOptions,
  emit: Emit,
): State {
  const { session, room } = presence;
  const calls = createCalls(deps.origin, deps.fetch);
  // No events after `leave`.
  const notify = (event: SignalingEvent): void => {
    if (state.isOver) return;
    keepRecord(state, event);
    emit(event);
    state.reporter.hear(event);
  };
  const lost = (): void => loseTrack(state);
  const post = async (messages: SignalMessage[]) =>
    state.stream === null ? err(NO_STREAM) : calls.signal(room, { stream: state.stream, messages });
  const state: State = {
    deps,
    emit: notify,
    calls,
    backoff: createBackoff(deps),
    inbox: createInbox({
      session,
      room,
      checks: deps.checks,
      emit: notify,
      lost,
      hello: (sessions) => hear(state, sessions.includes(session)),
    }),
    outbox: createOutbox({
      backoff: createBackoff(deps),
      now: deps.now,
      lost,
      post,
      reached: (isReached) => show(state, { isReached }),
      refused: (message, problem) => notify({ type: "problem", about: subjectOf(message), problem }),
    }),
    reporter: createReporter({ ...deps, presence: () => state.presence, post, emit: notify }, links),
    port: deps.openStream({ session, room }, (message) => receive(state, message)),
    presence,
    record,
    isByCode,
    announced: null,
    stream: null,
    awaiting: [],
    joining: null,
    isJoined: false,
    joinedMs: 0,
    isStreaming: null,
    isReached: true,
    isOnline: null,
    isOver: false,
  };
  return state;
}

/** Keeps the record of the session's network, to be sent with every join. */
function keepRecord(state: State, event: SignalingEvent): void {
  if (event.type === "sealed" && event.network.networkId === state.presence.networkId)
    state.record = event.network.record;
}

function receive(state: State, message: FromStream): void {
  if (state.isOver) return;
  switch (message.type) {
    case "stream":
      if (state.stream !== message.stream) state.inbox.forgetLocals();
      state.stream = message.stream;
      for (const emit of state.awaiting.splice(0)) emit(message.stream);
      return;
    case "event":
      return state.inbox.take(message.path, message.event);
    case "offline":
      return show(state, { isStreaming: false });
    case "unknown":
      return state.isJoined ? loseTrack(state) : undefined;
  }
}

/** Announces the presence to the other tabs of this browser, which works without the server. */
function announcePresence(state: State, presence: Presence): void {
  assert(presence.session === state.presence.session, "a visit is of one session");
  state.presence = presence;
  state.port.post({ type: "presence", presence });
}

/** Sends each record once; after a restart of the server it goes with the join. */
function announceRecord(state: State, record: NonNullable<Join["record"]>): void {
  const encoded = toJson(recordField, record);
  state.record = record;
  if (encoded === state.announced) return;
  state.announced = encoded;
  state.port.post({ type: "sealed", record: encoded });
  state.outbox.push({ type: "sealed", record });
}

/** Sends one message at once, and resolves to the server's decision. */
async function request(state: State, message: SignalMessage): Promise<Result<void, Problem>> {
  const stream = await streamOf(state);
  if (stream === null) return err(NO_STREAM);
  const response = await state.calls.signal(state.presence.room, { stream, messages: [message] });
  if (!response.ok) return response;
  const [refused] = response.value.refused;
  return refused === undefined ? ok(undefined) : err(refused.problem);
}

function leave(state: State): void {
  const { session, room } = state.presence;
  state.isOver = true;
  state.backoff.reset();
  state.outbox.clear();
  state.reporter.stop();
  state.port.close();
  if (state.stream !== null)
    state.calls.sendLast(room, { stream: state.stream, messages: [{ type: "leave", session }] });
}

function subjectOf({ type }: SignalMessage): ProblemSubject {
  return type === "presence" || type === "envelope" || type === "acknowledge" || type === "sealed" ? type : "server";
}

// Joins a room, and joins it again after every interruption: a restart of the server, a broken stream, a suspended
// laptop. Each attempt sends the latest presence and, if there is one, the signed genesis, so that a restarted server
// gets it back (P25).

/** One attempt at a time; a retryable failure is tried again later. */
function attempt(state: State): Promise<Result<Joined, Problem>> {
  state.joining ??= enter(state).finally(() => {
    state.joining = null;
  });
  return state.joining;
}

async function enter(state: State): Promise<Result<Joined, Problem>> {
  const stream = await streamOf(state);
  const { presence, record } = state;
  const askedMs = state.deps.now();
  const { pinned } = state.deps;
  const body = { presence, ...(record === undefined ? pinned && { pinned } : { record }) };
  const response =
    stream === null
      ? err(NO_STREAM)
      : await state.calls.join(presence.room, { stream, ...body }, state.reporter.links !== null, state.isByCode);
  if (state.isOver) return err(GONE);
  show(state, { isReached: response.ok || response.error.code !== "unreachable" });
  if (!response.ok) {
    if (response.error.retryable) state.backoff.again(() => void joinAgain(state), response.error.retryAfterMs);
    // A newer presence, or the record of a room that the server has forgotten, has come meanwhile and may be accepted.
    else if (presence !== state.presence || record !== state.record) return enter(state);
    return response;
  }
  const { room, ...rest } = response.value;
  // Emitted in order, before every event that came after the response.
  const joined = await state.inbox.adopt(room, (view) => ({
    type: "joined",
    joined: { room: view, ...rest, tookMs: state.deps.now() - askedMs },
  }));
  if (state.isOver) return err(GONE);
  state.isJoined = true;
  state.joinedMs = state.deps.now();
  state.backoff.reset();
  state.outbox.resume();
  if (state.presence !== presence) state.outbox.push({ type: "presence", presence: state.presence });
  return ok(joined.joined);
}

/** Joins in the background; the result is emitted as an event. */
async function joinAgain(state: State): Promise<void> {
  if (state.isOver || state.isJoined || state.joining !== null) return;
  const joined = await attempt(state);
  if (joined.ok || joined.error.retryable) return;
  state.emit({ type: "problem", about: "join", problem: joined.error });
  // Another member may restore the room with its record, and the newer session may end or release the seat.
  const mayPass = joined.error.code === "unknown-room" || joined.error.code === "replaced";
  if (mayPass && state.joinedMs > 0) state.backoff.again(() => void joinAgain(state));
}

/** The server does not know the session, or events were lost: joins again, after a pause if the last join is recent. */
function loseTrack(state: State): void {
  if (state.isOver || !state.isJoined) return;
  state.isJoined = false;
  state.inbox.hold();
  state.outbox.pause();
  if (isRecent(state)) state.backoff.again(() => void joinAgain(state));
  else void joinAgain(state);
}

/** The stream is connected. @param isKnown whether the server has this session bound to it */
function hear(state: State, isKnown: boolean): void {
  show(state, { isStreaming: true, isReached: true });
  // A `hello` from before the join may arrive after its response. If the session is unknown indeed, the keep-alive finds
  // out.
  if (state.isJoined && (isKnown || isRecent(state))) state.outbox.resume();
  else if (state.isJoined) loseTrack(state);
  else void joinAgain(state);
}

const isRecent = ({ deps, joinedMs }: State): boolean => deps.now() - joinedMs < REJOIN_MS;

/** The stream's id, from the worker's first message; null if that does not come within STREAM_MS. */
function streamOf(state: State): Promise<StreamId | null> {
  if (state.stream !== null) return Promise.resolve(state.stream);
  return new Promise((resolve) => {
    const giveUp = state.deps.schedule(() => resolve(null), STREAM_MS);
    state.awaiting.push((stream) => {
      giveUp();
      resolve(stream);
    });
  });
}

/** Enough for a second worker, which is tried after 3 s (signalingStream.ts). */
const STREAM_MS = 10_000;
/** For this long after a join, a report that the session is unknown may be outdated. */
const REJOIN_MS = 5_000;

const NO_STREAM = problemOf(refuse("unreachable", "the event stream is not connected"));
const GONE = problemOf(refuse("unreachable", "the session left before the server responded"));
