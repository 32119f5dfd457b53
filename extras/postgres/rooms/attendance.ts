/**
 * Tracks which members of this server's shared rooms are alive. A member is alive while its browser sends keep-alives
 * to any server (signs.ts). The first server to notice that a member has timed out removes it, and the other servers
 * read the removal from the room's log.
 */

import type { RoomCode, SessionId } from "@/lib/network/signaling/fields";
import { PRESENCE_MS } from "@/lib/network/signaling/members";
import { dueMs } from "@/lib/network/signaling/room";
import { type EntryInput, owns, type StreamKey } from "@/lib/server/rooms/entry";
import type { Listeners } from "@/lib/server/rooms/rooms";
import type { RoomClock } from "./clock";
import type { HeldRoom } from "./heldRoom";
import type { Replica } from "./replica";
import type { Signs } from "./signs";
import type { Write } from "./writer";

/** Maximum time between two timeout checks of an idle room. */
const CALM_MS = 15_000;
/** A room is dropped from memory after this long without a request, unless a member is connected to this server. */
export const UNUSED_MS = 60_000;
/** Delay before retrying a timeout that could not be written. */
const RETRY_MS = 3_000;
/** A room whose members are idle is written at this interval, so that its age shows when it was last in use. */
const RENEW_MS = 3_600_000;

export interface AttendanceDeps extends Pick<Replica, "rooms" | "find" | "forget"> {
  readonly clock: Pick<RoomClock, "now">;
  readonly listeners: Listeners;
  readonly signs: Pick<Signs, "say" | "sinceMs">;
  readonly write: Write;
}

export interface Attendance {
  /** Handles a keep-alive that a browser sent to this server. For the parameters see Rooms. */
  see(code: RoomCode, stream: StreamKey, sessions: readonly SessionId[]): Promise<readonly SessionId[]>;
  /** Handles a keep-alive that any server has received and broadcast. */
  hear(stream: StreamKey, isAlive: (session: SessionId) => boolean): void;
  /** Called once a second: writes the timeouts that are due, and drops rooms that are unused on this server. */
  sweep(): void;
}

export function createAttendance(deps: AttendanceDeps): Attendance {
  const { rooms, find, forget, clock, listeners, signs, write } = deps;
  const isUnused = ({ entry, usedMs }: HeldRoom): boolean =>
    clock.now() - usedMs >= UNUSED_MS && !Array.from(entry.streams.values()).some(listeners.isHere);
  return {
    async see(code, stream, sessions) {
      const isUnknown = (session: SessionId): boolean => {
        const entry = rooms.get(code)?.entry;
        return entry === undefined || !owns(entry, stream, session);
      };
      // The server that holds a browser's stream has its sessions' rooms loaded. Other servers leave the check to it.
      const isElsewhere = !rooms.has(code) && !listeners.isHere(stream);
      if (!isElsewhere && sessions.some(isUnknown)) await find(code);
      const unknown = isElsewhere ? [] : sessions.filter(isUnknown);
      const alive = unknown.length === 0 ? sessions : sessions.filter((session) => !unknown.includes(session));
      if (alive.length > 0) signs.say(stream, alive);
      return unknown;
    },
    hear(stream, isAlive) {
      for (const [session, code] of listeners.sessionsOf(stream))
        if (isAlive(session)) rooms.get(code)?.heardMs.set(session, clock.now());
    },
    sweep() {
      const nowMs = clock.now();
      for (const [code, held] of rooms) {
        if (nowMs < held.calmUntilMs) continue;
        const due = dueIn(held, nowMs, signs.sinceMs());
        const isDue = typeof due !== "number";
        held.calmUntilMs = isDue ? nowMs + RETRY_MS : Math.min(due, nowMs + CALM_MS);
        if (isDue) write(held, due).catch(() => undefined);
        else if (isUnused(held)) forget(code);
      }
    },
  };
}

/**
 * Returns the input that is due. If none is, returns the time at which one will be, unless the room changes.
 * @param hearingMs since when this server has received all keep-alives; undefined while it may be missing some
 */
export function dueIn(held: HeldRoom, nowMs: number, hearingMs: number | undefined): EntryInput | number {
  const { room } = held.entry;
  const heard = Array.from(room.members, ([session, { seenMs }]) => ({
    session,
    atMs: Math.max(seenMs, held.heardMs.get(session) ?? 0, held.sinceMs, hearingMs ?? nowMs),
  })).toSorted((a, b) => a.atMs - b.atMs);
  const [first, last] = [heard.at(0), heard.at(-1)];
  const nextMs = Math.min(dueMs(room), (first?.atMs ?? Number.POSITIVE_INFINITY) + PRESENCE_MS);
  if (nextMs <= nowMs) {
    const silent = heard.filter(({ atMs }) => atMs + PRESENCE_MS <= nowMs);
    return { type: "expire", sessions: silent.map(({ session }) => session) };
  }
  // Names only the most recently heard member, because this input itself counts as a keep-alive.
  if (last !== undefined && room.aliveMs + RENEW_MS <= nowMs) return { type: "alive", sessions: [last.session] };
  return nextMs;
}
