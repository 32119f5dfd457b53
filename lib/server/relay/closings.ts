/** Why the relay closes a socket: a close code (RFC 6455 §7.4), and a reason that pages show. A reason has at most 123 bytes. */
import { WebSocket } from "ws";
import { PACKET_BYTES_MAX } from "@/lib/network/signaling/relayPacket";

export const CLOSINGS = {
  stopping: [1001, "The server is stopping."],
  moved: [1001, "The room's relay has moved to another server."],
  malformed: [1002, "The server's relay got a malformed packet."],
  text: [1003, "The server's relay got text, but it forwards only binary packets."],
  "too-many-frames": [1008, "The server's relay got too many pings or fragments."],
  "too-large": [1009, `The server's relay got a packet of more than ${PACKET_BYTES_MAX} bytes.`],
  off: [4000, "This server does not relay traffic: its operator has turned the relay off."],
  budget: [
    4001,
    "Your network has used its hourly allowance of traffic through this server. Try again in a few minutes.",
  ],
  full: [4002, "The server's relay has too many connections. Try again in a few minutes."],
  replaced: [4003, "A newer connection of this session has replaced this one."],
  left: [4004, "This session has left the room."],
  stalled: [4005, "The connection to the server's relay has stalled."],
} as const;

export type Closing = keyof typeof CLOSINGS;

/** After a protocol error the library closes the socket with a code only. This class adds the reason. */
export class ExplainingSocket extends WebSocket {
  override close(code?: number, reason?: string | Buffer): void {
    super.close(code, reason ?? Object.values(CLOSINGS).find(([known]) => known === code)?.[1]);
  }
}
