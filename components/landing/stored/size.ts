/** How much a table stores in this browser. */

import { formatBytes } from "@/lib/base/format";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { localMemory } from "@/lib/page/state/browser/storages";
import { storedSeats } from "@/lib/validator/session/storedSeats";
import { bytesOfEvents } from "./events";
import { bytesOfFile } from "./files";
import type { StoredTable } from "./inventory";

/** One table at a time, because measuring reads every record. */
const inTurn = createSerialQueue();

/** Such as "4.2 MB". Never rejects. */
export const sizeOf = (
  { code, ownsCode, seats, journals, chains, items }: StoredTable,
  signal: AbortSignal,
): Promise<string> =>
  inTurn(async () => {
    if (signal.aborted) return "";
    const parts = await Promise.allSettled([
      ...seats.map(({ name }) => storedSeats.measure(name, signal)),
      ...[...journals, ...chains].map(bytesOfFile),
      ...items.map((item) => localMemory()?.getItem(item)?.length ?? 0),
      code !== null && ownsCode ? bytesOfEvents(code) : 0,
    ]);
    const bytes = parts.reduce((sum, part) => sum + (part.status === "fulfilled" ? part.value : 0), 0);
    if (parts.some(({ status }) => status === "rejected"))
      return bytes === 0 ? "size unknown" : `over ${formatBytes(bytes)}`;
    return bytes === 0 ? "no data" : formatBytes(bytes);
  });
