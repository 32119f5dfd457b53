/** Shared moments in the database, for servers that have no folder in common. */
import { sql } from "kysely";
import type { MomentStore } from "@/lib/server/moments/moments";
import { type Database, failed } from "./tables";

export const createSharedMoments = (database: Database): MomentStore => ({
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
