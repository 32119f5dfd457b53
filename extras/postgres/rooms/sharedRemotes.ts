/**
 * Relays messages between a presenter's page and phone through the database, because they may reach different servers.
 */
import { sql } from "kysely";
import type { Heard, Side } from "@/lib/network/signaling/remote";
import { REMOTE_WAIT_MS, type Remotes } from "@/lib/server/remotes";
import { type Database, failed } from "./tables";

/** The channel on which servers announce the ID of a pairing that has a new message. */
export const REMOTES_CHANNEL = "room_remotes";

export interface SharedRemotes extends Remotes {
  /** Wakes the requests that are waiting for a message in this pairing. */
  wake(id: string): void;
  /** Notifications may have been lost: every waiting request reads its pairing again. */
  wakeAll(): void;
}

export function createSharedRemotes(database: Database, waitMs = REMOTE_WAIT_MS): SharedRemotes {
  const waiting = new Map<string, Set<() => void>>();

  async function lastOf(id: string, side: Side): Promise<Heard> {
    const query = database
      .selectFrom("remotes")
      .select(["number", "word"])
      .where("id", "=", id)
      .where("side", "=", side);
    return (await query.executeTakeFirst().catch(failed)) ?? { number: 0, word: null };
  }

  /** Resolves when there may be a new message, or after `forMs`. */
  function sleep(id: string, forMs: number): { readonly over: Promise<void>; end(): void } {
    const sleepers = waiting.get(id) ?? new Set();
    waiting.set(id, sleepers);
    let end = (): void => {};
    const over = new Promise<void>((resolve) => {
      const timer = setTimeout(() => end(), forMs).unref();
      end = () => {
        clearTimeout(timer);
        sleepers.delete(end);
        if (sleepers.size === 0) waiting.delete(id);
        resolve();
      };
      sleepers.add(end);
    });
    return { over, end: () => end() };
  }

  function wake(id: string): void {
    for (const end of [...(waiting.get(id) ?? [])]) end();
  }

  return {
    wake,
    wakeAll() {
      for (const id of [...waiting.keys()]) wake(id);
    },
    async say(id, side, word) {
      await sql`
        with said as (
          insert into remotes (id, side, number, word, said_at) values (${id}, ${side}, 1, ${word}, now())
          on conflict (id, side) do update set number = remotes.number + 1, word = excluded.word, said_at = now()
          returning id
        )
        select pg_notify(${REMOTES_CHANNEL}, id) from said`
        .execute(database)
        .catch(failed);
    },
    async hear(id, side, after) {
      const other = side === "page" ? "phone" : "page";
      const untilMs = performance.now() + waitMs;
      for (;;) {
        const leftMs = untilMs - performance.now();
        // Start waiting before reading, so that a message that arrives in between is not missed.
        const { over, end } = sleep(id, Math.max(0, leftMs));
        // The response headers are sent, so an error can no longer be reported. While the database fails, keep waiting.
        const said = await lastOf(id, other).catch(() => undefined);
        // Any other number is new, even a lower one: numbering restarts at 1 after a pairing was deleted.
        const news = said?.number === after ? undefined : said;
        if (news !== undefined || leftMs <= 0) {
          end();
          return news ?? { number: after, word: null };
        }
        await over;
      }
    },
  };
}
