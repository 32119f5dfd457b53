/** Opens the database that several servers share, and keeps this server's in-memory copy up to date. */

import { sql } from "kysely";
import type { DatabaseHealth } from "@/extras/postgres/client/health";
import { DatabaseFailure, databaseMetrics, healthOf } from "@/extras/postgres/client/health";
import { openPostgres, type Postgres, TIMING, type Timing, untilAvailable } from "@/extras/postgres/client/postgres";
import type { RelayNews } from "@/lib/server/hub";
import type { SharedDatabase } from "@/lib/server/instance";
import type { MomentStore } from "@/lib/server/moments/moments";
import type { Listeners, OnChange, Rooms } from "@/lib/server/rooms/rooms";
import { createRoomClock, type RoomClock } from "./clock";
import { hearNews, type News, readNews } from "./news";
import { FORGET_MS } from "./replica";
import { CHANNEL, createRoomLog } from "./roomLog";
import { createSharedRemotes, REMOTES_CHANNEL, type SharedRemotes } from "./sharedRemotes";
import { createSharedRooms } from "./sharedRooms";
import { createSigns, notifySigns, SIGNS_CHANNEL } from "./signs";
import type { Database } from "./tables";
import { failed, ROOM_SCHEMA, type RoomTables } from "./tables";

/**
 * Only the first server to read the clock sees that the database has reverted. The others find out by rereading their
 * rooms, once in this many beats.
 */
const VERIFY_BEATS = 10;
const CLEAN_MS = 10 * 60_000;
/** Per server, plus one connection for notifications. Queries take a few milliseconds and batch many inputs each. */
const CONNECTIONS_MAX = 6;

/**
 * Waits while the database is down or read-only.
 * @param url as in DATABASE_URL (target.ts)
 * @param boot 8 hexadecimal digits, for a new database
 * @throws if the URL is invalid, or the database refuses it
 */
export async function connectDatabase(
  url: string,
  boot: string,
  complain: (what: string) => void,
  timing: Timing = TIMING,
): Promise<SharedDatabase> {
  let attended: Attended | undefined;
  const postgres = await openPostgres({
    url,
    schema: ROOM_SCHEMA,
    connectionsMax: CONNECTIONS_MAX,
    timing,
    log: complain,
    onReconnect: () => attended?.reconnect(),
  });
  const { database, health } = postgres;
  const clock = createRoomClock(database, boot, () => {
    health.note(REPLACED);
    attended?.resync();
  });
  await untilAvailable(clock.read, health, timing).catch(async (error) => {
    await postgres.close();
    throw error;
  });
  const remotes = createSharedRemotes(database);
  const relayNews = createRelayNews(database);
  return {
    openRooms(onChange, listeners) {
      attended = attend(
        { postgres, clock, remotes, hearRelays: relayNews.hear, timing, complain },
        onChange,
        listeners,
      );
      return attended.rooms;
    },
    moments: createSharedMoments(database),
    remotes,
    relayNews,
    status: { health: () => healthOf(health), metrics: () => databaseMetrics(health) },
    async close() {
      attended?.close();
      await postgres.close();
    },
  };
}

const REPLACED = new DatabaseFailure(
  "behind",
  "it is empty or older than before, so this server restores the tables that it has in memory",
);

interface AttendDeps {
  readonly postgres: Postgres<RoomTables>;
  readonly clock: RoomClock;
  readonly remotes: SharedRemotes;
  readonly timing: Timing;
  hearRelays(news: string): void;
  complain(what: string): void;
}

interface Attended extends News {
  readonly rooms: Rooms;
  /** Compares what is in memory with the database, after changes may have been missed or lost. */
  resync(): void;
}

/** Opens the rooms, and starts the timers and the listener that keep them up to date. */
function attend(deps: AttendDeps, onChange: OnChange, listeners: Listeners): Attended {
  const { postgres, clock, remotes, timing, complain } = deps;
  const { database, health } = postgres;
  const echo = createEcho(health, () => news.reconnect());
  const signs = createSigns({
    clock,
    monotonicMs: () => performance.now(),
    notify: (payloads) => notifySigns(database)(payloads).then(echo.sent),
    onSign: (stream, isAlive) => rooms.hearSign(stream, isAlive),
  });
  const log = createRoomLog(database, postgres.slow);
  const onLoss = (what: string): void => health.note(new DatabaseFailure("behind", what));
  const rooms = createSharedRooms({ log, clock, onChange, listeners, signs, complain, onLoss });
  function resync(): void {
    signs.missed();
    rooms.followAll();
    rooms.findJoins();
    remotes.wakeAll();
  }
  function beat(): void {
    // The pool reports the reason if a reading fails.
    clock.read().catch(() => undefined);
    void signs.emit();
    rooms.followLate();
    if (echo.isMissing()) resync();
  }
  const clean = (): void => void rooms.clean(clock.now() - FORGET_MS).catch(() => undefined);
  clean();
  const timers = [
    setInterval(clean, CLEAN_MS).unref(),
    setInterval(rooms.followAll, VERIFY_BEATS * timing.beatMs).unref(),
    setInterval(beat, timing.beatMs).unref(),
  ];
  const channels = {
    [CHANNEL]: (payload: string) => rooms.hear(readNews(payload)),
    [SIGNS_CHANNEL]: (payload: string) => {
      echo.heard();
      signs.hear(payload);
    },
    [REMOTES_CHANNEL]: remotes.wake,
    [RELAY_CHANNEL]: deps.hearRelays,
  };
  const news = hearNews({ config: postgres.config, channels, missed: resync, retryMs: timing.beatMs });
  return {
    rooms,
    resync,
    reconnect: news.reconnect,
    close() {
      for (const timer of timers) clearInterval(timer);
      news.close();
    },
  };
}

const RELAY_CHANNEL = "room_relays";

/** Short notices between the relays of several servers (relay/splits.ts). Packets never pass through the database. */
function createRelayNews(database: Database): RelayNews & { hear(news: string): void } {
  let listener: ((news: string) => void) | undefined;
  return {
    // A notice that is lost is repeated while its cause lasts.
    emit: (news) => void sql`select pg_notify(${RELAY_CHANNEL}, ${news})`.execute(database).catch(() => undefined),
    listen(hear) {
      listener = hear;
    },
    hear: (news) => listener?.(news),
  };
}

/** Shared moments in the database, for servers that have no folder in common. */
const createSharedMoments = (database: Database): MomentStore => ({
  async list() {
    const { rows } = await sql<{ readonly id: string; readonly bytes: number; readonly stored_ms: number }>`
      select id, length(bytes) as bytes, stored_ms from moments`
      .execute(database)
      .catch(failed);
    return rows.map(({ id, bytes, stored_ms: storedMs }) => ({ id, bytes, storedMs }));
  },
  async write(id, bytes, nowMs) {
    const row = { id, bytes: Buffer.from(bytes), stored_ms: nowMs };
    await database.insertInto("moments").values(row).execute().catch(failed);
  },
  async read(id) {
    const query = database.selectFrom("moments").selectAll().where("id", "=", id);
    const row = await query.executeTakeFirst().catch(failed);
    return row === undefined ? null : { bytes: new Uint8Array(row.bytes), storedMs: row.stored_ms };
  },
  async remove(id) {
    await database.deleteFrom("moments").where("id", "=", id).execute().catch(failed);
  },
});

/** Numbers of sends without any notification, after which the server starts polling, and reports and reconnects. */
const UNHEARD = { poll: 3, report: 5 };
/** A pooler in transaction mode lets an occasional notification through, so recovery requires several in a row. */
const HEARD_MIN = 3;

const NO_ECHO = new DatabaseFailure(
  "no-notifications",
  "this server polls once a second instead. LISTEN needs a direct connection, or a pooler in session mode",
);

interface Echo {
  /** True while the server has to poll. */
  isMissing(): boolean;
  /** The database has accepted a notification from this server. */
  sent(): void;
  /** A notification has arrived. */
  heard(): void;
}

/**
 * Checks that notifications arrive. A server broadcasts keep-alives once a second, even if the list is empty, and
 * receives its own broadcasts. It must therefore receive a notification at least that often.
 */
export function createEcho(health: Pick<DatabaseHealth, "report">, reconnect: () => void): Echo {
  let isMissing = false;
  let unheard = 0;
  /** The number of consecutive sends that were followed by a notification. */
  let run = 0;
  return {
    isMissing: () => isMissing,
    sent() {
      unheard += 1;
      if (unheard < UNHEARD.poll) return;
      isMissing = true;
      run = 0;
      if (unheard % UNHEARD.report !== 0) return;
      health.report("notifications", NO_ECHO);
      reconnect();
    },
    heard() {
      if (unheard > 0) run += 1;
      unheard = 0;
      if (run < HEARD_MIN) return;
      isMissing = false;
      health.report("notifications", null);
    },
  };
}
