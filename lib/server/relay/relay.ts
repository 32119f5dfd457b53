/**
 * The relay: one WebSocket for each session that has no direct path to a peer. This file admits sockets and ends them, and
 * exchange.ts forwards their packets. Packets stay in this process, also where several servers share their rooms.
 */

import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type ServerOptions, WebSocket, WebSocketServer } from "ws";
import { err, ok, type Result } from "@/lib/base/result";
import { fullBucket, takeToken } from "@/lib/base/tokenBucket";
import { parse, type RoomCode, type SessionId, sessionField, streamField } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { PACKET_BYTES_MAX, PACKET_HEADER_BYTES, ROUTE, relayRoomIn } from "@/lib/network/signaling/relayPacket";
import { type Handshake, refuseHandshake } from "@/lib/server/front/forwardSocket";
import { createBuckets } from "@/lib/server/http/buckets";
import { validateOriginIn } from "@/lib/server/http/exchange";
import { isListed } from "@/lib/server/http/origins";
import type { Hub } from "@/lib/server/hub";
import { keyOf, owns, type StreamKey } from "@/lib/server/rooms/entry";
import { unknownRoom, unreached } from "@/lib/server/rooms/rooms";
import { createExchange, type Exchange, type ExchangeDeps, type Member, peerOf, type Room } from "./exchange";
import { RELAY_LIMITS, type RelayLimits } from "./limits";
import { noCounts } from "./metrics";
import { watchSplits } from "./splits";

// Why the relay closes a socket: a close code (RFC 6455 §7.4), and a reason that pages show. A reason has at most 123 bytes.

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

type Closing = keyof typeof CLOSINGS;

/** After a protocol error the library closes the socket with a code only. This class adds the reason. */
class ExplainingSocket extends WebSocket {
  override close(code?: number, reason?: string | Buffer): void {
    super.close(code, reason ?? Object.values(CLOSINGS).find(([known]) => known === code)?.[1]);
  }
}

const SOCKET_OPTIONS = {
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  maxPayload: PACKET_BYTES_MAX,
  maxFragments: 32,
  // Each read of an unfinished packet is an object. The largest packet has 33 TCP segments of the smallest usual size.
  maxBufferedChunks: 128,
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

type Connection = Pick<Member, "socket" | "wire" | "address" | "isProxied">;

export type Relay = ReturnType<typeof createRelay>;

interface State extends ExchangeDeps {
  readonly hub: Hub;
  readonly rooms: Map<RoomCode, Room>;
  /** The stream with which each member has opened its socket. */
  readonly members: Map<Member, StreamKey>;
  /** Set while the relay admits no socket. */
  closed: "off" | "stopping" | undefined;
}

export function createRelay(hub: Hub, settings: RelaySettings) {
  const limits = { ...RELAY_LIMITS, ...settings.limits };
  const server = new WebSocketServer(SOCKET_OPTIONS);
  const advice = createProxyAdvice(hub.now);
  // The server's own gateway does not pass the load balancer, so its socket says nothing about the balancer's choice.
  const balanced = (code: RoomCode): Member[] =>
    [...(state.rooms.get(code)?.members.values() ?? [])].filter((member) => member.isProxied);
  const onNoRoute = watchSplits(hub, {
    newestAgeMs(code) {
      const newest = balanced(code).at(-1);
      return newest === undefined ? null : hub.now() - newest.openedAtMs;
    },
    move(code) {
      for (const member of balanced(code)) end(state, member, "moved");
    },
    onLastingSplit: advice.split,
  });
  const state: State = {
    hub,
    limits,
    rooms: new Map(),
    members: new Map(),
    budgets: createBuckets(limits.address),
    counts: noCounts(),
    closed: settings.isOn ? undefined : "off",
    now: hub.now,
    onSpent: (member) => end(state, member, "budget"),
    onCrowded: (member) => end(state, member, "full"),
    onNoRoute,
  };
  const exchange = createExchange(state);
  function turnAway(wire: Duplex, refusal: Refusal): void {
    count(state, refusal.code);
    refuseHandshake(wire, refusal);
  }
  server.on("wsClientError", ({ message }, wire) => turnAway(wire, refuse("malformed", message)));
  return {
    counts: state.counts,
    /** @param address the rate-limit key of the client's address */
    async upgrade({ request, socket: wire, head }: Handshake, address: string): Promise<void> {
      const ticket = await ticketOf(hub, request).catch(unreached);
      if (!ticket.ok) return turnAway(wire, ticket.error);
      const foreign = isListed(hub.origins, request.headers.origin) ? undefined : validateHandshakeOrigin(request);
      if (foreign !== undefined) {
        advice.foreignOrigin();
        return turnAway(wire, foreign);
      }
      server.handleUpgrade(request, wire, head, (socket) =>
        admit(state, exchange, { socket, wire, address, isProxied: isProxied(request.headers) }, ticket.value),
      );
    },
    noUpgrade(): Refusal {
      count(state, "no-upgrade");
      return advice.noUpgrade();
    },
    review: (code: RoomCode) => review(state, code),
    stop(): void {
      state.closed = "stopping";
      for (const member of state.members.keys()) end(state, member, "stopping");
    },
  };
}

/** Checks that the session has joined with this stream, as `POST signal` does. */
async function ticketOf(hub: Hub, { url = "" }: IncomingMessage): Promise<Result<Ticket, Refusal>> {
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

/** A tunnel may rewrite its own origin to the server's local one, and a handshake may lack the Sec-Fetch-Site that would show it. */
function validateHandshakeOrigin({ headers, socket }: IncomingMessage): Refusal | undefined {
  const isRewritten = isProxied(headers) && headers.origin === `http://localhost:${socket.localPort}`;
  return validateOriginIn(isRewritten ? { ...headers, origin: undefined } : headers);
}

const isProxied = (headers: IncomingHttpHeaders): boolean =>
  (headers["x-forwarded-host"] ?? headers["x-forwarded-proto"]) !== undefined;

function admit(state: State, exchange: Exchange, connection: Connection, ticket: Ticket): void {
  const { rooms, members } = state;
  const { socket, address } = connection;
  const { code, session } = ticket;
  // After a protocol error the library closes the socket itself.
  socket.on("error", ({ code }: NodeJS.ErrnoException) =>
    count(state, code === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH" ? "too-large" : "malformed"),
  );
  const older = rooms.get(code)?.members.get(peerOf(session));
  if (older !== undefined) end(state, older, "replaced");
  // A browser cannot read a refused handshake, but it can read why an open socket was closed.
  const closing = state.closed ?? limitFor(state, address);
  if (closing !== undefined) return close(state, connection, closing);
  const room = rooms.get(code) ?? { code, members: new Map(), bucket: fullBucket(), queuedBytes: 0 };
  const member = exchange.memberOf({ ...connection, room, session });
  rooms.set(code, room);
  room.members.set(peerOf(session), member);
  state.counts.sockets = members.set(member, ticket.stream).size;
  watch(state, member);
  socket.on("message", (packet: Buffer, isBinary) => {
    if (!isBinary) end(state, member, "text");
    else if (packet.length < PACKET_HEADER_BYTES || packet[0] !== ROUTE.onward) end(state, member, "malformed");
    else if (members.has(member)) exchange.receive(member, packet);
  });
  // The session may have left while its handshake waited for the database.
  review(state, code);
}

function limitFor({ budgets, limits, members, now }: State, address: string): Closing | undefined {
  // A minute's worth, so that an admitted socket is not closed again at its first packets.
  if (budgets.owe(address, 0, now()) < 60 * limits.address.perSecond) return "budget";
  let here = 0;
  for (const member of members.keys()) if (member.address === address) here++;
  return members.size >= limits.socketsMax || here >= limits.socketsPerAddressMax ? "full" : undefined;
}

/** Keeps an idle socket open through proxies. Ends a socket that is silent, or reads nothing, between two pings. */
function watch(state: State, member: Member): void {
  const { socket, outbox, inbox, room } = member;
  const controls = fullBucket();
  let isHeard = true;
  /** `outbox.written` at the last ping, if packets were waiting then. */
  let stuckAt: number | null = null;
  const pinging = setInterval(() => {
    // While its packets wait, the socket is not read.
    if ((!isHeard && inbox.first === undefined) || stuckAt === outbox.written) return end(state, member, "stalled");
    [isHeard, stuckAt] = [false, outbox.bytes > 0 ? outbox.written : null];
    socket.ping();
    // A server drops its copy of a shared room that it has not used for a minute.
    state.hub.rooms.find(room.code, () => true).catch(() => undefined);
  }, state.limits.pingMs).unref();
  function hear(): void {
    isHeard = true;
  }
  function hearControl(): void {
    hear();
    if (!takeToken(controls, CONTROL_RATE, state.now())) end(state, member, "too-many-frames");
  }
  socket.on("message", hear).on("ping", hearControl).on("pong", hearControl);
  socket.on("close", () => {
    clearInterval(pinging);
    end(state, member);
  });
}

/** Closes the sockets of sessions that are no longer in the room. */
function review(state: State, code: RoomCode): void {
  const entry = state.hub.rooms.get(code);
  for (const member of state.rooms.get(code)?.members.values() ?? [])
    if (entry?.streams.get(member.session) !== state.members.get(member)) end(state, member, "left");
  if (entry === undefined) state.rooms.delete(code);
}

function end(state: State, member: Member, closing?: Closing): void {
  if (!state.members.delete(member)) return;
  state.counts.sockets--;
  const { room, outbox } = member;
  room.members.delete(peerOf(member.session));
  member.inbox.clear();
  for (const sender of outbox.queues.keys()) outbox.drop(sender);
  for (const receiver of room.members.values()) receiver.outbox.drop(member);
  if (closing !== undefined) close(state, member, closing);
}

function close(state: State, { socket, wire }: Connection, closing: Closing): void {
  const [code, reason] = CLOSINGS[closing];
  count(state, closing);
  socket.close(code, reason);
  // No bucket slows this client any more, so its further bytes are discarded without parsing them.
  wire.removeAllListeners("data").end();
  socket.resume();
}

function count({ counts: { refusals } }: State, reason: string): void {
  refusals[reason] = (refusals[reason] ?? 0) + 1;
}

/** For each kind of warning. */
const WARNINGS = { burst: 1, perSecond: 1 / 600, keysMax: 3 };
const PASS_UPGRADE = "A proxy in front of this server must pass on the headers Upgrade and Connection";
const OTHERWISE = 'or visitors without a direct path cannot connect: see "Deploy a server" in the manual.';

/** Notices the ways in which a proxy can break the relay, and logs the remedy. */
function createProxyAdvice(now: () => number) {
  const warnings = createBuckets(WARNINGS);
  function warn(kind: string, what: string): void {
    // biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
    if (warnings.take(kind, 1, now()) === 0) console.warn(what);
  }
  return {
    /** The refusal of an ordinary request to the relay's path. */
    noUpgrade(): Refusal {
      warn("upgrade", `A request for the relay did not open a WebSocket. ${PASS_UPGRADE}, ${OTHERWISE}`);
      return refuse("malformed", `got an ordinary request, want a WebSocket handshake. ${PASS_UPGRADE}`);
    },
    /** Call this function if a session that was allowed to join opens its socket from a foreign origin. */
    foreignOrigin: (): void =>
      warn(
        "origin",
        `The relay refused a member of a room as cross-site. A proxy in front of this server must set X-Forwarded-Host to the public host and port, ${OTHERWISE}`,
      ),
    split: (room: RoomCode): void =>
      warn(
        "split",
        `Members of room ${room} have relay sockets at different servers, so they cannot reach each other. Have the load balancer send all requests for /api/rooms/<code>/relay to one server per code: see "Scale out" in the manual.`,
      ),
  };
}
