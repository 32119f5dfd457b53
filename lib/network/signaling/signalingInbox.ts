/**
 * Turns incoming events into verified ones, in order and without duplicates. The response to a join and the event stream
 * can overtake each other, so the server's events are held until the response says from which revision on they apply. An
 * event that fails verification is dropped and reported as a `problem`.
 */

import { err, type Result } from "@/lib/base/result";
import { createSerialQueue } from "@/lib/base/serialQueue";
import type { ProvenRecord, SignalChecks } from "./checks";
import type { DialMessage } from "./dialMessage";
import { type LocalEvent, localEventSchema, type RoomEvent, type ServerEvent, serverEventSchema } from "./events";
import { parse, type RoomCode, type SessionId } from "./fields";
import { sayMistake } from "./isolate";
import { RECORDS_MAX, type RoomSnapshot } from "./messages";
import type { Presence } from "./presence";
import { problemOf, type Refusal, refuse } from "./problem";
import type { RoomView, SignalingEvent } from "./signalingEvents";
import type { Path } from "./signalingPort";

export interface InboxDeps {
  readonly session: SessionId;
  readonly room: RoomCode;
  readonly checks: SignalChecks;
  emit(event: SignalingEvent): void;
  /** The stream is connected, and the server has bound these sessions to it. */
  hello(sessions: readonly SessionId[]): void;
  /** The server does not know the session, or events were lost: it has to join again. */
  lost(): void;
}

export interface Inbox {
  take(path: Path, event: unknown): void;
  /** Verifies the room in a join's response and emits it as an event. The server's events apply from that revision on. */
  adopt<E extends SignalingEvent>(snapshot: RoomSnapshot, eventOf: (room: RoomView) => E): Promise<E>;
  /** Holds the server's events until the next `adopt`. */
  hold(): void;
  /** Forgets which sessions are local, because the worker was replaced: open tabs announce themselves again. */
  forgetLocals(): void;
  /** Whether the session is another tab of this browser. */
  isLocal(session: SessionId): boolean;
}

/** Events that wait to be verified or for the response to a join; a check takes about 0.3 ms. */
export const WAITING_MAX = 512;

interface State extends InboxDeps {
  /** The last revision emitted; null until a join is answered. */
  revision: number | null;
  readonly held: ServerEvent[];
  /** Whether held events were emitted after the last response. */
  hasToldHeld: boolean;
  /** The server process of the last `hello`; null before the first. */
  boot: string | null;
  /** The newest `seq` emitted for each session in the room. */
  readonly seqs: Map<SessionId, number>;
  readonly locals: Set<SessionId>;
  /** Networks emitted. */
  readonly networks: Set<string>;
}

export function createInbox(deps: InboxDeps): Inbox {
  const state: State = {
    ...deps,
    revision: null,
    held: [],
    hasToldHeld: false,
    boot: null,
    seqs: new Map(),
    locals: new Set(),
    networks: new Set(),
  };
  const line = createLine();
  return {
    take(path, event) {
      const taken = line.join(() => (path === "server" ? takeServer(state, event) : takeLocal(state, event)));
      if (!taken) deps.lost();
    },
    adopt: (snapshot, eventOf) =>
      new Promise((told) => {
        line.join(async () => {
          const view = await adopt(state, snapshot);
          const event = eventOf(view);
          state.emit(event);
          emitUrgent(state, view);
          told(event);
          state.hasToldHeld = state.held.length > 0;
          for (const held of state.held.splice(0)) await emitServer(state, held);
        }, true);
      }),
    hold() {
      state.revision = null;
    },
    forgetLocals() {
      line.join(async () => state.locals.clear(), true);
    },
    isLocal: (session) => state.locals.has(session),
  };
}

/** One after the other: what arrived first is told first, however long its check takes. */
function createLine() {
  const inTurn = createSerialQueue();
  let waiting = 0;
  return {
    /** False when too many wait already and this one is not `urgent`. */
    join(work: () => Promise<void>, urgent = false): boolean {
      if (waiting >= WAITING_MAX && !urgent) return false;
      waiting += 1;
      void inTurn(work)
        .catch(sayMistake)
        .finally(() => {
          waiting -= 1;
        });
      return true;
    },
  };
}

async function takeServer(state: State, json: unknown): Promise<void> {
  const event = parse(serverEventSchema, json);
  if (!event.ok) return blame(state, event.error);
  if (event.value.type === "hello") return takeHello(state, event.value);
  if (state.revision !== null) return emitServer(state, event.value);
  state.held.push(event.value);
  if (state.held.length > WAITING_MAX) state.held.shift();
}

function takeHello(state: State, { boot, sessions }: ServerEvent & { type: "hello" }): void {
  const isAnother = boot !== state.boot;
  // Revisions restart with the server process. A held event of the old one would make all new ones look outdated.
  if (isAnother) state.held.length = 0;
  state.boot = boot;
  state.hello(sessions);
  // The join was answered before this `hello`, and the old events have been emitted already.
  if (isAnother && state.hasToldHeld) state.lost();
}

async function takeLocal(state: State, json: unknown): Promise<void> {
  const event = parse(localEventSchema, json);
  if (event.ok) await emitLocal(state, event.value);
}

async function emitServer(state: State, event: ServerEvent): Promise<void> {
  if (event.type === "hello") return;
  if (event.type === "envelope") return emitDialMessage(state, event.envelope, "server");
  if (event.type === "snapshot") {
    if (event.snapshot.code !== state.room) return;
    const room = await adopt(state, event.snapshot);
    state.emit({ type: "snapshot", room });
    return emitUrgent(state, room);
  }
  // Older events are contained in the snapshot.
  if (event.room !== state.room || state.revision === null || event.revision <= state.revision) return;
  state.revision = event.revision;
  await emitRoom(state, event);
}

async function emitRoom(state: State, event: RoomEvent): Promise<void> {
  switch (event.type) {
    case "presence":
      await emitPresence(state, event.presence, "server");
      return state.emit({ type: "seats", seats: event.seats });
    case "left":
      if (event.session === state.session) return state.lost();
      emitLeft(state, event.session, event.reason, "server");
      return state.emit({ type: "seats", seats: event.seats });
    case "sealed":
      return emitGenesis(state, event.record, "server");
    case "draft":
    case "acknowledged":
    case "freed": {
      const { room: _room, revision: _revision, ...told } = event;
      return state.emit(told);
    }
  }
}

async function emitLocal(state: State, event: LocalEvent): Promise<void> {
  if (event.type === "envelope") return emitDialMessage(state, event.envelope, "local");
  if (event.room !== state.room) return;
  switch (event.type) {
    case "sealed":
      return emitGenesis(state, event.record, "local");
    case "left":
      state.locals.delete(event.session);
      return emitLeft(state, event.session, "left", "local");
    case "presence":
      state.locals.add(event.presence.session);
      return emitPresence(state, event.presence, "local");
  }
}

async function adopt(state: State, snapshot: RoomSnapshot): Promise<RoomView> {
  const view = await provenView(snapshot, state.checks, (refusal) => blame(state, refusal));
  state.revision = snapshot.revision;
  for (const session of state.seqs.keys()) if (!state.locals.has(session)) state.seqs.delete(session);
  for (const { session, seq } of view.members) state.seqs.set(session, seq);
  return view;
}

/** Drafts and networks require a reaction, so those of a snapshot are also emitted as events. */
function emitUrgent(state: State, { draft, networks }: RoomView): void {
  for (const network of networks) emitNetwork(state, network, "server");
  if (draft !== null) state.emit({ type: "draft", draft });
}

async function emitPresence(state: State, presence: Presence, path: Path): Promise<void> {
  const { session, seq, room } = presence;
  if (session === state.session || room !== state.room || seq <= (state.seqs.get(session) ?? -1)) return;
  const checked = await state.checks.presence(presence);
  if (!checked.ok) return blame(state, checked.error);
  state.seqs.set(session, seq);
  state.emit({ type: "presence", presence: checked.value, path });
}

function emitLeft(state: State, session: SessionId, reason: "left" | "expired" | "replaced", path: Path): void {
  // The server may have lost a tab that is still open in this browser.
  if (path === "server" && state.locals.has(session)) return;
  if (state.seqs.delete(session)) state.emit({ type: "left", session, reason, path });
}

async function emitDialMessage(state: State, dialMessage: DialMessage, path: Path): Promise<void> {
  if (dialMessage.to !== state.session || dialMessage.room !== state.room) return;
  const checked = await state.checks.dialMessage(dialMessage);
  if (checked.ok) state.emit({ type: "envelope", envelope: checked.value, path });
  else blame(state, checked.error);
}

async function emitGenesis(state: State, record: Parameters<SignalChecks["record"]>[0], path: Path): Promise<void> {
  const network = await provenNetwork(record, state.room, state.checks);
  if (network.ok) emitNetwork(state, network.value, path);
  else blame(state, network.error);
}

/** Emits each network once; it comes from the server, from local tabs and with every snapshot. */
function emitNetwork(state: State, network: ProvenRecord, path: Path): void {
  if (state.networks.has(network.networkId)) return;
  if (state.networks.size < RECORDS_MAX) state.networks.add(network.networkId);
  state.emit({ type: "sealed", network, path });
}

const blame = (state: State, refusal: Refusal): void =>
  state.emit({ type: "problem", about: "server", problem: problemOf(refusal) });

// Verifies the snapshot of a room: members and networks that fail are left out.

type SignedGenesis = RoomSnapshot["records"][number];

/** @param blame called for each member and network that was left out */
async function provenView(
  { records, ...rest }: RoomSnapshot,
  checks: SignalChecks,
  blame: (refusal: Refusal) => void,
): Promise<RoomView> {
  const networks = await Promise.all(records.map((record) => provenNetwork(record, rest.code, checks)));
  const members = await Promise.all(rest.members.map((presence) => checks.presence(presence)));
  const kept = <T>(results: readonly Result<T, Refusal>[]): T[] =>
    results.flatMap((result) => {
      if (result.ok) return [result.value];
      blame(result.error);
      return [];
    });
  return { ...rest, members: kept(members), networks: kept(networks) };
}

/** Verifies a record and checks that it is of this room (P25). */
async function provenNetwork(
  record: SignedGenesis,
  room: RoomCode,
  checks: SignalChecks,
): Promise<Result<ProvenRecord, Refusal>> {
  const { roomCode } = record.genesis;
  if (roomCode === room) return checks.record(record);
  return err(refuse("bad-record", `got the record of room ${roomCode}, want ${room}`));
}
