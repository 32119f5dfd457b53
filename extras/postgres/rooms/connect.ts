/** Opens the database that several servers share, and keeps this server's in-memory copy up to date. */

import { DatabaseFailure, databaseMetrics, healthOf } from "@/extras/postgres/client/health";
import { openPostgres, type Postgres, TIMING, type Timing, untilAvailable } from "@/extras/postgres/client/postgres";
import type { SharedDatabase } from "@/lib/server/instance";
import type { Listeners, OnChange, Rooms } from "@/lib/server/rooms/rooms";
import { createRoomClock, type RoomClock } from "./clock";
import { createEcho } from "./echo";
import { hearNews, type News, readNews } from "./news";
import { createRelayNews, RELAY_CHANNEL } from "./relayNews";
import { FORGET_MS } from "./replica";
import { CHANNEL, createRoomLog } from "./roomLog";
import { createSharedMoments } from "./sharedMoments";
import { createSharedRemotes, REMOTES_CHANNEL, type SharedRemotes } from "./sharedRemotes";
import { createSharedRooms } from "./sharedRooms";
import { createSigns, notifySigns, SIGNS_CHANNEL } from "./signs";
import { ROOM_SCHEMA, type RoomTables } from "./tables";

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
