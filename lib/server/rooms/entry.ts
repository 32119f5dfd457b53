/**
 * A room as the server stores it: the room itself (lib/network/signaling), its starter's secret, and the stream that
 * receives each member's events. The code is pure: `entryStep` takes an input and the time, and returns the next state
 * and the events. Servers that share rooms replay the same inputs and so reach the same state.
 */
import { hash } from "node:crypto";
import type { Brand } from "@/lib/base/brand";
import type { DialMessage } from "@/lib/network/signaling/dialMessage";
import type { ServerEvent } from "@/lib/network/signaling/events";
import type { SessionId, StreamId } from "@/lib/network/signaling/fields";
import { type ProblemCode, type Refusal, refuse } from "@/lib/network/signaling/problem";
import { type RoomInput, roomStep } from "@/lib/network/signaling/room";
import type { Room } from "@/lib/network/signaling/state";

/**
 * A hash of a stream's ID. Only the hash is stored, so read access to the storage is not enough to impersonate members.
 */
export type StreamKey = Brand<string, "StreamKey">;

export const keyOf = (stream: StreamId): StreamKey => hash("sha256", stream, "hex").slice(0, 32) as StreamKey;

export interface RoomEntry {
  readonly room: Room;
  /** The starter's secret; null for a room that was restored by a member's record. */
  readonly starter: string | null;
  /** The stream that each member has joined with. */
  readonly streams: ReadonlyMap<SessionId, StreamKey>;
  /** Whether the table was created open to programs (listing.ts). */
  readonly api: boolean;
}

export type EntryInput =
  | Exclude<RoomInput, { type: "presence" }>
  /** `stream` is set when a session joins. Without it, an existing member is updating its presence. */
  | (Extract<RoomInput, { type: "presence" }> & { readonly stream?: StreamKey })
  /** Verified dial messages, each addressed to a member. They do not change the room. */
  | { readonly type: "envelopes"; readonly envelopes: readonly DialMessage[] };

export interface EntryStep {
  readonly entry: RoomEntry;
  readonly events: readonly ServerEvent[];
  /** Why the input was refused; the entry is unchanged then. */
  readonly refused: Refusal | null;
}

export const newEntry = (room: Room, starter: string | null, api = false): RoomEntry => ({
  room,
  starter,
  api,
  streams: new Map(),
});

/** For the parameters see roomStep. */
export function entryStep(entry: RoomEntry, input: EntryInput, nowMs: number, dateMs: number): EntryStep {
  if (input.type === "envelopes") {
    const events = input.envelopes.map(
      (dialMessage) => ({ type: "envelope", room: entry.room.code, envelope: dialMessage }) as const,
    );
    return { entry, events, refused: null };
  }
  const error = validateBinding(entry, input);
  if (error !== undefined) return { entry, events: [], refused: refuse(...error) };
  const { room, events, refused } = roomStep(entry.room, input, nowMs, dateMs);
  if (refused !== null) return { entry, events: [], refused };
  if (room === entry.room) return { entry, events, refused };
  if (input.type === "claim") return { entry: newEntry(room, null, input.pinned.api), events, refused };
  return { entry: { ...entry, room, streams: streamsAfter(entry, room, input) }, events, refused };
}

/** Whether a member has joined with this stream. */
export const owns = ({ streams }: RoomEntry, stream: StreamKey, session: SessionId): boolean =>
  streams.get(session) === stream;

/** The sender may have left, or rejoined with another stream, since its request was checked. */
function validateBinding({ room, streams }: RoomEntry, input: EntryInput): [ProblemCode, string] | undefined {
  if (input.type === "links" && !streams.has(input.session))
    return ["unknown-session", "got a link report from a session that has left"];
  if (input.type !== "presence") return undefined;
  const { presence, stream } = input;
  const bound = streams.get(presence.session);
  if (stream === undefined)
    return bound === undefined ? ["unknown-session", "got a presence from a session that has left"] : undefined;
  if (bound === undefined || bound === stream) return undefined;
  // All members know this presence and could send it from another stream. Only the session itself can sign a newer one.
  const seq = room.members.get(presence.session)?.presence.seq ?? -1;
  return presence.seq <= seq
    ? ["foreign-session", "this presence has already joined through another event stream"]
    : undefined;
}

/** Binds a joining session to its stream, and unbinds sessions that are no longer members. */
function streamsAfter({ streams }: RoomEntry, { members }: Room, input: EntryInput): RoomEntry["streams"] {
  const joined = input.type === "presence" && input.stream !== undefined ? input : undefined;
  const isSame = joined === undefined || streams.get(joined.presence.session) === joined.stream;
  if (isSame && streams.size === members.size) return streams;
  const next = new Map(streams);
  if (joined?.stream !== undefined) next.set(joined.presence.session, joined.stream);
  for (const session of next.keys()) if (!members.has(session)) next.delete(session);
  return next;
}
