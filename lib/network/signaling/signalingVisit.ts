/**
 * A visit: one session in one room, from `join` to `leave`. Messages of the caller go to the server and to the other
 * tabs of this browser; theirs come back as events. Joining is in signalingJoin.ts.
 */
import { assert } from "@/lib/base/assert";
import { err, ok, type Result } from "@/lib/base/result";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { DialMessage } from "./dialMessage";
import { recordField } from "./fields";
import { type Join, type SignalMessage, type SignedAcknowledgement, toJson } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import { relayPath } from "./relayPacket";
import { createBackoff } from "./signalingBackoff";
import { createCalls } from "./signalingCalls";
import type { Joined, ProblemSubject, SignalingEvent } from "./signalingEvents";
import { createInbox } from "./signalingInbox";
import { attempt, hear, joinAgain, loseTrack, NO_STREAM, streamOf } from "./signalingJoin";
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

function createState(deps: VisitDeps, presence: Presence, { record, links }: VisitOptions, emit: Emit): State {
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
