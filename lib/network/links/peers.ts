/**
 * The peer set: dials the peers that topology.ts selects from the known presences, and repeats failed dials. Of two
 * tabs the one with the smaller session key makes the offer; the other sends it a dial request (a dial message of kind
 * `poke`). Requests of others are answered in calls.ts.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { LinkDownReason, PeersTraffic, Readers } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { LinkStats } from "@/lib/trace/linkFacts";
import {
  admitUnknownPeer,
  announceAddresses,
  announceOn,
  forgetEarly,
  onDialMessage,
  requestDial,
  type Verdict,
} from "./calls";
import { connect, drop, fallBack, REPLACED, retryDirectly } from "./connections";
import { callContacts, rememberContacts } from "./contacts";
import { failed, failuresOf, forgive, isDue } from "./dials";
import { reviewIdle, wake } from "./idle";
import {
  expireIntroductions,
  forgetIntroduction,
  introductionOf,
  onIntroduction,
  signalIntroduced,
} from "./introductions";
import type { Lane } from "./lanes";
import { hasJustMoved, onNetworkChange, watchSilence } from "./networkChange";
import {
  type Connection,
  chance,
  connectionsTo,
  createPeerSet,
  isConnected,
  isLinked,
  isSeat,
  keyOf,
  liveConnections,
  mayRead,
  type PeerSet,
  type PeersDeps,
  peerOf,
} from "./peerSet";
import { type MeshDialMessage, type MeshPresence, NO_CONNECTION } from "./ports";
import { dialable, restrict, turnStrangersAway, withProof } from "./readers";
import { admit, current, dismiss, type Member } from "./roster";
import { offers, wanted } from "./topology";
import { loseTransport, reportRelayUse, tickTransports } from "./transports";

export interface Peers {
  /** @param presence verified by the caller */
  onPresence(presence: MeshPresence): void;
  /** The server reports that a session left. This closes no link: the server is not trusted. */
  onLeft(session: SessionId): void;
  /** The server has taken this session in, perhaps after an outage in which dials have failed. */
  onJoined(): void;
  /** The platform reports that this machine is on another network. */
  onNetworkChange(): void;
  /** @param dialMessage addressed to this session and verified by the caller */
  onDialMessage(dialMessage: MeshDialMessage): Verdict;
  /**
   * The table has started, or other validators have taken over: peers that claim a seat with any other key are treated as
   * observers. Links stay as they are.
   */
  setSeats(seatKeys: readonly PublicKey[]): void;
  /** The newcomers that a validator has vouched for. They get links even if other newcomers have taken all places. */
  favour(keys: readonly PublicKey[]): void;
  /** P42: from now on, only these peers and the seats get links. Null lets every peer in again. */
  restrict(readers: Readers | null): void;
  /** False if the table has readers, and this session is not known to be one. */
  mayRead(session: SessionId): boolean;
  /** Peers whose link is gone are skipped. */
  send(to: readonly PeerId[], lane: Lane, bytes: Uint8Array): void;
  consumed(peer: PeerId, lane: Lane, bytes: number): void;
  /** Closes the link. After a provable fault, it also bans the neighbour for a while. */
  broken(peer: PeerId, reason: LinkDownReason): void;
  /** Runs heartbeats, timeouts and retries; called every TICK_MS. */
  tick(traffic?: PeersTraffic): void;
  /** Closes all links before it returns. */
  close(): void;
  /** Sessions with a healthy live link. */
  neighbours(): SessionId[];
  /** Those of them that have seats, if this tab has one: all these have links with each other. */
  meshed(): ReadonlySet<SessionId>;
  /** Sends on the `mesh` lane of the newest link; dropped if there is none or its queue is full. */
  sendMesh(outgoing: readonly { readonly to: SessionId; readonly bytes: Uint8Array }[]): void;
  /** Sends a signed dial message over the connection of an introduction, if there is one with this session. */
  sendIntroduced(to: SessionId, signal: Bytes): void;
  /** Calls the addresses that are due, without waiting for the next tick. */
  callContacts(): void;
}

/**
 * Offers under way at one time; the next one follows when a link is up. If 64 tabs made all of theirs at once, the answers
 * would come after the offers had been given up, and every tab would begin anew.
 */
const OFFERS_AT_ONCE = 8;
/** Seats dial when they see a presence; the other side sends a dial request only after this time for each such turn. */
const DIAL_REQUEST_AFTER_MS = 2_000;
/** So long a validator with wires waits for others to say that they have them too, before it dials by WebRTC. */
const TCP_FIRST_MS = 500;
/** Timeout from a dial request to the offer. */
const ASKED_MS = 5_000;
const STATS_MS = 2_000;

export function createPeers(deps: PeersDeps): Peers {
  const set = openPeerSet(deps);
  return {
    onPresence(presence) {
      if (set.isClosed) return;
      admitPresence(set, presence);
      admitUnknownPeer(set, presence.session);
      settle(set);
    },
    onLeft: (session) => dismiss(set.roster, session),
    onJoined() {
      for (const member of set.roster.members.values()) forgive(set.dials, keyOf(member));
    },
    onNetworkChange: () => onNetworkChange(set),
    onDialMessage(dialMessage) {
      if (set.isClosed) return "no-room";
      const verdict = onDialMessage(set, dialMessage);
      // A dial may have waited for the addresses in this dial message.
      if (set.tcp !== null && dialMessage.kind === "poke" && set.missing.has(dialMessage.from)) settle(set);
      // The link can end before the next tick.
      if (dialMessage.kind === "poke") rememberContacts(set);
      return verdict;
    },
    setSeats(seatKeys) {
      set.seats = new Set(seatKeys);
      // Seats may change hands while links stay: only what a member counts as is another (P28).
      for (const member of set.roster.members.values()) member.seatKey = seatKeyOf(set, member.claimedKey);
      rememberContacts(set);
      callContacts(set);
    },
    favour(keys) {
      set.vouched = new Set(keys);
    },
    restrict: (readers) => restrict(set, readers),
    mayRead: (session) => mayRead(set, set.roster.members.get(session)),
    send(to, lane, bytes) {
      for (const peer of to) {
        const peerLink = set.connections.get(peer)?.peerLink;
        if (peerLink?.isLive) peerLink.send(lane, bytes);
      }
    },
    consumed: (peer, lane, bytes) => set.connections.get(peer)?.peerLink.consumed(lane, bytes),
    broken(peer, reason) {
      const connection = set.connections.get(peer);
      if (connection !== undefined) drop(set, connection, reason);
    },
    tick: (traffic) => tick(set, traffic),
    close() {
      set.isClosed = true;
      for (const connection of [...set.connections.values()])
        drop(set, connection, { code: "shutdown", detail: "this tab closed the link" });
      for (const transport of [...set.introductions.keys()]) forgetIntroduction(set, transport);
      set.tcp?.end();
      set.server.close();
    },
    neighbours: () => [...new Set(wellConnections(set).map(({ member }) => member.session))],
    meshed() {
      const seats = isSeat(set) ? wellConnections(set).filter(({ member }) => member.seatKey !== null) : [];
      return new Set(seats.map(({ member }) => member.session));
    },
    sendMesh(outgoing) {
      if (outgoing.length === 0) return;
      const newest = new Map(wellConnections(set).map(({ member, peerLink }) => [member.session, peerLink]));
      // A link that ends while others are served sends nothing more.
      for (const { to, bytes } of outgoing) if (newest.get(to)?.isLive) newest.get(to)?.send("mesh", bytes);
    },
    sendIntroduced: (to, signal) => signalIntroduced(set, to, signal),
    callContacts: () => callContacts(set),
  };
}

/** Creates the peer set, and connects it to the wires and to its own events. */
function openPeerSet(deps: PeersDeps): PeerSet {
  const tcp = deps.openTcp?.({
    message: (id, transport, message) =>
      id === NO_CONNECTION
        ? onIntroduction(set, transport, message)
        : set.encrypted.get(id)?.receive(transport, message),
    lost(transport) {
      forgetIntroduction(set, transport);
      loseTransport(set, transport);
    },
  });
  const emit: PeersDeps["emit"] = (event) => {
    if (event.type === "introduced") retryAtOnce(set, event.presence.session);
    deps.emit(event);
    const linked = event.type === "linkUp" ? set.connections.get(event.peer) : undefined;
    // Each side of a link remembers the other's addresses (contacts.ts). The peer answers with its own.
    if (linked !== undefined && offers(deps.self.session, linked.member.session)) announceOn(set, linked);
    if (event.type === "linkUp") reportRelayUse(set);
    if (event.type === "linkUp" || event.type === "introduced") settle(set);
  };
  const set: PeerSet = createPeerSet({ ...deps, emit, path: withProof(deps.path, deps.proof) }, tcp ?? null);
  return set;
}

/** A known session has been introduced, so a dial to it need not wait for signals that were lost on other routes. */
function retryAtOnce(set: PeerSet, session: SessionId): void {
  const member = set.roster.members.get(session);
  if (member === undefined) return;
  forgive(set.dials, keyOf(member));
  set.asked.delete(session);
  if (!offers(set.deps.self.session, session)) return;
  for (const attempt of connectionsTo(set, session).filter(({ peerLink }) => !peerLink.isLive)) {
    if (set.encrypted.has(attempt.id)) attempt.peerLink.repeat();
    else drop(set, attempt, REPLACED);
  }
}

const wellConnections = (set: PeerSet): Connection[] =>
  liveConnections(set).filter(({ peerLink }) => peerLink.health === "well");

/** The key if it has a seat; in the lobby everybody who claims one has. */
const seatKeyOf = ({ seats }: PeerSet, claimed: PublicKey | null): PublicKey | null =>
  claimed !== null && (seats === null || seats.has(claimed)) ? claimed : null;

function admitPresence(set: PeerSet, presence: MeshPresence): void {
  const inUse = (session: SessionId): boolean => connectionsTo(set, session).length > 0;
  const before = set.roster.members.get(presence.session);
  admit(set.roster, presence, inUse, seatKeyOf(set, presence.seatKey));
  if (before === undefined) return welcomeBack(set, presence.session);
  if (before.claimedKey === presence.seatKey) return;
  // The worker was told another seat key for this link.
  for (const connection of connectionsTo(set, presence.session))
    drop(set, connection, { code: "replaced", detail: "the peer now claims a different seat" });
}

/**
 * Without the server, a process is not told that a validator has stopped, and backs off from its dead session. The
 * validator's next session must not inherit that backoff. A replayed presence is older, and so has no such effect.
 */
function welcomeBack(set: PeerSet, session: SessionId): void {
  const member = set.tcp === null ? undefined : current(set.roster).find((each) => each.session === session);
  if (member !== undefined) forgive(set.dials, keyOf(member));
}

function tick(set: PeerSet, traffic?: PeersTraffic): void {
  const { deps } = set;
  for (const connection of [...set.connections.values()]) connection.peerLink.tick(traffic?.get(peerOf(connection)));
  tickTransports(set);
  watchSilence(set);
  fallBack(set);
  reportRelayUse(set);
  reportNear(set);
  forgetEarly(set);
  turnStrangersAway(set);
  settle(set);
  retryDirectly(set);
  expireIntroductions(set);
  rememberContacts(set);
  callContacts(set);
  reviewIdle(set);
  const nowMs = deps.world.nowMs();
  if (nowMs - set.reportedAtMs < STATS_MS) return;
  set.reportedAtMs = nowMs;
  deps.emit({ type: "stats", links: liveConnections(set).map(statsOf) });
}

function reportNear(set: PeerSet): void {
  for (const connection of liveConnections(set)) {
    if (connection.isToldNear || !connection.peerLink.isNear) continue;
    connection.isToldNear = true;
    set.deps.emit({ type: "near", peer: peerOf(connection) });
  }
}

const statsOf = (connection: Connection): LinkStats => ({ peer: peerOf(connection), ...connection.peerLink.stats() });

/** Dials wanted peers that lack a connection; called whenever presences or connections may have changed. */
function settle(set: PeerSet): void {
  if (set.isClosed) return;
  const { deps, asked, missing, dials } = set;
  const nowMs = deps.world.nowMs();
  for (const [session, atMs] of asked) if (nowMs - atMs >= ASKED_MS) giveUpAsking(set, session);
  const connections = [...set.connections.values()];
  const own = sessionsOf(connections.filter(({ purpose }) => purpose === "wanted"));
  const connected = sessionsOf(connections.filter(({ peerLink }) => peerLink.health === "well"));
  const targets = wanted(deps.proof ? { ...deps.self, linksWithAll: true } : deps.self, dialable(set), {
    isLinked: (session) => asked.has(session) || own.has(session),
    isUp: (session) => connected.has(session),
    mayTry: (member) => isDue(dials, keyOf(member), nowMs),
    failures: (member) => failuresOf(dials, keyOf(member)),
  });
  const lacking = targets.filter(({ session }) => !connected.has(session));
  for (const session of [...missing.keys()])
    if (!lacking.some((member) => member.session === session)) missing.delete(session);
  if (lacking.length > 0) wake(set);
  let room = OFFERS_AT_ONCE - offersUnderWay(set);
  for (const member of lacking) {
    if (!missing.has(member.session)) missing.set(member.session, nowMs);
    if (!isDue(dials, keyOf(member), nowMs)) continue;
    if (!offers(deps.self.session, member.session)) askForOffer(set, member, lacking.length);
    else {
      askForAddresses(set, member);
      if (!mayHaveTcp(set, member) && room > 0 && connect(set, member, "wanted") !== undefined) room--;
    }
  }
}

const sessionsOf = (connections: readonly Connection[]): ReadonlySet<SessionId> =>
  new Set(connections.map(({ member }) => member.session));

/** An attempt beside a relayed link, or beside its fallback, keeps no other peer waiting. */
const offersUnderWay = (set: PeerSet): number =>
  [...set.connections.values()].filter(
    ({ member: { session }, peerLink, hasFallback }) =>
      !peerLink.isLive && !hasFallback && offers(set.deps.self.session, session) && !isLinked(set, session),
  ).length;

/**
 * True while this process waits for the peer's addresses. A process announces them at once, but the processes of a large table
 * may share a busy machine, which WebRTC attempts between them would slow down further. A seat in a tab ends the wait with its
 * own dial request.
 */
function mayHaveTcp(set: PeerSet, { session, seatKey }: Member): boolean {
  const { tcp, missing, addresses, roster, deps } = set;
  if (introductionOf(set, session) !== undefined) return false;
  const turns = Math.ceil(roster.members.size / OFFERS_AT_ONCE);
  const waitMs = turns > 1 && isSeat(set) && seatKey !== null ? ASKED_MS : TCP_FIRST_MS * turns;
  return tcp !== null && !addresses.has(session) && deps.world.nowMs() - (missing.get(session) ?? 0) < waitMs;
}

/**
 * A seat announces its addresses unasked only to other seats. A newcomer counts as a seat until it has the genesis, so it
 * may have to ask after its first dial.
 */
function askForAddresses(set: PeerSet, member: Member): void {
  const isUnknown = !set.addresses.get(member.session) && introductionOf(set, member.session) === undefined;
  if (isUnknown && !isSeat(set) && member.seatKey !== null) announceAddresses(set, member);
}

/** @param lacking how many seats may have as many others to dial before this one */
function askForOffer(set: PeerSet, member: Member, lacking: number): void {
  const { deps, asked, missing } = set;
  const nowMs = deps.world.nowMs();
  const sinceMs = missing.get(member.session) ?? nowMs;
  // Seats dial other seats unasked. All others have to send a dial request at once.
  const expectedMs = DIAL_REQUEST_AFTER_MS * Math.ceil(lacking / OFFERS_AT_ONCE);
  const isExpected = set.tcp === null && isSeat(set) && member.seatKey !== null && nowMs - sinceMs < expectedMs;
  if ((isExpected && !hasJustMoved(set)) || asked.has(member.session)) return;
  asked.set(member.session, nowMs);
  requestDial(set, member);
}

function giveUpAsking(set: PeerSet, session: SessionId): void {
  const { deps, asked, dials, roster } = set;
  asked.delete(session);
  const member = roster.members.get(session);
  if (member !== undefined && !isConnected(set, session))
    failed(dials, keyOf(member), false, chance(deps.world), deps.world.nowMs());
}
