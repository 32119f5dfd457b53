/** The list that `roundtable tables` prints. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { StoredTable } from "@/extras/gateway/archive/inventory";
import type { Stores } from "@/extras/gateway/deletion";
import { foldersByNetwork } from "@/extras/gateway/tableFolder";
import { codeOf } from "@/lib/base/files/processes";
import type { NetworkId } from "@/lib/protocol/chain/ids";

export interface SizedTable extends StoredTable {
  readonly archiveBytes: number;
  readonly folderBytes: number;
}

/** The largest table comes first. */
export async function readListing({ folder, archive }: Stores, only?: NetworkId): Promise<readonly SizedTable[]> {
  const folders = foldersByNetwork(folder);
  const sized: SizedTable[] = [];
  for (const table of await archive.inventory.tables()) {
    if (only !== undefined && table.networkId !== only) continue;
    const folderBytes = (folders.get(table.networkId) ?? []).reduce((sum, path) => sum + bytesIn(path), 0);
    sized.push({ ...table, archiveBytes: await archive.inventory.bytes(table.networkId), folderBytes });
  }
  return sized.toSorted((a, b) => b.archiveBytes + b.folderBytes - a.archiveBytes - a.folderBytes);
}

function bytesIn(folder: string): number {
  try {
    return readdirSync(folder).reduce(
      (sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  } catch (error) {
    // Another process has just erased the table.
    if (codeOf(error) === "ENOENT") return 0;
    throw error;
  }
}

export const listingLines = (tables: readonly SizedTable[]): readonly string[] => [
  lineOf("table", ["archive", "folder", "height"], "last block", "network ID"),
  ...tables.map(({ room, archiveBytes, folderBytes, height, lastBlockMs, networkId }) =>
    lineOf(room, [mib(archiveBytes), mib(folderBytes), String(height)], timeOf(lastBlockMs), networkId),
  ),
];

const lineOf = (room: string, figures: readonly string[], time: string, id: string): string =>
  [room.padEnd(8), ...figures.map((figure) => figure.padStart(12)), time.padEnd(20), id].join("  ");

const mib = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(2)} MiB`;

/** A table's validators choose its times, which may be beyond the range of a date. */
const timeOf = (ms: number | null): string => new Date(ms ?? Number.NaN).toJSON()?.replace(/\.\d+/, "") ?? "unknown";
