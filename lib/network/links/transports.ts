/**
 * The ways of encrypted links, in order of preference: TCP, between validators without a browser; the server (relayClient.ts);
 * a neighbour that has direct links with both ends. Neighbours come last, because one tab could otherwise carry all links of a
 * table, and stop the table by falling asleep. A neighbour passes on what it cannot read, and does so for seats only.
 */
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { TICK_MS } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import { ROUTE } from "@/lib/network/signaling/relayPacket";
import { createEncryptedLink, type EncryptedLink, type Transports } from "./encryptedLink";
import { introductionOf } from "./introductions";
import { type Connection, connectionsTo, isLinked, isSeat, isSound, liveConnections, type PeerSet } from "./peerSet";
import type { ConnectionId, LinkFactory } from "./ports";
import { SERVER } from "./relayClient";
import type { Member } from "./roster";

const SESSION_BYTES = 32;
/** Of a message of the `forwarded` lane: the route, a session, and the id of the connection between both ends. */
const HEADER_BYTES = 1 + SESSION_BYTES + 16;
/** The server is asked so many times, in about two seconds, before the neighbours, because both sockets may have to open. */
const SERVER_FINDS = 4;

/** Makes this end of an encrypted link with `member`. */
export const encryptedLinks =
  (set: PeerSet, member: Member, id: ConnectionId, allowsRarePings: boolean): LinkFactory =>
  (initiator, events) => {
    const { tcp, direct, server, addresses, deps } = set;
    const to = member.session;
    const header = headerOf(ROUTE.onward, to, id);
    const route = server.route(to, id, () => link);
    let indirectFinds = 0;
    const transports: Transports = {
      find() {
        const introduction = introductionOf(set, to);
        if (introduction !== undefined) return [introduction.transport];
        const wired = tcp?.dial(addresses.get(to) ?? "", id) ?? [];
        const leavesNeighbour = connectionsTo(set, to).some((each) => isSound(each) && usesNeighbour(set, each));
        if (!leavesNeighbour && !mayGoIndirectly(set, member, id)) return wired;
        server.prepare();
        if (leavesNeighbour) return [...wired, SERVER];
        const waitsForServer = indirectFinds++ < SERVER_FINDS && server.isUsable;
        return [...wired, SERVER, ...(waitsForServer ? [] : neighboursFor(set, member))];
      },
      allowsRarePings,
      send(transport, message) {
        if (transport === SERVER) return route.send(message);
        if (direct.has(transport as SessionId)) return say(set, transport as SessionId, header, message);
        return tcp?.send(transport, id, message) ?? false;
      },
      isIndirect: (transport) => isIndirectTransport(set, transport),
      isWatched: (transport) => transport === SERVER,
      close() {
        route.close();
        tcp?.close(id);
      },
    };
    const link: EncryptedLink = createEncryptedLink(initiator, events, transports, deps.channelHalf(), deps.world);
    set.encrypted.set(id, link);
    // The socket opens while the offer and the answer travel.
    if (tcp === null || !addresses.get(to)) server.prepare();
    return link;
  };

/** A process first gives TCP some time. A peer with a healthy link needs no further relay. */
const mayGoIndirectly = (set: PeerSet, member: Member, id: ConnectionId): boolean =>
  !isLinked(set, member.session) &&
  (set.tcp === null || set.pathless.has(member) || set.connections.get(id)?.peerLink.isOverdue === true);

/** Without a neighbour whose link to this peer has fallen silent, because that neighbour may withhold the messages. */
function neighboursFor(set: PeerSet, { session, seatKey }: Member): SessionId[] {
  if (!isSeat(set) || seatKey === null) return [];
  const silent = connectionsTo(set, session).map((each) => transportOf(set, each));
  return [...set.direct].flatMap(([neighbour, { member }]) =>
    member.seatKey === null || neighbour === session || silent.includes(neighbour) ? [] : [neighbour],
  );
}

/** A message of the `forwarded` lane. What cannot be passed on is said to come back. */
export function onForwarded(set: PeerSet, { member }: Connection, message: Bytes): void {
  if (message.length < HEADER_BYTES) return;
  const from = member.session;
  const session = toHex(message.subarray(1, 1 + SESSION_BYTES)) as SessionId;
  const id = toHex(message.subarray(1 + SESSION_BYTES, HEADER_BYTES));
  const rest = message.subarray(HEADER_BYTES);
  if (message[0] === ROUTE.onward) {
    const target = set.direct.get(session)?.member;
    const isServed = isSeat(set) && member.seatKey !== null && target !== undefined && target.seatKey !== null;
    const isSent = isServed && say(set, session, headerOf(ROUTE.arrived, from, id), rest);
    if (!isSent) say(set, from, headerOf(ROUTE.none, session, id), NOTHING);
    return;
  }
  // An id belongs to one pair of sessions, so nobody else can end or feed the link.
  if (set.connections.get(id)?.member.session !== session) return;
  if (message[0] === ROUTE.arrived) set.encrypted.get(id)?.receive(from, rest);
  else if (message[0] === ROUTE.none) set.encrypted.get(id)?.lost(from);
}

/** Whether a link goes through a neighbour or the server. */
export const isIndirect = (set: PeerSet, connection: Connection): boolean =>
  isIndirectTransport(set, transportOf(set, connection) ?? "");

export const usesNeighbour = (set: PeerSet, connection: Connection): boolean =>
  isIndirect(set, connection) && transportOf(set, connection) !== SERVER;

const isIndirectTransport = ({ direct }: PeerSet, transport: string): boolean =>
  transport === SERVER || direct.has(transport as SessionId);

const transportOf = ({ encrypted }: PeerSet, { id }: Connection): string | null => encrypted.get(id)?.transport ?? null;

/** The ways count their timeouts in pulses. A page that was busy gets many pulses at once, and those count as one. */
export function tickTransports(set: PeerSet): void {
  const nowMs = set.deps.world.nowMs();
  if (nowMs - set.countedAtMs < TICK_MS / 2) return;
  set.countedAtMs = nowMs;
  for (const link of [...set.encrypted.values()]) link.tick();
  set.server.tick();
}

/** Tells the page which links go through the server, if that has changed. */
export function reportRelayUse(set: PeerSet): void {
  const throughServer = liveConnections(set).filter((each) => transportOf(set, each) === SERVER);
  const [sessions, { error }] = [throughServer.map(({ member }) => member.session), set.server];
  const told = sessions.join() + (error ?? "");
  if (told === set.reportedRelayUse) return;
  set.reportedRelayUse = told;
  set.deps.emit({ type: "serverWay", sessions, error });
}

/** Ends the links that go by a way. */
export function loseTransport(set: PeerSet, transport: string): void {
  for (const link of [...set.encrypted.values()]) link.lost(transport);
}

const NOTHING = new Uint8Array(0);

function say({ direct }: PeerSet, to: SessionId, header: Bytes, rest: Uint8Array): boolean {
  const link = direct.get(to)?.peerLink;
  return link?.isLive === true && link.send("forwarded", concatBytes(header, rest));
}

const headerOf = (route: number, session: SessionId, id: ConnectionId): Bytes =>
  concatBytes(Uint8Array.of(route), fromHex(session), fromHex(id));
