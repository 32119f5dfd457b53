/**
 * The packets of the server's relay, one in each binary WebSocket message. The header is short, because most packets carry only
 * one vote. The relay reads the route and the peer, and cannot decrypt the rest.
 *
 *     route (1 byte) | peer (8 bytes) | link (4 bytes) | a message of an encrypted link
 */
import type { RoomCode, SessionId, StreamId } from "./fields";

/** The first byte of a packet. A neighbour that relays uses the same values. */
export const ROUTE = {
  /** To be passed on to the named peer. */
  onward: 1,
  /** Passed on from the named peer. */
  arrived: 2,
  /** The relay has no route to the named peer. The packet ends after its header. */
  none: 3,
} as const;

/** The peer is named by the start of its session key. Finding another key with the same start takes 2⁶⁴ attempts. */
export const PEER_BYTES = 8;
/** The link is named by the start of its connection ID, which only has to differ among the links of two peers. */
export const LINK_BYTES = 4;
export const PACKET_HEADER_BYTES = 1 + PEER_BYTES + LINK_BYTES;
/** The header, a link's largest frame, and what encryption adds, rounded up. */
export const PACKET_BYTES_MAX = 17 * 1024;

/** The path contains the room, so that a proxy can send all members of a room to one server. */
export const relayPath = (room: RoomCode, session: SessionId, stream: StreamId): string =>
  `/api/rooms/${room}/relay?session=${session}&stream=${stream}`;

/** The room in a URL of the relay; null for any other URL. */
export const relayRoomIn = (url: string): RoomCode | null => /^\/api\/rooms\/(\w+)\/relay(\?|$)/.exec(url)?.[1] ?? null;
