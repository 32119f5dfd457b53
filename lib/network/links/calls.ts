/**
 * Handles dial messages addressed to this tab: offers, answers, candidates and dial requests (kind `poke`). The
 * caller has verified signature and addressee; every other check is made here and reported as a verdict.
 */
import { dropOldest, remember } from "@/lib/base/recent";
import type { SessionId } from "@/lib/network/signaling/fields";
import { connect, drop, isDialable, needsEncrypted, REPLACED } from "./connections";
import { isBanned } from "./dials";
import { CONNECT_MS } from "./negotiation";
import {
  type Connection,
  connectionsTo,
  isSeat,
  isStranger,
  keyOf,
  type PeerSet,
  type Purpose,
  peerClassOf,
  reachesSeat,
  servedCount,
} from "./peerSet";
import { type MeshDialMessage, NO_CONNECTION } from "./ports";
import { holdDial, onNotice } from "./readers";
import { isFirst } from "./replay";
import type { Member } from "./roster";
import { isEncryptedBody, offersEncryption } from "./sdp";
import { isOwnSeat, offers, serves } from "./topology";

/** The result of a dial message. Only "taken", "unknown-peer" and "not-reader" change state. */
export type Verdict =
  | "taken"
  /** No presence of its sender is known yet; the dial message is kept for UNKNOWN_PEER_MS. */
  | "unknown-peer"
  | "replayed"
  /** An offer from the side that must not offer, or a dial request from the side that should offer. */
  | "wrong-side"
  /** The connection does not exist, or belongs to another peer. */
  | "no-such-connection"
  /** Its sender is banned after a provable fault. */
  | "banned"
  /** No room for another observer, or no budget for another connection. */
  | "no-room"
  /** The table has readers, and the sender is not known to be one. It will be told so (readers.ts). */
  | "not-reader"
  /** There is a recent connection already. */
  | "already-connected";

/** A live link younger than this is kept: the dial request may have been sent before it came up. */
const YOUNG_LINK_MS = 3_000;
const EARLY_CONNECTIONS_MAX = 64;
const EARLY_CANDIDATES_MAX = 16;
/** An offer may arrive before the presence of its sender, because they can take different routes. All seats dial at once. */
const UNKNOWN_PEERS_MAX = 64;
const UNKNOWN_PEER_MESSAGES_MAX = 16;
const UNKNOWN_PEER_MS = 5_000;
/** More than a room has sessions. */
const ADDRESSES_KNOWN_MAX = 256;

export function onDialMessage(set: PeerSet, dialMessage: MeshDialMessage): Verdict {
  const { deps, roster, dials } = set;
  const member = roster.members.get(dialMessage.from);
  if (member === undefined) return keepUnknownPeer(set, dialMessage);
  if (!isFirst(member.dialMessages, dialMessage.seq)) return "replayed";
  if (isBanned(dials, keyOf(member), deps.world.nowMs())) return "banned";
  noteAddresses(set, dialMessage);
  switch (dialMessage.kind) {
    case "offer":
      return onOffer(set, member, dialMessage);
    case "answer":
    case "candidate":
      return onReply(set, member, dialMessage);
    case "poke":
      return onRequestToDial(set, member, dialMessage);
  }
}

/** Sends a dial request, which announces the addresses of a process with wires. */
export function requestDial({ deps, tcp, told }: PeerSet, member: Member): void {
  told.add(member);
  deps.path.send(member.session, "poke", NO_CONNECTION, tcp?.addresses ?? "");
}

/** Announces the addresses of a process with wires, unless the peer has been sent them before. */
export function announceAddresses(set: PeerSet, member: Member): void {
  if (set.tcp !== null && !set.told.has(member)) requestDial(set, member);
}

/**
 * Announces the addresses once on each link, because earlier announcements may have been lost. The message names the link,
 * so that the peer does not take it for a dial request.
 */
export function announceOn({ deps, tcp, told }: PeerSet, connection: Connection): void {
  if (tcp === null || told.has(connection)) return;
  told.add(connection).add(connection.member);
  deps.path.send(connection.member.session, "poke", connection.id, tcp.addresses);
}

/** Handles the dial messages that arrived before the presence of their sender. */
export function admitUnknownPeer(set: PeerSet, session: SessionId): void {
  const unknownPeer = set.unknownPeers.get(session);
  set.unknownPeers.delete(session);
  for (const dialMessage of unknownPeer?.dialMessages ?? []) onDialMessage(set, dialMessage);
}

/** Drops candidates whose offer never came, and dial messages whose sender never announced itself. */
export function forgetEarly({ early, unknownPeers, deps }: PeerSet): void {
  const nowMs = deps.world.nowMs();
  for (const [id, { atMs }] of early) if (nowMs - atMs >= CONNECT_MS) early.delete(id);
  for (const [session, { atMs }] of unknownPeers) if (nowMs - atMs >= UNKNOWN_PEER_MS) unknownPeers.delete(session);
}

function keepUnknownPeer({ unknownPeers, deps }: PeerSet, dialMessage: MeshDialMessage): Verdict {
  const unknownPeer = unknownPeers.get(dialMessage.from) ?? { atMs: deps.world.nowMs(), dialMessages: [] };
  if (unknownPeer.dialMessages.length < UNKNOWN_PEER_MESSAGES_MAX) unknownPeer.dialMessages.push(dialMessage);
  unknownPeers.set(dialMessage.from, unknownPeer);
  dropOldest(unknownPeers, UNKNOWN_PEERS_MAX);
  return "unknown-peer";
}

function onOffer(set: PeerSet, member: Member, offer: MeshDialMessage): Verdict {
  const { connectionId, seq, body } = offer;
  if (offers(set.deps.self.session, member.session)) return "wrong-side";
  const known = set.connections.get(connectionId);
  if (known !== undefined) {
    // Whoever repeats an offer has not got the answer.
    if (known.member.session === member.session) known.peerLink.repeat();
    return "replayed";
  }
  const purpose = purposeOf(set, member);
  if (purpose === undefined) return refuse(set, member, () => onOffer(set, member, offer));
  const earlier = connectionsTo(set, member.session);
  const connection = connect(set, member, purpose, {
    id: connectionId,
    generation: seq,
    isEncrypted: isEncryptedBody(body),
  });
  if (connection === undefined) return "no-room";
  // The offerer has given up these attempts, except one to which this is the fallback. A live link stays until the new one is live.
  for (const attempt of earlier)
    if (!attempt.peerLink.isLive && attempt.generation !== connection.generation + 0.5) drop(set, attempt, REPLACED);
  connection.peerLink.signal("offer", body);
  const early = set.early.get(connectionId);
  set.early.delete(connectionId);
  if (early?.from === member.session)
    for (const candidate of early.bodies) connection.peerLink.signal("candidate", candidate);
  return "taken";
}

function onReply(set: PeerSet, member: Member, { kind, connectionId, body }: MeshDialMessage): Verdict {
  if (kind === "answer" && connectionId === NO_CONNECTION) {
    onNotice(set, member, body);
    return "taken";
  }
  const connection = set.connections.get(connectionId);
  if (connection === undefined && kind === "candidate") return keepEarly(set, member.session, connectionId, body);
  if (connection?.member.session !== member.session) return "no-such-connection";
  connection.peerLink.signal(kind === "answer" ? "answer" : "candidate", body);
  return "taken";
}

/** Candidates may overtake the offer they belong to. */
function keepEarly({ early, deps }: PeerSet, from: SessionId, connectionId: string, body: string): Verdict {
  if (offers(deps.self.session, from)) return "no-such-connection";
  const kept = early.get(connectionId) ?? { from, atMs: deps.world.nowMs(), bodies: [] };
  if (kept.from !== from || kept.bodies.length >= EARLY_CANDIDATES_MAX) return "no-such-connection";
  kept.bodies.push(body);
  early.set(connectionId, kept);
  dropOldest(early, EARLY_CONNECTIONS_MAX);
  return "taken";
}

/** Who understands encrypted links says so in offers and answers; who has wires tells the addresses in a dial request. */
function noteAddresses({ addresses }: PeerSet, { from, kind, body }: MeshDialMessage): void {
  if (kind === "poke" && body !== "") remember(addresses, from, body, ADDRESSES_KNOWN_MAX);
  else if (!addresses.has(from) && offersEncryption(body)) remember(addresses, from, "", ADDRESSES_KNOWN_MAX);
}

function onRequestToDial(set: PeerSet, member: Member, { connectionId, body }: MeshDialMessage): Verdict {
  const named = set.connections.get(connectionId);
  if (named?.member.session === member.session) {
    announceOn(set, named);
    return "taken";
  }
  // The side that offers sends a `poke` only to exchange addresses.
  if (body !== "" && !offers(set.deps.self.session, member.session)) announceAddresses(set, member);
  return onDialRequest(set, member);
}

function onDialRequest(set: PeerSet, member: Member): Verdict {
  if (!offers(set.deps.self.session, member.session)) return "wrong-side";
  const purpose = purposeOf(set, member);
  if (purpose === undefined) return refuse(set, member, () => onDialRequest(set, member));
  // Addresses that come late end an attempt by WebRTC, whose link would stay and cost far more CPU time.
  if (isDialable(set, member) && needsEncrypted(set, member))
    for (const attempt of connectionsTo(set, member.session))
      if (!attempt.peerLink.isLive && !set.encrypted.has(attempt.id)) drop(set, attempt, REPLACED);
  const earlier = connectionsTo(set, member.session);
  // The other side has no connection: our offer may be lost, or still on its way.
  for (const { peerLink } of earlier) peerLink.repeat();
  if (earlier.some((connection) => isNew(set, connection))) return "already-connected";
  // The other side may have moved to another network. No relay is tried while the old link counts as healthy.
  for (const { peerLink } of earlier) peerLink.probe();
  return connect(set, member, purpose) === undefined ? "no-room" : "taken";
}

function refuse(set: PeerSet, member: Member, retry: () => void): Verdict {
  if (!isStranger(set, member)) return "no-room";
  holdDial(set, member, retry);
  return "not-reader";
}

/** Whether a dial request may have been sent before this connection was up. */
const isNew = ({ deps }: PeerSet, { liveSinceMs }: Connection): boolean =>
  liveSinceMs === null || deps.world.nowMs() - liveSinceMs < YOUNG_LINK_MS;

/** The purpose of a connection that the other side asks for; undefined if it is refused. */
function purposeOf(set: PeerSet, member: Member): Purpose | undefined {
  const { self } = set.deps;
  if (isOwnSeat(self, member.seatKey)) return undefined;
  if (set.asked.has(member.session) || (isSeat(set) && member.seatKey !== null)) return "wanted";
  const current = connectionsTo(set, member.session)[0];
  if (current !== undefined) return current.purpose;
  if (isStranger(set, member)) return undefined;
  return serves(self, member, servedCount(set, peerClassOf(set, member)), reachesSeat(set)) ? "served" : undefined;
}
