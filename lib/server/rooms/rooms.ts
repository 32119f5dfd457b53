/**
 * All rooms that a server serves. They are either in this process's memory (memoryRooms.ts), or in a database that
 * several servers share (extras/postgres/rooms/sharedRooms.ts).
 */
import { err, type Result } from "@/lib/base/result";
import type { ServerEvent } from "@/lib/network/signaling/events";
import type { RoomCode, SessionId } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { EntryInput, RoomEntry, StreamKey } from "./entry";

export interface Rooms {
  /** Whether other servers serve the same rooms. */
  readonly isShared: boolean;
  /**
   * Identifies the current sequence of room revisions; they restart when it changes. Null: use the process's boot ID.
   */
  readonly boot: string | null;
  /** The number of rooms that this server holds in memory. */
  readonly size: number;
  /** Milliseconds on the clock by which rooms time out. */
  now(): number;
  /** This server's copy of the room. It may be stale if another server has just changed the room. */
  get(code: RoomCode): RoomEntry | undefined;
  /**
   * The current state of the room.
   * @param suffices returns true if this server's copy is good enough, which saves a database query
   */
  find(code: RoomCode, suffices?: (entry: RoomEntry) => boolean): Promise<RoomEntry | undefined>;
  /** Adds a room. Resolves to false if the code is already in use. Refuses with `server-full`. */
  add(entry: RoomEntry): Promise<Result<boolean, Refusal>>;
  /**
   * Records a keep-alive for a browser's sessions. Resolves to the sessions that have not joined the room with this
   * stream, as far as this server can tell: it may not hold a room that has no member connected here.
   */
  see(code: RoomCode, stream: StreamKey, sessions: readonly SessionId[]): Promise<readonly SessionId[]>;
  /** The only way to change a room. Resolves to the next state, the room's refusal, or `unknown-room`. */
  apply(code: RoomCode, input: EntryInput): Promise<Result<RoomEntry, Refusal>>;
  remove(code: RoomCode): Promise<void>;
  /**
   * For a stream that is new to this server: loads the rooms of its sessions, and resolves to the events since
   * `sinceMs` that other servers may not have delivered.
   */
  missed(stream: StreamKey, sinceMs: number): Promise<readonly ServerEvent[]>;
  /** Called once a second: applies the timeouts of members, drafts and rooms. */
  sweep(): void;
}

/** The part of this server's event streams (streams.ts) that rooms use. */
export interface Listeners {
  /** Whether the browser with this stream is connected to this server. */
  isHere(stream: StreamKey): boolean;
  /** The sessions bound to a stream, and their rooms. */
  sessionsOf(stream: StreamKey): ReadonlyMap<SessionId, RoomCode>;
}

/**
 * Called on every change of a room, before the request that caused it gets its response. `before` is undefined for a
 * room that is new to this server, and `after` is undefined for a room that it drops.
 */
export type OnChange = (
  before: RoomEntry | undefined,
  after: RoomEntry | undefined,
  events: readonly ServerEvent[],
) => void;

/**
 * Converts an `Unreachable` error to a refusal. It checks the name, because Next's bundles have their own copy of the
 * class.
 * @throws any other error
 */
export function unreached(error: unknown): Result<never, Refusal> {
  if (!(error instanceof Error) || error.name !== "Unreachable") throw error;
  return err(refuse("not-stored", "the database did not respond", { retryAfterMs: 1_000 }));
}

export const unknownRoom = (code: string): Refusal =>
  refuse("unknown-room", `room ${code.slice(0, 40)} does not exist on this server`);
