/**
 * Shares keep-alives ("signs of life") between servers. Each request of a browser may reach a different server, so once
 * a second every server broadcasts the keep-alives that it has received, as database notifications. Nothing is stored,
 * so idle members cause no writes.
 */
import { sql } from "kysely";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { StreamKey } from "@/lib/server/rooms/entry";
import type { RoomClock } from "./clock";
import type { Database } from "./tables";

/** The payload is a comma-separated list with one `stream session session …` entry per browser. */
export const SIGNS_CHANNEL = "signs_of_life";
/** If no broadcast arrives for longer than this, not even this server's own, notifications may have been lost. */
const SILENT_MS = 5_000;
/** A notification holds at most 8,000 bytes. */
const PAYLOAD_MAX = 7_900;
/** Session IDs are shortened to this many digits, which is enough to tell a browser's few sessions apart. */
const DIGITS = 8;
/** Maximum number of browsers buffered between two broadcasts, or while the database is down. */
const BROWSERS_MAX = 100_000;

export interface Signs {
  /** Buffers a keep-alive for these sessions of a browser. */
  say(stream: StreamKey, sessions: readonly SessionId[]): void;
  /**
   * Broadcasts the buffered keep-alives. An empty broadcast is sent too, so that servers can see that notifications
   * work.
   */
  emit(): Promise<void>;
  /** Handles a notification. */
  hear(payload: string): void;
  /** Call when notifications may have been lost. */
  missed(): void;
  /**
   * Since when this server has received every keep-alive, on the room clock; undefined while it may be missing some.
   */
  sinceMs(): number | undefined;
}

export interface SignsDeps {
  readonly clock: Pick<RoomClock, "now">;
  /** Monotonic milliseconds. */
  monotonicMs(): number;
  notify(payloads: readonly string[]): Promise<void>;
  /** @param isAlive whether a given session of this browser is alive */
  onSign(stream: StreamKey, isAlive: (session: SessionId) => boolean): void;
}

export function createSigns({ clock, monotonicMs, notify, onSign }: SignsDeps): Signs {
  let waiting = new Map<StreamKey, Set<string>>();
  let sinceMs = 0;
  let heardMs = Number.NEGATIVE_INFINITY;

  function add(stream: StreamKey, sessions: Iterable<string>): void {
    const known = waiting.get(stream);
    if (known === undefined && waiting.size >= BROWSERS_MAX) return;
    const said = known ?? new Set();
    for (const session of sessions) said.add(session.slice(0, DIGITS));
    waiting.set(stream, said);
  }

  return {
    say(stream, sessions) {
      if (sessions.length > 0) add(stream, sessions);
    },
    async emit() {
      const told = waiting;
      waiting = new Map();
      try {
        await notify(payloadsOf(told));
      } catch {
        for (const [stream, sessions] of told) add(stream, sessions);
      }
    },
    hear(payload) {
      const nowMs = monotonicMs();
      if (nowMs - heardMs > SILENT_MS) sinceMs = clock.now();
      heardMs = nowMs;
      if (payload === "") return;
      for (const browser of payload.split(",")) {
        const [stream, ...sessions] = browser.split(" ");
        onSign(stream as StreamKey, (session) => sessions.includes(session.slice(0, DIGITS)));
      }
    },
    missed() {
      heardMs = Number.NEGATIVE_INFINITY;
    },
    sinceMs: () => (monotonicMs() - heardMs > SILENT_MS ? undefined : sinceMs),
  };
}

function payloadsOf(browsers: ReadonlyMap<StreamKey, ReadonlySet<string>>): readonly string[] {
  const payloads: string[] = [];
  let payload = "";
  for (const [stream, sessions] of browsers) {
    const browser = [stream, ...sessions].join(" ");
    if (payload.length + browser.length < PAYLOAD_MAX) {
      payload += payload === "" ? browser : `,${browser}`;
    } else {
      payloads.push(payload);
      payload = browser;
    }
  }
  return [...payloads, payload];
}

export const notifySigns =
  (database: Database): SignsDeps["notify"] =>
  async (payloads) => {
    await sql`select pg_notify(${SIGNS_CHANNEL}, payload) from unnest(${payloads}::text[]) as payload`.execute(
      database,
    );
  };
