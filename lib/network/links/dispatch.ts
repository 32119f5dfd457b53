/**
 * Signaling for the mesh. Outgoing signals are signed and sent through the server's client and, if that does not get
 * through, also through neighbours. Incoming ones reach the mesh verified: by the client, or here if a neighbour
 * relayed them. Joining the room and founding are the caller's task.
 */
import type { Bytes } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import { remember } from "@/lib/base/recent";
import { createSerialQueue, type SerialQueue } from "@/lib/base/serialQueue";
import type { SignalChecks } from "@/lib/network/signaling/checks";
import { type DialMessage, dialMessageSchema, signDialMessage } from "@/lib/network/signaling/dialMessage";
import { parse, ROOM_SESSIONS_MAX, type RoomCode, type SessionId } from "@/lib/network/signaling/fields";
import type { IceServers } from "@/lib/network/signaling/ice";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { isNewer, type Presence, presenceSchema, SIGNAL_VERSION } from "@/lib/network/signaling/presence";
import type { SignalingClient } from "@/lib/network/signaling/signaling";
import type { SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Mesh } from "./mesh";
import { type MeshEvent, NO_CONNECTION, type SignalPath } from "./ports";
import { encodeSignal, jsonObject } from "./signalJson";
import { offers } from "./topology";

export interface DispatchDeps {
  readonly session: SessionId;
  readonly room: RoomCode;
  readonly sessionKey: Pick<SigningKey, "sign">;
  readonly client: Pick<SignalingClient, "send" | "on">;
  readonly checks: Pick<SignalChecks, "presence" | "dialMessage">;
  /** Called with the server's ICE servers before the mesh learns of the peers that it dials with them. */
  readonly onIceServers: (iceServers: IceServers) => void;
  /** Wall clock, milliseconds since 1970. */
  readonly dateMs: () => number;
}

export interface Dispatch {
  /** To be passed to `createMesh`. */
  readonly path: SignalPath;
  /** To be called once, with the mesh that was made with `path`. */
  attach(mesh: Mesh): void;
  /** Sets this session's own presence; also relayed to neighbours if the server may not deliver it. */
  announce(presence: Presence): void;
  /** Calls back on each sign that another running session claims this session's key (P26). Returns how to stop. */
  onRival(handler: () => void): () => void;
  close(): void;
}

export function createDispatch(deps: DispatchDeps): Dispatch {
  const rivals = createListeners<void>(sayMistake);
  const state: State = {
    deps,
    mesh: null,
    own: null,
    first: null,
    hasRival: false,
    notifyRival: rivals.emit,
    known: new Map(),
    linkedKeys: new Map(),
    calls: new Map(),
    introduced: new Map(),
    early: new Map(),
    isOffline: false,
    seq: 0,
    inOrder: createSerialQueue(),
    stops: [],
  };
  return {
    path: {
      send(to, kind, connectionId, body) {
        const said = { to, kind, connectionId, body };
        const isDial = kind === "offer" || (kind === "poke" && !isAnnouncement(deps.session, said));
        if (isDial) remember(state.calls, to, (state.calls.get(to) ?? 0) + 1, KNOWN_MAX);
        say(state, said).catch(() => undefined);
      },
    },
    attach(mesh) {
      state.mesh = mesh;
      state.stops.push(
        deps.client.on((event) => onSignaling(state, event)),
        mesh.on((event) => onMesh(state, event)),
      );
    },
    announce(presence) {
      const hasOtherKey = state.own !== null && state.own.seatKey !== presence.seatKey;
      state.own = presence;
      state.first ??= presence;
      if (state.isOffline || state.hasRival || hasOtherKey) post(state, null, { presence });
    },
    onRival: rivals.add,
    close() {
      for (const stop of state.stops.splice(0)) stop();
    },
  };
}

interface State {
  readonly deps: DispatchDeps;
  mesh: Mesh | null;
  own: Presence | null;
  /** This session's first presence. Sessions that have ended before it are no rivals. */
  first: Presence | null;
  /** The server lists one session of a key, so it may not list this one. */
  hasRival: boolean;
  readonly notifyRival: () => void;
  /** The last presence of each session in the room. */
  readonly known: Map<SessionId, Presence>;
  /** The key that each session claimed on its last link. `known` lacks a neighbour that the server has replaced by a rival. */
  readonly linkedKeys: Map<SessionId, Presence["seatKey"]>;
  /** Offers and dial requests to each session since the last link with it. */
  readonly calls: Map<SessionId, number>;
  /** Sessions that came by an introduction, and so may be unable to reach the server. */
  readonly introduced: Map<SessionId, true>;
  /** Tabs of this browser that were heard before the server has named its ICE servers; null once nothing waits for them. */
  early: Map<SessionId, Presence> | null;
  isOffline: boolean;
  seq: number;
  /** Keeps relayed presences in their order, although a seat's takes longer to verify than an observer's. */
  readonly inOrder: SerialQueue;
  readonly stops: (() => void)[];
}

type ForwardedSignal = { readonly presence: Presence } | { readonly envelope: DialMessage };

/** The first dial is signaled through the server only; repeated ones also through neighbours. */
const SERVER_CALLS = 1;
/** Twice the sessions of a full room, because a tab that reloads gets a new session. */
const KNOWN_MAX = 2 * ROOM_SESSIONS_MAX;
/**
 * Presences that a new neighbour gets besides those of the other neighbours. Without the server, sessions that have ended
 * stay known, and would use up the neighbour's rate limit (signalForwarder.ts).
 */
const UNLINKED_MAX = 32;

type Said = Pick<DialMessage, "to" | "kind" | "connectionId" | "body">;

/** A `poke` of the side that offers, or one that names a link, is no dial: it only announces addresses. */
const isAnnouncement = (self: SessionId, { kind, to, connectionId }: Said): boolean =>
  kind === "poke" && (offers(self, to) || connectionId !== NO_CONNECTION);

async function say(state: State, said: Said): Promise<void> {
  const { session, room, sessionKey, client, dateMs } = state.deps;
  const unsigned = { version: SIGNAL_VERSION, room, from: session, seq: state.seq++, issuedAtMs: dateMs(), ...said };
  const dialMessage = await signDialMessage(unsigned, sessionKey);
  if (isAnnouncement(session, said) && state.mesh?.neighbours().includes(said.to))
    return post(state, said.to, { envelope: dialMessage });
  client.send(dialMessage);
  if (state.isOffline || (state.calls.get(said.to) ?? 0) > SERVER_CALLS)
    post(state, said.to, { envelope: dialMessage });
}

function onSignaling(state: State, event: SignalingEvent): void {
  const { mesh, known } = state;
  switch (event.type) {
    case "joined":
      state.deps.onIceServers(event.joined.iceServers);
      mesh?.onJoined();
      reconcile(state, event.joined.room.members);
      return learnEarly(state);
    case "snapshot":
      return reconcile(state, event.room.members);
    case "presence":
      if (event.path === "server" || state.early === null) return learn(state, event.presence);
      return remember(state.early, event.presence.session, event.presence, KNOWN_MAX);
    case "left":
      state.early?.delete(event.session);
      known.delete(event.session);
      return mesh?.onLeft(event.session);
    case "envelope":
      return void mesh?.onDialMessage(event.envelope);
    case "online":
      state.isOffline = false;
      return;
    case "offline":
      state.isOffline = true;
      if (state.own !== null) post(state, null, { presence: state.own });
      return learnEarly(state);
    case "problem":
      if (event.problem.code === "replaced") noteRival(state);
      return learnEarly(state);
  }
}

function onMesh(state: State, event: MeshEvent): void {
  if (event.type === "forwardedSignal") receive(state, event.bytes).catch(() => undefined);
  if (event.type === "introduced") {
    remember(state.introduced, event.presence.session, true, KNOWN_MAX);
    learnFromPeer(state, event.presence);
  }
  if (event.type !== "linkUp") return;
  state.calls.delete(event.session as SessionId);
  remember(state.linkedKeys, event.session as SessionId, event.seatKey, KNOWN_MAX);
  passRivals(state, event.session as SessionId);
  if (state.isOffline || state.introduced.has(event.session as SessionId)) introduce(state, event.session as SessionId);
}

/** An observer dials the first peers that it learns of. */
const seatsFirst = (presences: Iterable<Presence>): readonly Presence[] =>
  [...presences].sort((a, b) => Number(a.seatKey === null) - Number(b.seatKey === null));

/** Does the server's job: sends the known presences to a new neighbour, and its presence to all others. */
function introduce(state: State, newcomer: SessionId): void {
  if (state.own !== null) post(state, null, { presence: state.own });
  const neighbours = new Set(state.mesh?.neighbours());
  const others = [...state.known.values()].filter(({ session }) => session !== newcomer);
  const linked = seatsFirst(others.filter(({ session }) => neighbours.has(session)));
  const unlinked = others.filter(({ session }) => !neighbours.has(session)).slice(-UNLINKED_MAX);
  for (const presence of [...linked, ...unlinked]) post(state, newcomer, { presence });
  const theirs = state.known.get(newcomer);
  if (theirs !== undefined) post(state, null, { presence: theirs });
}

function reconcile(state: State, members: readonly Presence[]): void {
  const here = new Set(members.map(({ session }) => session));
  for (const session of [...state.known.keys()]) {
    if (here.has(session)) continue;
    state.known.delete(session);
    state.mesh?.onLeft(session);
  }
  for (const presence of seatsFirst(members)) learn(state, presence);
}

/** The ICE servers are known, or the server does not name any for the time being. */
function learnEarly(state: State): void {
  const presences = state.early?.values() ?? [];
  state.early = null;
  for (const presence of seatsFirst(presences)) learn(state, presence);
}

function learn(state: State, presence: Presence): void {
  const { deps, known, mesh } = state;
  const { session, seq } = presence;
  if (session === deps.session || (known.get(session)?.seq ?? -1) >= seq) return;
  remember(known, session, presence, KNOWN_MAX);
  findRivals(state, presence);
  mesh?.onPresence(presence);
}

/** A neighbour with the same key is about to lose its link, and may have no other way to learn why. */
function findRivals(state: State, presence: Presence): void {
  const { first, linkedKeys, mesh } = state;
  const { session, seatKey } = presence;
  if (seatKey === null) return;
  if (first?.seatKey === seatKey && isNewer(presence, first)) noteRival(state);
  for (const neighbour of mesh?.neighbours() ?? [])
    if (neighbour !== session && linkedKeys.get(neighbour) === seatKey) post(state, neighbour, { presence });
}

/** A rival's presence can arrive before the link on which it must be passed on. */
function passRivals(state: State, newcomer: SessionId): void {
  const theirs = state.known.get(newcomer);
  if (theirs === undefined || theirs.seatKey === null) return;
  for (const presence of state.known.values())
    if (presence.seatKey === theirs.seatKey && isNewer(presence, theirs)) post(state, newcomer, { presence });
}

function noteRival(state: State): void {
  state.hasRival = true;
  state.notifyRival();
}

/** The server may not know this session, so even the first dial takes both ways. */
function learnFromPeer(state: State, presence: Presence): void {
  const { session } = presence;
  if (state.introduced.has(session) || !state.known.has(session))
    remember(state.calls, session, SERVER_CALLS + 1, KNOWN_MAX);
  learn(state, presence);
}

function post({ mesh }: State, to: SessionId | null, signal: ForwardedSignal): void {
  mesh?.post(to, encodeSignal(signal));
}

/** Parses and verifies a relayed signal. An invalid one is dropped without blaming the neighbour that relayed it. */
async function receive(state: State, bytes: Bytes): Promise<void> {
  const { deps, calls } = state;
  const signal = jsonObject(bytes);
  const presence = parse(presenceSchema, signal.presence);
  if (presence.ok && presence.value.room === deps.room) {
    const verified = await state.inOrder(() => deps.checks.presence(presence.value));
    if (verified.ok) learnFromPeer(state, verified.value);
  }
  const dialMessage = parse(dialMessageSchema, signal.envelope);
  if (!dialMessage.ok || dialMessage.value.room !== deps.room || dialMessage.value.to !== deps.session) return;
  const verified = await deps.checks.dialMessage(dialMessage.value);
  if (!verified.ok) return;
  // The sender may be reachable through neighbours only, so answers take both ways.
  remember(calls, verified.value.from, SERVER_CALLS + 1, KNOWN_MAX);
  state.mesh?.onDialMessage(verified.value);
}
