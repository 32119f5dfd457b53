/**
 * The room clock, which drives the timeouts of shared rooms. It is the database's clock minus the time during which no
 * server could reach the database, because members must not lose their seats while their keep-alives cannot get
 * through. Time during which all servers are stopped, and jumps of the database's clock, are excluded in the same way.
 * The room clock never goes back: if the database reverts to an earlier state, it continues from the last reading of a
 * running server.
 */
import { sql } from "kysely";
import { type Database, failed } from "./tables";

/** Each server reads the clock once a second. A gap longer than this without any server's reading is not counted. */
const PAUSE_MS = 5_000;
/** Between readings the clock advances locally, but nothing is written if the last reading is older than this. */
const FRESH_MS = 3_000;

export interface RoomClock {
  /** Identifies the current sequence of room revisions. */
  readonly boot: string;
  now(): number;
  /** Whether the last reading is at most FRESH_MS old. */
  isFresh(): boolean;
  /** The current time. Reads the database first if the last reading is stale. */
  fresh(): Promise<number>;
  read(): Promise<void>;
}

interface Reading {
  readonly boot: string;
  readonly room_ms: number;
  /** The `room_ms` of the reading before this one, by any server. */
  readonly before_ms: number;
}

const DATABASE_NOW = sql`(select floor(extract(epoch from clock_timestamp()) * 1000)::bigint as ms) as here`;

/**
 * The clock is usable after its first `read`.
 * @param newBoot the boot ID for a database that has no clock yet
 * @param onReplaced called if a reading shows that the database was replaced or reverted since the previous reading
 */
export function createRoomClock(database: Database, newBoot: string, onReplaced: () => void): RoomClock {
  let last: Reading | undefined;
  let offsetMs = 0;
  let readMs = Number.NEGATIVE_INFINITY;
  let reading: Promise<void> | null = null;

  async function beat(): Promise<Reading | undefined> {
    const { rows } = await sql<Reading>`
      update room_clock set
        paused_ms = least(here.ms - ${last?.room_ms ?? null}::bigint, paused_ms + case
          when beat_ms > 0 and (here.ms - beat_ms > ${PAUSE_MS} or here.ms - beat_ms < ${-PAUSE_MS}) then here.ms - beat_ms
          else 0 end),
        beat_ms = case when here.ms - beat_ms < ${-PAUSE_MS} then here.ms else greatest(beat_ms, here.ms) end
      from ${DATABASE_NOW}, (select beat_ms - paused_ms as before_ms from room_clock) as before
      returning boot, here.ms - paused_ms as room_ms, before_ms`
      .execute(database)
      .catch(failed);
    return rows[0];
  }

  /** Creates the clock row in a new or emptied database. */
  async function begin(): Promise<Reading | undefined> {
    await sql`
      insert into room_clock (id, boot, beat_ms, paused_ms)
      select 1, ${last?.boot ?? newBoot}, 0, coalesce(here.ms - ${last?.room_ms ?? null}::bigint, 0) from ${DATABASE_NOW}
      on conflict (id) do nothing`
      .execute(database)
      .catch(failed);
    return beat();
  }

  async function readNow(): Promise<void> {
    const beganMs = performance.now();
    const row = (await beat()) ?? (await begin());
    if (row === undefined) return failed("the database table room_clock has no row");
    const endedMs = performance.now();
    const isReplaced = last !== undefined && (row.boot !== last.boot || row.before_ms < last.room_ms);
    last = row;
    offsetMs = row.room_ms - (beganMs + endedMs) / 2;
    readMs = endedMs;
    if (isReplaced) onReplaced();
  }

  /** Concurrent callers share one reading. */
  function read(): Promise<void> {
    reading ??= readNow().finally(() => {
      reading = null;
    });
    return reading;
  }

  const isFresh = (): boolean => performance.now() - readMs <= FRESH_MS;
  const now = (): number => Math.floor(performance.now() + offsetMs);
  return {
    get boot() {
      return last?.boot ?? newBoot;
    },
    now,
    read,
    isFresh,
    async fresh() {
      if (!isFresh()) await read();
      return now();
    },
  };
}
