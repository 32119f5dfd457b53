/** What a presenter's page and phone say to each other, in the database: each may reach another server. */
import { sql } from "kysely";
import { REMOTE_WAIT_MS, type Remotes } from "@/lib/network/server/remotes";
import type { Heard, Side } from "@/lib/network/signaling/remote";
import { type Database, failed } from "./tables";

/** On which servers tell each other the id of a pairing in which something was said. */
export const REMOTES_CHANNEL = "room_remotes";

export interface SharedRemotes extends Remotes {
  /** Something was said in this pairing. */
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

  /** Resolves when something may have been said, or after `forMs`. */
  function sleep(id: string, forMs: number): { readonly over: Promise<void>; end(): void } {
    const sleepers = waiting.get(id) ?? new Set();
    waiting.set(id, sleepers);
    let end = (): void => {};
    const over = new Promise<void>((resolve) => {
      const timer = setTimeout(() => end(), forMs);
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
        // Begun before reading, so that no word falls between the two.
        const { over, end } = sleep(id, Math.max(0, leftMs));
        // The response has begun and cannot become a problem any more. While the database fails, the request waits.
        const said = await lastOf(id, other).catch(() => undefined);
        // The words of a pairing that was deleted count from 1 again.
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
