/**
 * Decides when a deserted table expires. The gateway counts its own hourly checks and never reads the date, because after an
 * outage, a restore or a jump of the clock every table would look old.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "@hono/zod-openapi";
import { mayHoldFunds } from "@/extras/gateway/ethereum/bridgeFunds";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurablySync } from "@/lib/base/files/durable";
import type { Archive } from "./archive/archive";
import type { Inventory } from "./archive/inventory";
import type { Catalog } from "./catalog";
import type { Directory } from "./directory";
import type { ServedTableDeps } from "./servedTable";
import type { Settings } from "./settings";

export interface ExpiryDeps extends Pick<ServedTableDeps, "folder" | "emit"> {
  readonly archive: Pick<Archive, "records"> & {
    readonly inventory: Pick<Inventory, "tables" | "isHosted" | "markDeleted">;
  };
  readonly directory: Directory;
  readonly tables: Pick<Catalog, "all" | "isDeserted" | "isStandalone">;
}

export const EXPIRY_CHECK_MS = 3_600_000;

/** By network ID: how many checks in a row have found the table deserted at this height. */
const countsSchema = z.record(z.string(), z.object({ height: z.number(), checks: z.number() }));
type Counts = z.infer<typeof countsSchema>;

/** Returns the check, which marks the expired tables as deleted. It rejects while the archive fails. */
export function createExpiry(
  deps: ExpiryDeps,
  { expireDays: days, l1Url }: Pick<Settings, "expireDays" | "l1Url">,
): () => Promise<void> {
  const { archive, directory, tables, emit } = deps;
  // A standalone gateway has only tables that its operator has named.
  if (days === 0 || tables.isStandalone) return async () => undefined;
  const path = join(deps.folder, "expiry.json");
  let counts = readCounts(path);
  return async () => {
    const next: Counts = {};
    const served = new Map(tables.all().map((table) => [table.networkId, table]));
    for (const { room, networkId, height } of await archive.inventory.tables()) {
      const table = served.get(networkId);
      // A shared database also has the tables of standalone gateways, whose validators may use another web server.
      if (table === undefined && !(await archive.inventory.isHosted(networkId))) continue;
      const listed = await directory(room);
      if (listed?.some(({ hasSeat }) => hasSeat)) continue;
      if (table !== undefined && (!tables.isDeserted(table) || table.archive?.isRefilling)) continue;
      const last = counts[networkId];
      const checks = last !== undefined && last.height === height ? last.checks : 0;
      if (listed === null) next[networkId] = { height, checks };
      else if (checks < days * 24) next[networkId] = { height, checks: checks + 1 };
      else if (mayHoldFunds(await archive.records({ networkId }), l1Url)) {
        // The count starts again, so the warning is repeated once in each period.
        const detail = "the deserted table does not expire, because it may have a bridge with funds on a Layer 1";
        emit(room, { event: "warning", code: "not-expired", detail });
      } else {
        await archive.inventory.markDeleted({ room, networkId });
        const detail = `the table has expired (GATEWAY_EXPIRE_DAYS=${days})`;
        emit(room, { event: "warning", code: "deleted", detail });
      }
    }
    counts = next;
    try {
      writeDurablySync(path, JSON.stringify(counts));
    } catch (error) {
      emit("expiry", {
        event: "warning",
        code: "folder",
        detail: `${path} cannot be written: ${describeFileError(error)}`,
      });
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
