/**
 * Makes and ends connections. Of several connections to one neighbour the newest live one stays; the old one is closed
 * only when its replacement is live.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { LinkDownReason } from "@/lib/network/meshPort";
import { failed, held, LIVE_MAX, spend } from "./dials";
import { slownessOf } from "./heartbeat";
import { wake } from "./idle";
import { introductionOf } from "./introductions";
import type { Lane } from "./lanes";
import { createPeerLink, type PeerLink } from "./peerLink";
import {
  type Connection,
  chance,
  connectionsTo,
  isConnected,
  isLinked,
  isSeat,
  isSound,
  keyOf,
  type PeerSet,
  type Purpose,
  peerClassOf,
  peerOf,
  seatCount,
} from "./peerSet";
import type { ConnectionId } from "./ports";
import { type Member, supersedes } from "./roster";
import { encryptedBody, withFeatures } from "./sdp";
import { offers } from "./topology";
import { encryptedLinks, isIndirect, loseTransport, onForwarded, usesNeighbour } from "./transports";

/**
 * When a direct link is tried again in place of a relayed one. The first retry leaves a new table time to start, and the pause
 * doubles after each. Retries with different peers are `apart`, because a WebRTC attempt takes much CPU time.
 */
const RETRY_MS = { first: 30_000, max: 240_000, apart: 3_000 };
/** A link that lived this long resets the failure count of its neighbour. */
const STABLE_MS = 10_000;

/**
 * Starts a connection; undefined if a budget is used up, or if the offer needs WebRTC and this process has none.
 * @param offer the received offer; absent when this side offers
 */
export function connect(
  set: PeerSet,
  member: Member,
  purpose: Purpose,
  offer?: { readonly id: ConnectionId; readonly generation: number; readonly isEncrypted: boolean },
  isEncrypted = offer?.isEncrypted ?? needsEncrypted(set, member),
): Connection | undefined {
  const { deps, connections } = set;
  const { self, openData, keys, world, path } = deps;
  // A fallback is part of the WebRTC attempt beside which it is made.
  const slow = isEncrypted ? withoutFallback(set, member) : undefined;
  if (slow === undefined && !takeBudget(set, member, isEncrypted)) return undefined;
  if (slow !== undefined) slow.hasFallback = true;
  const id = offer?.id ?? toHex(world.randomBytes(16));
  const role = offer === undefined ? "offerer" : "answerer";
  const allowsRarePings = slow !== undefined || (deps.links === null && !isDialable(set, member));
  const links = isEncrypted ? encryptedLinks(set, member, id, allowsRarePings) : deps.links;
  if (links === null) {
    // An answer of the wrong type ends the peer's WebRTC attempt at once, and its next attempt is an encrypted link.
    path.send(member.session, "answer", id, withFeatures(encryptedBody(toHex(world.randomBytes(32)))));
    return undefined;
  }
  const reporting = (): Connection => present(connections.get(id), "the connection that reports");
  const peerLink: PeerLink = createPeerLink(
    {
      connectionId: id,
      role,
      self: self.session,
      remote: member.session,
      links,
      openData,
      keys,
      world,
      isMutual: isSeat(set) && member.seatKey !== null,
      slowness: () => slownessOf(seatCount(set)),
    },
    {
      signal: (kind, body) =>
        path.send(member.session, kind, id, kind === "candidate" ? body : withFeatures(body, peerLink.isDirect)),
      stirred: () => wake(set),
      live: () => onLive(set, reporting()),
      message: (lane, bytes) => onMessage(set, reporting(), lane, bytes),
      ended: (reason) => onEnded(set, reporting(), reason),
    },
  );
  // If the WebRTC attempt succeeds after all, it replaces its fallback.
  const generation = slow === undefined ? (offer?.generation ?? ++set.dialled) : slow.generation - 0.5;
  const connection: Connection = {
    id,
    member,
    purpose,
    generation,
    peerLink,
    madeAtMs: world.nowMs(),
    liveSinceMs: null,
    neededAtMs: world.nowMs(),
    retryMs: RETRY_MS.first,
    hasRetriedServer: false,
    hasFallback: false,
    beside: slow,
    isToldNear: false,
  };
  connections.set(id, connection);
  wake(set);
  return connection;
}

function takeBudget(set: PeerSet, member: Member, isEncrypted: boolean): boolean {
  // A WebRTC attempt and its fallback take one place.
  const places = [...set.connections.values()].filter(({ beside }) => !beside || !set.connections.has(beside.id));
  if (places.length + reservedFrom(set, member) >= LIVE_MAX) return false;
  const isOptional = !isEncrypted && isIndirectTo(set, member);
  return spend(set.dials, keyOf(member), peerClassOf(set, member), set.deps.world.nowMs(), isOptional);
}

const isIndirectTo = (set: PeerSet, { session }: Member): boolean =>
  connectionsTo(set, session).some((each) => isSound(each) && isIndirect(set, each));

/** The WebRTC attempt with this peer that is under way, unless it has a fallback already. */
const withoutFallback = (set: PeerSet, { session }: Member): Connection | undefined =>
  connectionsTo(set, session).find(
    ({ id, peerLink, hasFallback }) => !peerLink.isLive && !hasFallback && !set.encrypted.has(id),
  );

/** Offers an encrypted link beside each WebRTC attempt that finds no path. The attempt goes on. */
export function fallBack(set: PeerSet): void {
  for (const each of [...set.connections.values()]) {
    const { member, peerLink, purpose } = each;
    if (!peerLink.isOverdue || each !== withoutFallback(set, member) || isLinked(set, member.session)) continue;
    set.pathless.set(member, "webrtc");
    connect(set, member, purpose);
  }
}

/** Dials one peer directly whose relayed link is due for that. Beside a link through a neighbour, every other retry asks the server. */
export function retryDirectly(set: PeerSet): void {
  const nowMs = set.deps.world.nowMs();
  if (nowMs - set.retriedAtMs < RETRY_MS.apart) return;
  for (const each of set.connections.values()) {
    const { member, liveSinceMs, retryMs } = each;
    const isDue = liveSinceMs !== null && nowMs - liveSinceMs >= retryMs && isIndirect(set, each);
    if (!isDue || !offers(set.deps.self.session, member.session)) continue;
    const hasDirectTransport = set.deps.links !== null || isDialable(set, member);
    const asksServer = usesNeighbour(set, each) && !(hasDirectTransport && each.hasRetriedServer);
    if (connectionsTo(set, member.session).length > 1 || !(hasDirectTransport || asksServer)) continue;
    each.hasRetriedServer = asksServer;
    each.retryMs = nowMs - liveSinceMs + Math.min(nowMs - liveSinceMs, RETRY_MS.max);
    set.retriedAtMs = nowMs;
    return void connect(set, member, each.purpose, undefined, asksServer || needsEncrypted(set, member));
  }
}

/** Ends a connection from this side. */
export function drop(set: PeerSet, connection: Connection, reason: LinkDownReason): void {
  connection.peerLink.close();
  onEnded(set, connection, reason);
}

/**
 * Whether a link that this tab begins does without WebRTC. TCP comes first where there is an address to dial, and otherwise
 * WebRTC. After an attempt that found no path, the other kind is tried.
 */
export function needsEncrypted(set: PeerSet, member: Member): boolean {
  if (set.deps.links === null || introductionOf(set, member.session) !== undefined) return true;
  // The first release has no encrypted links.
  if (!set.addresses.has(member.session)) return false;
  const last = set.pathless.get(member);
  if (isIndirectTo(set, member)) return last !== "encrypted" && isDialable(set, member);
  return last === undefined ? isDialable(set, member) : last === "webrtc";
}

/** Whether the peer has announced an address that this process dials by TCP. */
export const isDialable = ({ tcp, addresses }: PeerSet, { session }: Member): boolean =>
  tcp !== null && tcp.dialable(addresses.get(session) ?? "").length > 0;

export const REPLACED: LinkDownReason = { code: "replaced", detail: "a newer connection replaced this one" };

/** How many connections an observer must leave free: one for each present seat that has none. */
function reservedFrom(set: PeerSet, member: Member): number {
  const { roster, connections } = set;
  if (member.seatKey !== null || !isSeat(set)) return 0;
  const connected = new Set([...connections.values()].map((each) => each.member.seatKey));
  const present = [...roster.members.values()].filter(({ isPresent }) => isPresent);
  return new Set(present.map(({ seatKey }) => seatKey).filter((key) => key !== null && !connected.has(key))).size;
}

function onLive(set: PeerSet, connection: Connection): void {
  const { deps, connections } = set;
  const others = [...connections.values()].filter((other) => other !== connection);
  const isLate = others.some((other) => other.peerLink.isLive && replaces(other, connection));
  if (isLate) return drop(set, connection, REPLACED);
  connection.liveSinceMs = deps.world.nowMs();
  if (!isIndirect(set, connection)) {
    set.direct.set(connection.member.session, connection);
    set.pathless.delete(connection.member);
  }
  set.asked.delete(connection.member.session);
  // The claimed key: who has none of the seats may get one while the link lives.
  const { session, claimedKey: seatKey } = connection.member;
  const { isDirect: direct } = connection.peerLink;
  deps.emit({ type: "linkUp", peer: peerOf(connection), session, seatKey, direct });
  for (const other of others) if (replaces(connection, other)) drop(set, other, REPLACED);
}

const replaces = (newer: Connection, older: Connection): boolean =>
  newer.member.session === older.member.session
    ? newer.generation > older.generation
    : supersedes(newer.member, older.member);

function onMessage(set: PeerSet, connection: Connection, lane: Lane, bytes: Bytes): void {
  const { deps } = set;
  if (lane === "forwarded") onForwarded(set, connection, bytes);
  else if (lane === "mesh") deps.onMeshMessage(connection.member.session, bytes);
  else deps.emit({ type: "bytes", peer: peerOf(connection), priority: lane, bytes });
}

function onEnded(set: PeerSet, connection: Connection, reason: LinkDownReason): void {
  const { deps, dials, connections, encrypted, direct, pathless } = set;
  const { member, liveSinceMs, beside } = connection;
  const { session, seatKey } = member;
  const nowMs = deps.world.nowMs();
  connections.delete(connection.id);
  const kind = encrypted.delete(connection.id) ? "encrypted" : "webrtc";
  if (direct.get(session) === connection) direct.delete(session);
  if (liveSinceMs !== null && nowMs - liveSinceMs >= STABLE_MS) held(dials, keyOf(member));
  const isOurs = reason.code === "replaced" || reason.code === "shutdown";
  // An attempt beside a link or another attempt says nothing about whether the peer can be reached.
  const isFailure = !isOurs && (liveSinceMs !== null || reason.code === "fault" || !isConnected(set, session));
  const lacksPath = !isOurs && beside === undefined && connection.peerLink.lacksPath;
  const hasUntriedTransport = lacksPath && kind === "webrtc" && !pathless.has(member) && set.addresses.has(session);
  if (lacksPath && direct.get(session)?.peerLink.health !== "well") pathless.set(member, kind);
  // The backoff starts after WebRTC has had its turn too, so that a relay that never works does not halve WebRTC's attempts.
  const isWebRtcNext = lacksPath && kind === "encrypted" && !needsEncrypted(set, member);
  const isBlamed = reason.code === "fault";
  if (isBlamed || (isFailure && !isWebRtcNext)) failed(dials, keyOf(member), isBlamed, chance(deps.world), nowMs);
  // While the WebRTC attempt goes on, no other dial would replace a fallback that was lost.
  if (beside !== undefined && liveSinceMs !== null && !isBlamed) beside.hasFallback = false;
  if (liveSinceMs !== null) deps.emit({ type: "linkDown", peer: peerOf(connection), reason });
  else if (isFailure && !hasUntriedTransport) deps.emit({ type: "unreached", session, seatKey, reason });
  if (!direct.has(session)) loseTransport(set, session);
}
