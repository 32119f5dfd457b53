/**
 * How sessions enter and leave a room. A presence adds a session or renews it. Before the table starts, the first presence with
 * a new seat key takes the next seat, and a seat is freed when no member has its key any more; after the table has started, the seats
 * are the keys in the genesis. At most one session represents a seat: the newest. At a table by invitation, only an
 * admitted key takes a seat (admission.ts).
 */
import { dropOldest } from "@/lib/base/recent";
import { FIXED_SET_VERSION } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { isUnadmitted } from "./admission";
import { ROOM_OBSERVERS_MAX, type SessionId } from "./fields";
import { isNewer, type Presence } from "./presence";
import { type ProblemCode, type Refusal, refuse } from "./problem";
import { changed, type Member, type Room, type RoomStep, say, seatKeys } from "./state";

/** A session without keep-alives is removed after this time: three missed ones of 15 s. */
export const PRESENCE_MS = 45_000;
/** An empty room is closed after this time. */
export const ROOM_IDLE_MS = 24 * 3_600_000;
/**
 * Places that observers leave free, so that every seat can return, at smaller tables too: tabs and servers that know
 * tables of 16 seats at most read no more than 64 sessions.
 */
const SEAT_PLACES_MIN = 16;
/** Departed sessions remembered. For a forgotten one, a late presence could list it again for {@link PRESENCE_MS}. */
const DEPARTED_MAX = 256;
/** Each tab and each reload of the host's browser is a session. A response header lists them all, in about 1 KB. */
const HOST_SESSIONS_MAX = 16;

/**
 * Takes a verified presence: adds a session, updates a member, or, if the presence is known already, only renews it.
 * @param reports whether the session will report its links; until it does, it counts as having none
 */
export function enter(step: RoomStep, presence: Presence, reports: boolean, nowMs: number): RoomStep {
  const { room } = step;
  const known = room.members.get(presence.session);
  if (known !== undefined && known.presence.seq === presence.seq) return see(step, [presence.session], nowMs);
  const error = validateEntry(room, presence, known);
  if (error !== undefined) return { ...step, refused: error };
  const replaced = speakerFor(room, presence);
  const cleared = replaced === undefined ? step : depart(step, replaced.session, "replaced");
  const members = new Map(cleared.room.members).set(presence.session, {
    presence,
    seenMs: nowMs,
    links: known?.links ?? (reports ? [] : null),
  });
  const departed = new Map(cleared.room.departed);
  departed.delete(presence.session);
  const isClaiming = room.phase.type === "open" && presence.role === "seat" && !isUnadmitted(room, presence);
  const claimed = isClaiming ? presence.seatKey : null;
  const seats = seatsAfter(cleared.room, members, claimed, cleared.room.seats);
  const next = changed(cleared, { members, departed, seats, aliveMs: nowMs });
  return say(next, { type: "presence", presence, seats: [...seatKeys(next.room)] });
}

/** Takes keep-alives; sessions that are not in the room are ignored. */
export function see(step: RoomStep, sessions: readonly SessionId[], nowMs: number): RoomStep {
  const members = new Map(step.room.members);
  const known = sessions.filter((session) => members.has(session));
  for (const session of known) members.set(session, { ...(members.get(session) as Member), seenMs: nowMs });
  return known.length === 0 ? step : changed(step, { members, aliveMs: nowMs });
}

/** Takes a session's link report. */
export function link(step: RoomStep, session: SessionId, links: readonly PublicKey[]): RoomStep {
  const member = step.room.members.get(session);
  if (member === undefined) return step;
  return changed(step, { members: new Map(step.room.members).set(session, { ...member, links }) });
}

/** Remembers that a session is the host's. The caller has checked the starter's secret. */
export function markHost(step: RoomStep, session: SessionId): RoomStep {
  const { hostSessions = [], members } = step.room;
  // Sessions that have left come first, and so are forgotten first.
  const others = hostSessions
    .filter((other) => other !== session)
    .toSorted((a, b) => Number(members.has(a)) - Number(members.has(b)));
  return changed(step, { hostSessions: [...others, session].slice(-HOST_SESSIONS_MAX) });
}

export function depart(step: RoomStep, session: SessionId, reason: "left" | "expired" | "replaced"): RoomStep {
  const { room } = step;
  const member = room.members.get(session);
  if (member === undefined) return step;
  const members = new Map(room.members);
  members.delete(session);
  const departed = reason === "expired" ? room.departed : remember(room.departed, member.presence);
  // A replaced session leaves its seat to the newer one.
  const seats = reason === "replaced" ? room.seats : seatsAfter(room, members, null, room.seats);
  const next = changed(step, { members, departed, seats });
  return say(next, { type: "left", session, reason, seats: [...seatKeys(next.room)] });
}

/** Keeps the last `seq` of a session that left: it needs a newer presence to return. One that timed out does not. */
function remember(departed: Room["departed"], { session, seq }: Presence): Room["departed"] {
  const next = new Map(departed).set(session, seq);
  dropOldest(next, DEPARTED_MAX);
  return next;
}

/** Members that were not heard for PRESENCE_MS. */
export const silentIn = ({ members }: Room, nowMs: number): readonly SessionId[] =>
  Array.from(members).flatMap(([session, { seenMs }]) => (nowMs - seenMs >= PRESENCE_MS ? [session] : []));

/** Removes members that timed out, and closes a room that has been empty for ROOM_IDLE_MS. */
export function expire(step: RoomStep, silent: readonly SessionId[], nowMs: number): RoomStep {
  let next = step;
  for (const session of silent) next = depart(next, session, "expired");
  const idle = next.room.members.size === 0 && nowMs - next.room.aliveMs >= ROOM_IDLE_MS;
  return idle ? changed(next, { phase: { type: "closed" }, departed: new Map() }) : next;
}

/** The seats whose key a member still has, in their order, then the newly claimed one. */
function seatsAfter(
  { phase }: Room,
  members: ReadonlyMap<SessionId, Member>,
  claimed: PublicKey | null,
  seats: readonly PublicKey[],
): readonly PublicKey[] {
  if (phase.type === "sealed") return [];
  const present = new Set(Array.from(members.values(), ({ presence }) => presence.seatKey));
  const kept = seats.filter((key) => present.has(key));
  return claimed === null || kept.includes(claimed) ? kept : [...kept, claimed];
}

/** Another session of the same seat. */
function speakerFor(room: Room, { session, seatKey }: Presence): Presence | undefined {
  if (seatKey === null) return undefined;
  const members = Array.from(room.members.values(), ({ presence }) => presence);
  return members.find((other) => other.session !== session && other.seatKey === seatKey);
}

function validateEntry(room: Room, presence: Presence, known: Member | undefined): Refusal | undefined {
  const lastSeq = known?.presence.seq ?? room.departed.get(presence.session) ?? -1;
  if (presence.seq <= lastSeq) return refuse("stale", `got presence number ${presence.seq}, want more than ${lastSeq}`);
  const other = speakerFor(room, presence);
  if (other !== undefined && !isNewer(presence, other))
    return refuse("replaced", "the room already has a newer presence for this seat");
  const error = validateNetwork(room, presence) ?? validateRole(room, presence);
  if (error !== undefined) return refuse(...error);
  if (known !== undefined || other !== undefined) return undefined;
  // Joiners that wait to be admitted count as observers, so that they cannot keep an admitted key out.
  const isSeatless = (member: Presence): boolean => member.role !== "seat" || isUnadmitted(room, member);
  const observers = Array.from(room.members.values()).filter((member) => isSeatless(member.presence)).length;
  const limit = ROOM_OBSERVERS_MAX + Math.max(room.seatsMax, SEAT_PLACES_MIN);
  // A newcomer, or a validator that came after the genesis, may also take a place that no seat of the genesis needs.
  const othersMax = presence.role === "standin" ? limit - room.seatsMax : ROOM_OBSERVERS_MAX;
  const full = room.members.size >= limit || (isSeatless(presence) && observers >= othersMax);
  return full
    ? refuse("members-full", `the room has ${room.members.size} sessions and admits no more with this role`, { limit })
    : undefined;
}

type Failure = readonly [ProblemCode, string];

/** Refuses a session that belongs to another network than the room's (P25). */
function validateNetwork({ phase }: Room, { networkId }: Presence): Failure | undefined {
  if (phase.type === "closed") return ["room-closed", "the room was closed after being empty for a day"];
  if (networkId === null) return undefined;
  const ids = phase.type === "sealed" ? phase.records.map((record) => record.networkId) : [];
  if (ids.includes(networkId)) return undefined;
  return ["wrong-network", `got network ${networkId}, want ${ids.length === 0 ? "none yet" : ids.join(" or ")}`];
}

function validateRole(room: Room, presence: Presence): Failure | undefined {
  if (presence.role === "observer") return undefined;
  if (presence.role === "seat") return validateSeat(room, presence);
  // The newcomer of a pinned table may arrive before the founders have started it.
  if (room.pinned !== undefined) return undefined;
  const canChange =
    room.phase.type === "sealed" &&
    room.phase.records.some(({ record }) => record.genesis.version !== FIXED_SET_VERSION);
  return canChange ? undefined : ["room-sealed", "this table has a fixed validator set and accepts no stand-ins"];
}

function validateSeat(room: Room, { seatKey, vrfKey, networkId }: Presence): Failure | undefined {
  const { phase, seats, seatsMax } = room;
  if (phase.type === "sealed") {
    const own = phase.records.filter((proven) => networkId === null || networkId === proven.networkId);
    const validators = own.flatMap(({ record }) => record.genesis.validators);
    const seated = validators.some((seat) => seat.signingKey === seatKey && seat.vrfKey === vrfKey);
    return seated ? undefined : ["room-sealed", "got a seat whose keys are not in the genesis"];
  }
  const founders = room.pinned?.genesis.validators;
  if (founders !== undefined) {
    const isFounder = founders.some((seat) => seat.signingKey === seatKey && seat.vrfKey === vrfKey);
    if (!isFounder) return ["room-full", "the seats are reserved for the keys in this table's genesis file"];
    if (phase.type === "open") return undefined;
  }
  const others = Array.from(room.members.values(), ({ presence }) => presence).filter(
    (other) => other.seatKey !== null && other.seatKey !== seatKey,
  );
  // A genesis with a duplicate key is invalid (P1), so a copied key would make every draft fail.
  if (seatKey === vrfKey || others.some((other) => overlap([seatKey, vrfKey], [other.seatKey, other.vrfKey])))
    return ["key-taken", "this key is already in use at this table; generate new keys"];
  if (seats.some((key) => key === seatKey)) return undefined;
  if (seats.length >= seatsMax) return ["room-full", `all ${seatsMax} seats are taken`];
  return phase.type === "sealing" ? ["room-sealing", "no seat can be claimed while the table is starting"] : undefined;
}

const overlap = (a: readonly (PublicKey | null)[], b: readonly (PublicKey | null)[]): boolean =>
  a.some((key) => b.includes(key));
