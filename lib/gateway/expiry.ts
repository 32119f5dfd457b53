/**
 * Decides when a deserted table expires. The gateway counts its own hourly checks and never reads the date, because after an
 * outage, a restore or a jump of the clock every table would look old.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "@hono/zod-openapi";
import { fileFault } from "@/lib/base/fileFault";
import { writeDurablySync } from "@/lib/files/durable";
import type { Inventory } from "./archive/inventory";
import type { Catalog } from "./catalog";
import type { Directory } from "./directory";
import type { ServedTableDeps } from "./servedTable";

export interface ExpiryDeps extends Pick<ServedTableDeps, "folder" | "tell"> {
  readonly archive: { readonly inventory: Pick<Inventory, "tables" | "markDeleted"> };
  readonly directory: Directory;
  readonly tables: Pick<Catalog, "all" | "isDeserted" | "isStandalone">;
}

export const EXPIRY_CHECK_MS = 3_600_000;

/** By network ID: how many checks in a row have found the table deserted at this height. */
const countsSchema = z.record(z.string(), z.object({ height: z.number(), checks: z.number() }));
type Counts = z.infer<typeof countsSchema>;

/** Returns the check, which marks the expired tables as deleted. It rejects while the archive fails. */
export function createExpiry(deps: ExpiryDeps, days: number): () => Promise<void> {
  const { archive, directory, tables, tell } = deps;
  // A standalone gateway has only tables that its operator has named.
  if (days === 0 || tables.isStandalone) return async () => undefined;
  const path = join(deps.folder, "expiry.json");
  let counts = readCounts(path);
  return async () => {
    const next: Counts = {};
    const served = new Map(tables.all().map((table) => [table.networkId, table]));
    for (const { room, networkId, height } of await archive.inventory.tables()) {
      const table = served.get(networkId);
      // A shared database also has the tables of other gateways, whose validators may use another web server.
      if (table === undefined) continue;
      const listed = await directory(room);
      if (listed?.some(({ hasSeat }) => hasSeat) || !tables.isDeserted(table) || table.archive?.isRefilling) continue;
      const last = counts[networkId];
      const checks = last !== undefined && last.height === height ? last.checks : 0;
      if (listed === null) next[networkId] = { height, checks };
      else if (checks < days * 24) next[networkId] = { height, checks: checks + 1 };
      else {
        await archive.inventory.markDeleted({ room, networkId });
        const detail = `the table has expired (GATEWAY_EXPIRE_DAYS=${days})`;
        tell(room, { event: "warning", code: "deleted", detail });
      }
    }
    counts = next;
    try {
      writeDurablySync(path, JSON.stringify(counts));
    } catch (fault) {
      tell("expiry", { event: "warning", code: "folder", detail: `${path} cannot be written: ${fileFault(fault)}` });
    }
  };
}

/** A missing or damaged file only delays expiry. */
function readCounts(path: string): Counts {
  try {
    return countsSchema.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch {
    return {};
  }
}
