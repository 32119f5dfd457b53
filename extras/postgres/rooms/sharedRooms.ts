/** Rooms that several servers serve together, through one database. */
import { err, ok } from "@/lib/base/result";
import { refuse } from "@/lib/network/signaling/problem";
import { type Rooms, unknownRoom } from "@/lib/server/rooms/rooms";
import { type Attendance, type AttendanceDeps, createAttendance, UNUSED_MS } from "./attendance";
import { createBacklog, OVERLAP_MS } from "./backlog";
import { stateRowOf } from "./heldRoom";
import type { NewInput } from "./news";
import { createReplica, type ReplicaDeps } from "./replica";
import { createWriter } from "./writer";

/** The limit for all servers together. */
const ROOMS_MAX = 200_000;

export interface SharedRoomsDeps extends Omit<ReplicaDeps, "backlogOf">, Pick<AttendanceDeps, "listeners" | "signs"> {}

export interface SharedRooms extends Rooms {
  /** Handles a notification that other servers have changed these rooms. */
  hear(news: readonly NewInput[]): void;
  /** Handles a keep-alive that any server has received and broadcast. */
  readonly hearSign: Attendance["hear"];
  /** Reads the new inputs of all rooms in memory, and restores any room that the database has lost. */
  followAll(): void;
  /** Polls for recent joins, in place of notifications that may have been lost. */
  findJoins(): void;
  /** Retries the reads that failed. */
  followLate(): void;
  /** Deletes rooms that have been unused since `sinceMs`. */
  clean(sinceMs: number): Promise<void>;
}

export function createSharedRooms(deps: SharedRoomsDeps): SharedRooms {
  const { log, clock, onChange, listeners, signs } = deps;
  const backlog = createBacklog(deps);
  const replica = createReplica({ ...deps, backlogOf: backlog.ofRoom });
  const { rooms, hold, find, follow, forget } = replica;
  const write = createWriter({ log, clock, onChange, follow });
  const attendance = createAttendance({ ...replica, clock, listeners, signs, write });
  const reading = createBackground(follow);
  const loading = createBackground(hold);
  let count = 0;
  let polledMs = 0;

  function hear(news: readonly NewInput[]): void {
    for (const { room, seq, stream } of news) {
      const held = rooms.get(room);
      if (held === undefined) {
        // A browser on this server has joined through another server.
        if (stream && listeners.isHere(stream)) loading.start(room);
        replica.followLoading(room).catch(() => undefined);
      } else if (held.seq < seq) reading.start(held);
    }
  }

  async function findJoins(): Promise<void> {
    const nowMs = clock.now();
    // Right after an outage, the clock is ahead until its next reading.
    const isFresh = clock.isFresh();
    hear(await log.joins(Math.max(polledMs, nowMs - UNUSED_MS) - OVERLAP_MS));
    if (isFresh) polledMs = nowMs;
  }

  return {
    isShared: true,
    get boot() {
      return clock.boot;
    },
    get size() {
      return rooms.size;
    },
    now: clock.now,
    see: attendance.see,
    hearSign: attendance.hear,
    get: (code) => rooms.get(code)?.entry,
    find: async (code, suffices) => (await find(code, suffices))?.entry,
    async add(entry) {
      if (count >= ROOMS_MAX)
        return err(
          refuse("server-full", `the server has reached its limit of ${ROOMS_MAX} rooms`, { limit: ROOMS_MAX }),
        );
      const isNew = await log.add(stateRowOf({ entry, seq: 0, atMs: await clock.fresh() }));
      if (isNew) count += 1;
      return ok(isNew);
    },
    async apply(code, input) {
      const held = await hold(code);
      if (held === undefined) return err(unknownRoom(code));
      return write(held, input);
    },
    remove(code) {
      // Drop the copy first. Otherwise a concurrent read would consider the room lost and restore it.
      forget(code);
      return log.remove(code);
    },
    async missed(stream, sinceMs) {
      const events = await backlog.ofStream(stream, sinceMs, async (code) => (await find(code))?.entry);
      // Connecting to the event stream counts as a keep-alive.
      signs.say(stream, [...listeners.sessionsOf(stream).keys()]);
      return events;
    },
    sweep() {
      // While the database is unreachable, nothing can be written and the room clock is paused.
      if (clock.isFresh()) attendance.sweep();
    },
    hear,
    followAll() {
      for (const held of rooms.values()) reading.start(held);
    },
    findJoins: () => void findJoins().catch(() => undefined),
    followLate() {
      reading.repeat();
      loading.repeat();
    },
    async clean(sinceMs) {
      count = await log.clean(sinceMs);
    },
  };
}

/** Runs work on rooms in the background. `repeat` retries the work that has failed. */
function createBackground<Room>(work: (room: Room) => Promise<unknown>) {
  const failed = new Set<Room>();
  const start = (room: Room): void => void work(room).catch(() => failed.add(room));
  return {
    start,
    repeat(): void {
      const again = [...failed];
      failed.clear();
      for (const room of again) start(room);
    },
  };
}
