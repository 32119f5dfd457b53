/**
 * The state of a room: its members, seats and founding (P25), and the snapshot that clients get. All of it is immutable;
 * room.ts computes the next state.
 */

import type { NetworkId, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { Params } from "@/lib/protocol/chain/params";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import type { ProvenRecord } from "./checks";
import type { RoomEvent } from "./events";
import type { RoomCode, SessionId, SignatureHex } from "./fields";
import { type Linkage, type SeatLinks, unlinkedPairs } from "./links";
import type { Draft, RoomSnapshot } from "./messages";
import type { Offer } from "./offer";
import type { Presence } from "./presence";
import { type ProblemCode, type Refusal, refuse } from "./problem";

/** Times are monotonic milliseconds; clients get dates instead. */
export interface Room {
  readonly code: RoomCode;
  readonly name: string;
  readonly params: Params;
  readonly seatsMax: number;
  /** Grows with every event. */
  readonly revision: number;
  /** Time of the last sign of life of a member, or of the room's creation. */
  readonly aliveMs: number;
  /** In the order of joining. */
  readonly members: ReadonlyMap<SessionId, Member>;
  /** Last `seq` of sessions that left: a presence that arrives after its session's `leave` is refused. */
  readonly departed: ReadonlyMap<SessionId, number>;
  /** Signing keys in the order of joining; each belongs to a member. Empty after the start: the genesis has them. */
  readonly seats: readonly PublicKey[];
  /** At a table by invitation, the signing keys that may take a seat, oldest first (admission.ts); otherwise absent. */
  readonly admitted?: readonly PublicKey[] | undefined;
  /** A person has created the table in the web app (starter.ts). */
  readonly isHosted?: boolean | undefined;
  /** The newest sessions of the host's pages, whether they are members or have left. */
  readonly hostSessions?: readonly SessionId[] | undefined;
  /** The starter has asked to start with the seats taken so far. */
  readonly starting: boolean;
  /** The number of the next draft. */
  readonly attempt: number;
  /** Networks that this server has drafted here: before the table starts, records of others are refused. */
  readonly drafted: readonly NetworkId[];
  /** P36: the only genesis that is drafted here. Absent if the server composes the genesis from the seats taken. */
  readonly pinned?: PinnedGenesis | undefined;
  /** P36: the room code is derived from the pinned genesis, so the room gives way to no other table. */
  readonly isOwned?: boolean | undefined;
  /** Offers of a new table, oldest first (offer.ts). */
  readonly offers?: readonly Offer[] | undefined;
  readonly phase: Phase;
}

export type Phase =
  | { readonly type: "open" }
  | {
      readonly type: "sealing";
      readonly draft: Draft;
      /** The draft's deadline, in monotonic milliseconds. */
      readonly untilMs: number;
      readonly networkId: NetworkId;
      readonly signatures: ReadonlyMap<Seat, SignatureHex>;
    }
  /** The first record is the room's own network; others are listed, never merged (P25). */
  | { readonly type: "sealed"; readonly records: readonly [ProvenRecord, ...ProvenRecord[]] }
  | { readonly type: "closed" };

export interface Member {
  readonly presence: Presence;
  readonly seenMs: number;
  /** Seats that it reports links with; null for a session that sends no reports. */
  readonly links: readonly PublicKey[] | null;
}

export interface RoomStep {
  readonly room: Room;
  readonly events: readonly RoomEvent[];
  /** Why the input was refused; the room is unchanged then. */
  readonly refused: Refusal | null;
}

/** An event without the fields that `say` adds. */
type EventBody<E extends RoomEvent = RoomEvent> = E extends RoomEvent ? Omit<E, "room" | "revision"> : never;

/** Adds an event, numbered with the room's next revision. */
export function say({ room, events }: RoomStep, body: EventBody): RoomStep {
  const revision = room.revision + 1;
  const event = { ...body, room: room.code, revision } as RoomEvent;
  return { room: { ...room, revision }, events: [...events, event], refused: null };
}

/** Changes some fields of the room. */
export const changed = (step: RoomStep, facts: Partial<Room>): RoomStep => ({
  ...step,
  room: { ...step.room, ...facts },
});

export const refusing = (step: RoomStep, code: ProblemCode, detail: string): RoomStep => ({
  ...step,
  refused: refuse(code, detail),
});

/** A new room without members. */
export const newRoom = (about: Pick<Room, "code" | "name" | "params" | "seatsMax">, nowMs: number): Room => ({
  ...about,
  revision: 0,
  aliveMs: nowMs,
  members: new Map(),
  departed: new Map(),
  seats: [],
  starting: false,
  attempt: 0,
  drafted: [],
  phase: { type: "open" },
});

/** Restores a room that this server has forgotten from a member's verified record (P25). */
export const roomOfRecord = (proven: Verified<ProvenRecord>, nowMs: number): Room => {
  const { roomCode, name, params, validators } = proven.record.genesis;
  const room = newRoom({ code: roomCode, name, params, seatsMax: validators.length }, nowMs);
  return { ...room, phase: { type: "sealed", records: [proven] } };
};

/** The snapshot for clients; undefined for a closed room. */
export function snapshotOf(room: Room, dateMs: number): RoomSnapshot | undefined {
  const { phase } = room;
  if (phase.type === "closed") return undefined;
  return {
    code: room.code,
    revision: room.revision,
    name: room.name,
    params: room.params,
    seatsMax: room.seatsMax,
    ...(room.admitted !== undefined && { byInvitation: true }),
    phase: phase.type,
    seats: [...seatKeys(room)],
    members: Array.from(room.members.values(), ({ presence }) => presence),
    draft: phase.type === "sealing" ? phase.draft : null,
    acknowledged: phase.type === "sealing" ? [...phase.signatures.keys()] : [],
    records: phase.type === "sealed" ? phase.records.map(({ record }) => record) : [],
    nowMs: dateMs,
  };
}

/** Signing keys in seat order: of those present before the table starts, of the first record after it. */
export const seatKeys = ({ phase, seats }: Room): readonly PublicKey[] =>
  phase.type === "sealed" ? phase.records[0].record.genesis.validators.map(({ signingKey }) => signingKey) : seats;

/** The links that seats report before the table starts, in seat order. */
export function seatLinks({ seats, members }: Room): readonly SeatLinks[] {
  const speakers = new Map(Array.from(members.values(), ({ presence, links }) => [presence.seatKey, links]));
  return seats.map((seatKey) => ({ seatKey, links: speakers.get(seatKey) ?? null }));
}

/** The response to a link report; undefined once the table has started. */
export const linkageOf = (room: Room): Linkage | undefined =>
  room.phase.type === "open" || room.phase.type === "sealing"
    ? { seats: [...room.seats], unlinked: unlinkedPairs(seatLinks(room)), starting: room.starting }
    : undefined;

/** The seat that a presence holds: in the network it names, else in the room's. Null for an observer. */
export function seatOfPresence(room: Room, { seatKey, networkId }: Presence): Seat | null {
  const { phase } = room;
  const named = phase.type === "sealed" ? phase.records.find((record) => record.networkId === networkId) : undefined;
  const keys = named?.record.genesis.validators.map(({ signingKey }) => signingKey) ?? seatKeys(room);
  const seat = seatKey === null ? -1 : keys.indexOf(seatKey);
  return seat < 0 ? null : seat;
}
