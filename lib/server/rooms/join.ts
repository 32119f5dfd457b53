/**
 * `POST /api/rooms/:code/join`: a session enters a room and is bound to its browser's stream. A client that has the
 * signed genesis sends it along, and a server that has forgotten the room restores it from that (P25).
 */

import { networkInterfaces } from "node:os";
import { err, ok, type Result } from "@/lib/base/result";
import type { ProvenRecord } from "@/lib/network/signaling/checks";
import { STREAM_SESSIONS_MAX } from "@/lib/network/signaling/fields";
import type { IceServers } from "@/lib/network/signaling/ice";
import { isMarkedOpen } from "@/lib/network/signaling/listedTable";
import type { Join, Joined } from "@/lib/network/signaling/messages";
import { isRoomOf, pinnedRoom } from "@/lib/network/signaling/pinning";
import type { Presence } from "@/lib/network/signaling/presence";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { roomOfRecord, seatOfPresence, snapshotOf } from "@/lib/network/signaling/state";
import { openChainConfig, seatOf, UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import type { Asked } from "@/lib/server/http/reach";
import { bill, chargeSession, type Hub } from "@/lib/server/hub";
import { stunUrls } from "@/lib/server/stun/stunUrls";
import type { RoomEntry } from "./entry";
import { keyOf, newEntry } from "./entry";
import { listTables, remembersCode } from "./listing";
import { ownsCode } from "./ownCode";
import { unknownRoom } from "./rooms";

/** Presences dated further ahead are refused, because the latest presence wins a seat. */
export const CLOCK_AHEAD_MAX_MS = 10 * 60_000;

/** The client of a request. */
export interface Caller extends Asked {
  readonly from: string;
  /** Whether `from` is the address of a proxy, such as a tunnel on this machine. */
  readonly isHidden: boolean;
  /** Whether the client will report its links (lib/network/signaling/links.ts). */
  readonly reportsLinks: boolean;
  /** Whether the client has no link with a network ID. */
  readonly isByCode: boolean;
}

/**
 * Requires a presence that is signed for this room, at most {@link CLOCK_AHEAD_MAX_MS} ahead of the server's clock,
 * and, if the server does not know the room, its signed genesis or its pinned genesis. Refuses with
 * - `malformed`, `clock-off`, `wrong-version`, `bad-key`, `bad-signature`: the presence is not valid here;
 * - `unknown-room`, `room-closed`: there is no such room and no record to restore it;
 * - `code-lost`: the client knows only the code, and the room may be a stranger's;
 * - `bad-record`, `wrong-network`, `records-full`: the record is not accepted;
 * - `stale`, `replaced`, `foreign-session`: a newer presence of the session or seat is known, or another stream has
 *   joined with this one;
 * - `room-full`, `room-sealing`, `room-sealed`, `key-taken`: the seat can't be had;
 * - `members-full`, `server-full`, `rate-limited`, `misconfigured`: a limit was reached, or ICE_SERVERS is not valid.
 */
export async function join(hub: Hub, code: string, body: Join, caller: Caller): Promise<Result<Joined, Refusal>> {
  const error = validateEntry(hub, code, body);
  if (error !== undefined) return err(error);
  const presence = await hub.checks.presence(body.presence);
  if (!presence.ok) return presence;
  const pinned = body.record === undefined ? body.pinned : undefined;
  const closed =
    pinned === undefined ? await openRoom(hub, code, body) : await pinRoom(hub, presence.value, pinned, caller.from);
  const knowsOnlyCode = caller.isByCode && body.record === undefined && pinned === undefined;
  const refused = closed ?? (knowsOnlyCode ? await validateCode(hub, code, caller.from) : undefined);
  return refused === undefined ? enter(hub, presence.value, body, caller) : err(refused);
}

/** P25: the code alone leads only to the table that it was made for, or whose genesis owns it. */
async function validateCode(hub: Hub, code: string, address: string): Promise<Refusal | undefined> {
  const entry = await hub.rooms.find(code);
  if (entry === undefined) return unknownRoom(code);
  const { phase } = entry.room;
  if (phase.type === "closed" || remembersCode(entry)) return undefined;
  if (phase.type === "sealed") {
    const [{ networkId, record }] = phase.records;
    if (networkId === hub.keptNetwork) return undefined;
    bill(hub, address, DERIVATION_COST);
    if (await ownsCode(record.genesis)) return undefined;
  }
  return refuse(
    "code-lost",
    `this server does not remember which table has the code ${code}; use the table's link with its network ID`,
  );
}

function validateEntry(hub: Hub, code: string, { presence }: Join): Refusal | undefined {
  if (presence.room !== code) return refuse("malformed", `got a presence for room ${presence.room}, want ${code}`);
  return validateClock(hub, presence.issuedAtMs) ?? chargeSession(hub, presence.session);
}

/** Refuses with `clock-off` a time too far ahead of the server's clock. */
export function validateClock(hub: Hub, issuedAtMs: number): Refusal | undefined {
  const aheadMs = issuedAtMs - hub.dateMs();
  if (aheadMs <= CLOCK_AHEAD_MAX_MS) return undefined;
  return refuse("clock-off", `got a time ${aheadMs} ms ahead of the server's, want at most ${CLOCK_AHEAD_MAX_MS} ms`, {
    limit: CLOCK_AHEAD_MAX_MS,
  });
}

/** Restores the room from the record if there is none (P25), and adds a network that it does not list. */
async function openRoom(hub: Hub, code: string, { presence, record }: Join): Promise<Refusal | undefined> {
  const known = await hub.rooms.find(code, () => true);
  if (record === undefined) return known === undefined ? unknownRoom(code) : undefined;
  const phase = known?.room.phase;
  const listed = phase?.type === "sealed" ? phase.records.map(({ networkId }) => networkId) : [];
  if (presence.networkId !== null && listed.includes(presence.networkId)) return undefined;
  const proven = await hub.checks.record(record);
  return proven.ok ? takeRecord(hub, code, proven.value) : proven.error;
}

async function takeRecord(hub: Hub, code: string, proven: Verified<ProvenRecord>): Promise<Refusal | undefined> {
  const { roomCode } = proven.record.genesis;
  if (roomCode !== code) return refuse("bad-record", `got the record of room ${roomCode}, want ${code}`);
  if ((await hub.rooms.find(code, () => true)) === undefined) {
    const room = roomOfRecord(proven, hub.rooms.now());
    const added = await hub.rooms.add(newEntry(room, null, isMarkedOpen(proven.record)));
    if (!added.ok) return added.error;
    // Another member may have restored the room concurrently.
    if (added.value) return undefined;
  }
  const listed = await hub.rooms.apply(code, { type: "record", proven });
  return listed.ok ? undefined : listed.error;
}

async function enter(
  hub: Hub,
  presence: Verified<Presence>,
  { stream: id }: Join,
  caller: Caller,
): Promise<Result<Joined, Refusal>> {
  const { streams } = hub;
  const iceServers = iceServersFor(hub, caller);
  if (!iceServers.ok) return iceServers;
  const stream = keyOf(id);
  // With several servers, the browser's event stream may be connected to another one.
  const taken = hub.rooms.isShared ? undefined : streams.take(id, caller.from, hub.now());
  if (taken?.ok === false) return taken;
  const sessions = streams.sessionsOf(stream);
  if (!sessions.has(presence.session) && sessions.size >= STREAM_SESSIONS_MAX)
    return err(refuse("server-full", "this browser has reached its limit of sessions", { limit: STREAM_SESSIONS_MAX }));
  const input = { type: "presence", presence, stream, reports: caller.reportsLinks } as const;
  const entered = await hub.rooms.apply(presence.room, input);
  if (!entered.ok) return entered;
  const { room } = entered.value;
  const snapshot = snapshotOf(room, hub.dateMs());
  if (snapshot === undefined)
    return err(refuse("room-closed", `room ${room.code} was closed after being empty for a day`));
  // The gateway observes a table while it has validators online.
  if (presence.role !== "observer" && listTables(entered.value).some(({ access }) => access === "open"))
    void hub.gateway?.serve(room.code);
  return ok({ room: snapshot, seat: seatOfPresence(room, presence), iceServers: iceServers.value });
}

/** The ICE servers that the operator configured, or else this server's own STUN port. */
const iceServersFor = ({ iceServers, stun }: Hub, { host, from, isHidden }: Caller): Result<IceServers, Refusal> =>
  stun === null
    ? iceServers
    : ok([{ urls: [...stunUrls({ host, from: isHidden ? null : from }, stun, networkInterfaces())] }]);

// P36: creates the room of a genesis file when its first founder joins. Every founder sends the genesis with each join
// until the table has started, so the room also returns after the server has closed or lost it. A genesis that owns its room
// code (ownCode.ts) takes the room from any other table.

/** Deriving a room code takes about 25 ms of CPU time, and anyone can be the founder of a genesis. */
const DERIVATION_COST = 30;

/**
 * Refuses with `bad-parameter` if the genesis is invalid, `unknown-room` if there is no room and the presence is not a
 * founder's, `wrong-network` if another table has the room code, and `server-full`.
 */
export async function pinRoom(
  hub: Hub,
  { room: code, seatKey }: Verified<Presence>,
  pinned: PinnedGenesis,
  address: string,
): Promise<Refusal | undefined> {
  const table = openChainConfig(pinned.genesis);
  if (!table.ok) return refuse("bad-parameter", table.error.detail);
  const { genesis, networkId } = table.value;
  if (genesis.roomCode !== code || genesis.version < UNBOUNDED_LOG_VERSION)
    return refuse("bad-parameter", `want a genesis of version 3 for room ${code}`);
  const known = await hub.rooms.find(code);
  const isFounder = seatKey !== null && seatOf(table.value, seatKey) !== null;
  const isTaken = known !== undefined && known.room.phase.type !== "closed";
  if (isTaken && (!isFounder || isRoomOf(known.room, networkId))) return conflictWith(known, networkId, pinned);
  if (!isFounder) return unknownRoom(code);
  if (known !== undefined && !isTaken) await hub.rooms.remove(code);
  bill(hub, address, DERIVATION_COST);
  const isOwner = await ownsCode(genesis);
  if (!isTaken) {
    const room = { ...pinnedRoom(pinned, hub.rooms.now()), ...(isOwner && { isOwned: true }) };
    const added = await hub.rooms.add(newEntry(room, null, pinned.api));
    if (!added.ok) return added.error;
    if (added.value) return undefined;
  }
  // Another table has the room, or another founder was faster, perhaps through another server.
  if (isOwner) await hub.rooms.apply(code, { type: "claim", pinned });
  const created = await hub.rooms.find(code);
  return created === undefined ? unknownRoom(code) : conflictWith(created, networkId, pinned);
}

function conflictWith({ room }: RoomEntry, networkId: NetworkId, { api }: PinnedGenesis): Refusal | undefined {
  const { phase, pinned, code } = room;
  if (!isRoomOf(room, networkId))
    return refuse(
      "wrong-network",
      `room ${code} on this server belongs to another table than the genesis file: use another server, or write a new genesis file if the table has not started`,
    );
  return phase.type === "sealed" || pinned?.api === api
    ? undefined
    : refuse("wrong-network", `got a genesis file with "api": ${api}, but another founder's file has ${!api}`);
}
