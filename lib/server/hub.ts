/**
 * The state of the signaling server (rooms, event streams and rate limits), and the delivery of a room's events to its
 * members' streams. The endpoints are in rooms/create.ts, rooms/join.ts and rooms/signal.ts.
 */

import { ok, type Result } from "@/lib/base/result";
import type { SignalChecks } from "@/lib/network/signaling/checks";
import { type ServerEvent, serverEventSchema } from "@/lib/network/signaling/events";
import { type RoomCode, STREAM_SESSIONS_MAX, type StreamId } from "@/lib/network/signaling/fields";
import type { IceServers } from "@/lib/network/signaling/ice";
import { toJson } from "@/lib/network/signaling/messages";
import type { Poll } from "@/lib/network/signaling/polls";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { snapshotOf } from "@/lib/network/signaling/state";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type Buckets, createBuckets } from "@/lib/server/http/buckets";
import type { GatewayLink } from "@/lib/server/http/gatewayLink";
import type { Origins } from "@/lib/server/http/origins";
import type { Moments } from "@/lib/server/moments/moments";
import type { RelayCounts } from "@/lib/server/relay/metrics";
import type { RoomEntry, StreamKey } from "@/lib/server/rooms/entry";
import { createMemoryRooms } from "@/lib/server/rooms/memoryRooms";
import type { RoomFiles } from "@/lib/server/rooms/roomFiles";
import type { Listeners, OnChange, Rooms } from "@/lib/server/rooms/rooms";
import {
  attach,
  closeReader,
  continues,
  type Stream,
  type StreamContext,
  send as sendTo,
  tend,
  timeIn,
} from "@/lib/server/streams/stream";
import { createStreams, type Streams } from "@/lib/server/streams/streams";
import type { StunPlace } from "@/lib/server/stun/stunSocket";
import { API_BUCKET, ENDPOINT_COST, eventsCost } from "./costs";
import { createRemotes, type Remotes } from "./remotes";

export interface HubDeps {
  /**
   * Monotonic milliseconds, for all timeouts. With wall-clock time, a clock change would lock clients out or expire all
   * of them.
   */
  now(): number;
  /** Milliseconds since the Unix epoch, for times sent to clients and to check the times that they sign. */
  dateMs(): number;
  random(bytes: number): Uint8Array;
  readonly checks: SignalChecks;
  readonly iceServers: Result<IceServers, Refusal>;
  /** Persists the rooms of a single server across restarts; optional. */
  readonly roomFiles?: RoomFiles;
  /** Opens rooms that several servers share, in place of those in this process's memory. */
  readonly openRooms?: (onChange: OnChange, listeners: Listeners) => Rooms;
  /** Keeps shared moments; optional. */
  readonly moments?: Moments;
  /** Relays a presenter's remote control, whose page and phone may reach different servers. Default: in memory. */
  readonly remotes?: Remotes;
  /** The status of the shared database, if there is one. */
  readonly database?: DatabaseReport;
  readonly relayNews?: RelayNews;
}

/** What `GET /api/health` says about a shared database. */
export interface DatabaseReport {
  health(): { readonly status: "ok" | "degraded"; readonly database: string };
  /** In Prometheus's text format. */
  metrics(): string;
}

/** Notices to the relays of all servers that share the database, including the sender's. */
export interface RelayNews {
  emit(news: string): void;
  listen(hear: (news: string) => void): void;
}

export interface Hub extends HubDeps {
  /** The id of this server process, 8 hexadecimal digits. */
  readonly boot: string;
  /** A secret of this process with which the front marks requests that it has charged (CHARGED_HEADER). */
  readonly pass: string;
  readonly rooms: Rooms;
  readonly streams: Streams;
  /** Rate limits per address; generous, because a whole lecture hall may share one. */
  readonly addresses: Buckets;
  /** Rate limits per session, that is, per tab. */
  readonly sessions: Buckets;
  readonly remotes: Remotes;
  /** Each function answers an open long poll at once. */
  readonly longPolls: Set<() => void>;
  /** The STUN server of this process, for its pages; null where there is none. */
  stun: StunPlace | null;
  /** The other sites whose pages may run validators. */
  origins: Origins;
  /** The gateway that serves tables to programs; null if there is none. */
  gateway: GatewayLink | null;
  /** The network that a devnet has kept in its folder. The devnet stores no rooms, but knows that this network's code is its own. */
  keptNetwork?: NetworkId | undefined;
  /** The relay (relay/relay.ts); null in a server without a front. */
  relay: { readonly counts: RelayCounts; review(room: RoomCode): void; stop(): void } | null;
}

/** A tab that dials 63 peers sends about 200 dial messages, then hardly any. */
const SESSION_BUCKET = { burst: 300, perSecond: 10, keysMax: 10_000 };

export function createHub(deps: HubDeps): Hub {
  const self = {} as { hub: Hub };
  const open = deps.openRooms ?? ((emit) => createMemoryRooms(deps, emit));
  // Rooms restored from files report a change before the hub is fully constructed, so streams must exist first.
  const streams = createStreams();
  const rooms = open(
    (before, after, events) =>
      self.hub === undefined ? streams.rebind(before, after) : onChange(self.hub, before, after, events),
    { isHere: (stream) => streams.get(stream) !== undefined, sessionsOf: streams.sessionsOf },
  );
  self.hub = {
    ...deps,
    boot: Buffer.from(deps.random(4)).toString("hex"),
    pass: Buffer.from(deps.random(16)).toString("hex"),
    rooms,
    streams,
    addresses: createBuckets(API_BUCKET),
    sessions: createBuckets(SESSION_BUCKET),
    remotes: deps.remotes ?? createRemotes(),
    longPolls: new Set(),
    stun: null,
    origins: [],
    gateway: null,
    relay: null,
  };
  return self.hub;
}

/**
 * Updates the stream bindings after a room has changed, and sends its events to all members, including any that just
 * left.
 */
function onChange(
  hub: Hub,
  before: RoomEntry | undefined,
  after: RoomEntry | undefined,
  events: readonly ServerEvent[],
): void {
  const context = contextOf(hub);
  hub.streams.rebind(before, after);
  if (before !== undefined && before.streams !== after?.streams) hub.relay?.review(before.room.code);
  const send = (key: StreamKey | undefined, data: string): void => {
    const stream = key && hub.streams.get(key);
    if (stream) sendTo(stream, data, context);
  };
  const members = new Set([...(before?.streams.values() ?? []), ...(after?.streams.values() ?? [])]);
  for (const event of events) {
    const data = dataOf(event);
    if (event.type === "envelope") send(after?.streams.get(event.envelope.to), data);
    else for (const key of members) send(key, data);
  }
  // If this server has just loaded the room, members that are already connected here need a snapshot.
  if (
    before !== undefined ||
    after === undefined ||
    !Array.from(members).some((key) => hub.streams.get(key) !== undefined)
  )
    return;
  const snapshot = snapshotOf(after.room, hub.dateMs());
  if (snapshot !== undefined) for (const key of members) send(key, dataOf({ type: "snapshot", snapshot }));
}

/** Called once a second: applies the timeouts of rooms and streams, and pings idle connections. */
export function sweep(hub: Hub): void {
  hub.rooms.sweep();
  const [context, nowMs] = [contextOf(hub), hub.now()];
  for (const stream of hub.streams.byId.values()) tend(stream, nowMs, context);
  hub.streams.sweep(nowMs);
}

/**
 * Connects a browser to its event stream. A stream that is new to this server starts with snapshots of its sessions'
 * rooms. Refuses with `server-full` or `rate-limited` if there are too many streams.
 * @param after the last event ID that the browser has received
 */
export async function listen(
  hub: Hub,
  id: StreamId,
  address: string,
  after: string | null,
  poll: Poll | null = null,
): Promise<Result<ReadableStream<Uint8Array>, Refusal>> {
  const context = contextOf(hub);
  const known = hub.streams.byId.get(id);
  // The events buffered here may be older than those that another server has sent to the browser since.
  if (known !== undefined && hub.rooms.isShared && !continues(known, after, hub.boot)) dropStream(hub, known);
  const isNew = !hub.streams.byId.has(id);
  const stream = hub.streams.take(id, address, hub.now());
  if (!stream.ok) return stream;
  if (isNew) {
    // A poll has not paid for a new stream.
    if (poll === "next") bill(hub, address, ENDPOINT_COST.events - eventsCost(poll));
    await fill(hub, stream.value, timeIn(after));
  }
  return ok(attach(stream.value, after, context, poll));
}

/** Puts snapshots into a new stream, and the events that its browser has missed since `sinceMs`. */
async function fill(hub: Hub, stream: Stream, sinceMs: number): Promise<void> {
  const context = contextOf(hub);
  // Events that occur during this await are buffered in the stream, so none is lost before the snapshots.
  const missed = await hub.rooms.missed(stream.key, sinceMs).catch((error) => {
    // The browser's next attempt would continue this stream, without the missed events.
    if (hub.streams.byId.get(stream.id) === stream) dropStream(hub, stream);
    throw error;
  });
  const snapshots = context.snapshots(stream);
  for (const data of [...snapshots, ...missed.map(dataOf)]) sendTo(stream, data, context);
  // An overflow has pushed the snapshots out of the buffer.
  if (stream.ring.firstSeq > stream.ring.beganAtSeq) for (const data of snapshots) sendTo(stream, data, context);
}

function dropStream(hub: Hub, stream: Stream): void {
  closeReader(stream, hub.now());
  hub.streams.drop(stream);
}

export const contextOf = (hub: Hub): StreamContext => ({
  boot: hub.boot,
  now: hub.now,
  resends: hub.rooms.isShared,
  stamp: () => (hub.rooms.isShared ? `:${Math.floor(hub.rooms.now())}` : ""),
  hello({ key }) {
    const sessions = [...hub.streams.sessionsOf(key).keys()].slice(0, STREAM_SESSIONS_MAX);
    return dataOf({ type: "hello", boot: hub.rooms.boot ?? hub.boot, sessions });
  },
  snapshots({ key }) {
    return [...new Set(hub.streams.sessionsOf(key).values())].flatMap((code) => {
      const entry = hub.rooms.get(code);
      const snapshot = entry && snapshotOf(entry.room, hub.dateMs());
      return snapshot === undefined ? [] : [dataOf({ type: "snapshot", snapshot })];
    });
  },
});

/** Charges an address for a request; returns the refusal if it has too few tokens. */
export function charge(hub: Hub, address: string, cost: number): Refusal | undefined {
  const waitMs = hub.addresses.take(address, cost, hub.now());
  if (waitMs === 0) return undefined;
  return refuse("rate-limited", `got more than ${API_BUCKET.perSecond} requests a second from one address`, {
    limit: API_BUCKET.perSecond,
    retryAfterMs: waitMs,
  });
}

/**
 * Charges a cost that is known only after a request was accepted. Refusing the request would not help, because the
 * client would repeat it at the same cost. Instead the address goes into debt and must wait before its next request.
 */
export const bill = (hub: Hub, address: string, cost: number): void => void hub.addresses.owe(address, cost, hub.now());

export function chargeSession(hub: Hub, session: string): Refusal | undefined {
  const waitMs = hub.sessions.take(session, 1, hub.now());
  if (waitMs === 0) return undefined;
  return refuse("rate-limited", `got more than ${SESSION_BUCKET.perSecond} messages a second from one session`, {
    limit: SESSION_BUCKET.perSecond,
    retryAfterMs: waitMs,
  });
}

const dataOf = (event: ServerEvent): string => JSON.stringify(toJson(serverEventSchema, event));
