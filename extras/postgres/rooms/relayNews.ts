/** Short notices between the relays of several servers (relay/splits.ts). Packets never pass through the database. */
import { sql } from "kysely";
import type { RelayNews } from "@/lib/server/hub";
import type { Database } from "./tables";

export const RELAY_CHANNEL = "room_relays";

export function createRelayNews(database: Database): RelayNews & { hear(news: string): void } {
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
