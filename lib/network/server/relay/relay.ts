/**
 * The relay: one WebSocket for each session that has no other way to a peer. This file admits sockets and ends them, and
 * exchange.ts forwards their packets. Packets stay in this process, also where several servers share their rooms.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type ServerOptions, type WebSocket, WebSocketServer } from "ws";
import { err, ok, type Result } from "@/lib/base/result";
import { fullBucket, takeToken } from "@/lib/base/tokenBucket";
import { createBuckets } from "@/lib/network/http/buckets";
import { originFault } from "@/lib/network/http/door";
import type { Hub } from "@/lib/network/server/hub";
import { keyOf, owns, type StreamKey } from "@/lib/network/server/rooms/entry";
import { unknownRoom, unreached } from "@/lib/network/server/rooms/rooms";
import { parse, type RoomCode, type SessionId, sessionField, streamField } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { PACKET_BYTES_MAX, PACKET_HEADER_BYTES, ROUTE, relayRoomIn } from "@/lib/network/signaling/relayPacket";
import { CLOSINGS, type Closing, ExplainingSocket } from "./closings";
import { createExchange, type Member, peerOf, type Room } from "./exchange";
import { RELAY_LIMITS, type RelayLimits } from "./limits";

const SOCKET_OPTIONS = {
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  maxPayload: PACKET_BYTES_MAX,
  maxFragments: 32,
  skipUTF8Validation: true,
  // One read can contain thousands of packets. With this option, the event loop runs between them.
  allowSynchronousEvents: false,
  closeTimeout: 2_000,
  WebSocket: ExplainingSocket,
} as ServerOptions;
/** Pings and pongs that a client may send. */
const CONTROL_RATE = { burst: 20, perSecond: 2 };

export interface RelaySettings {
  readonly isOn: boolean;
  readonly limits?: Partial<RelayLimits>;
}

interface Ticket {
  readonly code: RoomCode;
  readonly session: SessionId;
  readonly stream: StreamKey;
}

export type Relay = ReturnType<typeof createRelay>;

export function createRelay(hub: Hub, settings: RelaySettings) {
  const limits = { ...RELAY_LIMITS, ...settings.limits };
  const server = new WebSocketServer(SOCKET_OPTIONS);
  const rooms = new Map<RoomCode, Room>();
  const members = new Map<Member, StreamKey>();
  const budgets = createBuckets(limits.address);
  const counts = { bytes: 0, packets: 0, queuedBytes: 0, slowed: 0, dropped: 0, unrouted: 0 };
  const onSpent = (member: Member): void => end(member, "budget");
  const exchange = createExchange({
    limits,
    rooms,
    budgets,
    counts,
    now: hub.now,
    onSpent,
    onNoRoute: () => undefined,
  });
  let isStopped = false;

  function end(member: Member, closing?: Closing): void {
    if (!members.delete(member)) return;
    const { room, outbox, socket } = member;
    room.members.delete(peerOf(member.session));
    member.inbox.length = 0;
    for (const sender of outbox.queues.keys()) outbox.drop(sender);
    // The client's close frame may be behind packets that have not been read.
    socket.resume();
    if (closing !== undefined) socket.close(...CLOSINGS[closing]);
  }

  function closingFor(address: string): Closing | undefined {
    if (isStopped) return "stopping";
    if (!settings.isOn) return "off";
    // A minute's worth, so that an admitted socket is not closed again at its first packets.
    if (budgets.owe(address, 0, hub.now()) < 60 * limits.address.perSecond) return "budget";
    let here = 0;
    for (const member of members.keys()) if (member.address === address) here++;
    return members.size >= limits.socketsMax || here >= limits.socketsPerAddressMax ? "full" : undefined;
  }

  function admit(socket: WebSocket, address: string, { code, session, stream }: Ticket): void {
    // After a protocol error the library closes the socket itself.
    socket.on("error", () => undefined);
    const older = rooms.get(code)?.members.get(peerOf(session));
    if (older !== undefined) end(older, "replaced");
    const closing = closingFor(address);
    if (closing !== undefined) return socket.close(...CLOSINGS[closing]);
    const room = rooms.get(code) ?? { code, members: new Map(), bucket: fullBucket(), queuedBytes: 0 };
    const member = exchange.memberOf({ socket, room, session, address });
    rooms.set(code, room);
    room.members.set(peerOf(session), member);
    members.set(member, stream);
    watch(member, limits.pingMs, hub.now, (why) => end(member, why));
    socket.on("message", (packet: Buffer, isBinary) => {
      if (!isBinary) end(member, "text");
      else if (packet.length < PACKET_HEADER_BYTES || packet[0] !== ROUTE.onward) end(member, "malformed");
      else if (members.has(member)) exchange.receive(member, packet);
    });
    // The session may have left while its handshake waited for the database.
    review(code);
  }

  function review(code: RoomCode): void {
    const entry = hub.rooms.get(code);
    for (const member of rooms.get(code)?.members.values() ?? [])
      if (entry === undefined || !owns(entry, members.get(member) as StreamKey, member.session)) end(member, "left");
    if (entry === undefined) rooms.delete(code);
  }

  return {
    /** Resolves to a refusal if the caller has to refuse the handshake. */
    async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, address: string) {
      const ticket = await ticketOf(hub, request).catch(unreached);
      if (!ticket.ok) return ticket.error;
      server.handleUpgrade(request, socket, head, (client) => admit(client, address, ticket.value));
      return undefined;
    },
    /** Closes the sockets of sessions that are no longer in the room. */
    review,
    stop(): void {
      isStopped = true;
      for (const member of members.keys()) end(member, "stopping");
    },
  };
}

/** Checks a handshake as `POST signal` checks a message: the origin, and that the session has joined with this stream. */
async function ticketOf(hub: Hub, { url = "", headers }: IncomingMessage): Promise<Result<Ticket, Refusal>> {
  const foreign = originFault({
    url: `http://${headers.host ?? "table.invalid"}/`,
    headers: { get: (name) => (headers[name] as string | undefined) ?? null },
  });
  if (foreign !== undefined) return err(foreign);
  const query = new URLSearchParams(url.split("?")[1]);
  const [session, id] = [parse(sessionField, query.get("session")), parse(streamField, query.get("stream"))];
  if (!session.ok || !id.ok)
    return err(refuse("malformed", "the query needs `session` (32 bytes) and `stream` (16 bytes) in hexadecimal"));
  const [code, stream] = [relayRoomIn(url) ?? "", keyOf(id.value)];
  const entry = await hub.rooms.find(code, (known) => owns(known, stream, session.value));
  if (entry === undefined) return err(unknownRoom(code));
  if (owns(entry, stream, session.value)) return ok({ code, session: session.value, stream });
  return entry.streams.has(session.value)
    ? err(refuse("foreign-session", `session ${session.value} has joined through another event stream`))
    : err(refuse("unknown-session", `session ${session.value} has not joined the room`));
}

/** Keeps an idle socket open through proxies. Ends a socket that is silent, or reads nothing, between two pings. */
function watch({ socket, outbox, inbox }: Member, pingMs: number, now: () => number, end: (why?: Closing) => void) {
  const controls = fullBucket();
  let isHeard = true;
  /** `outbox.written` at the last ping, if packets were waiting then. */
  let stuckAt: number | null = null;
  const pinging = setInterval(() => {
    // While its packets wait, the socket is not read.
    if ((!isHeard && inbox.length === 0) || stuckAt === outbox.written) return end("stalled");
    [isHeard, stuckAt] = [false, outbox.bytes > 0 ? outbox.written : null];
    socket.ping();
  }, pingMs).unref();
  function hear(): void {
    isHeard = true;
  }
  function hearControl(): void {
    hear();
    if (!takeToken(controls, CONTROL_RATE, now())) end("too-many-frames");
  }
  socket.on("message", hear).on("ping", hearControl).on("pong", hearControl);
  socket.on("close", () => {
    clearInterval(pinging);
    end();
  });
}
