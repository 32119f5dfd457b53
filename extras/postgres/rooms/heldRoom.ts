/**
 * A server's in-memory copy of one shared room: the state after some input, to which later inputs are applied as they
 * are read. All servers apply the same inputs in the same order, and so reach the same state.
 */
import { createSerialQueue, type SerialQueue } from "@/lib/base/serialQueue";
import type { SessionId } from "@/lib/network/signaling/fields";
import { type EntryStep, entryStep, type RoomEntry } from "@/lib/server/rooms/entry";
import { entryFromJson, entryToJson, inputFromJson } from "@/lib/server/rooms/storedRoom";
import type { InputRow, StateRow } from "./roomLog";

export interface HeldRoom {
  entry: RoomEntry;
  /** The sequence number of the last input applied to `entry`. */
  seq: number;
  atMs: number;
  /** Time of the last request, on the room clock. */
  usedMs: number;
  /** Serializes this server's writes to the room. */
  readonly inTurn: SerialQueue;
  /** The time of each member's last keep-alive. This server was not tracking them before `sinceMs`. */
  readonly heardMs: Map<SessionId, number>;
  readonly sinceMs: number;
  /** No timeout is due before this time. */
  calmUntilMs: number;
}

/** Undefined for a state that this release cannot read. */
export function heldRoomOf({ seq, at_ms, state }: StateRow, nowMs: number): HeldRoom | undefined {
  const entry = entryFromJson(state);
  if (entry === undefined) return undefined;
  const inTurn = createSerialQueue();
  return { entry, seq, atMs: at_ms, usedMs: nowMs, inTurn, heardMs: new Map(), sinceMs: nowMs, calmUntilMs: 0 };
}

export const stateRowOf = ({ entry, seq, atMs }: Pick<HeldRoom, "entry" | "seq" | "atMs">): StateRow => ({
  room: entry.room.code,
  seq,
  at_ms: atMs,
  streams: [...new Set(entry.streams.values())],
  state: entryToJson(entry),
});

/**
 * Applies the next input. Returns `applied` if the state already contains it. Returns `unknown` if an earlier input is
 * missing or this release does not know the input's type; the room must then be reloaded from its stored state.
 */
export function replay(held: HeldRoom, row: InputRow): EntryStep | "applied" | "unknown" {
  if (row.seq <= held.seq) return "applied";
  const input = row.seq === held.seq + 1 ? inputFromJson({ ...(row.input as object), type: row.kind }) : undefined;
  if (input === undefined) return "unknown";
  const step = entryStep(held.entry, input, row.at_ms, row.date_ms);
  advance(held, step.entry, row);
  return step;
}

export function advance(held: HeldRoom, entry: RoomEntry, { seq, at_ms }: Pick<InputRow, "seq" | "at_ms">): void {
  held.entry = entry;
  held.calmUntilMs = 0;
  for (const session of held.heardMs.keys()) if (!entry.room.members.has(session)) held.heardMs.delete(session);
  held.seq = seq;
  held.atMs = at_ms;
}
