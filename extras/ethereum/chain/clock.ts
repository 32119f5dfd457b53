/**
 * E12: the chain's clock. It follows the table's time, but does not stand still with it. After a proposer with a fast clock, the
 * table's time advances by 1 ms a block until the other clocks have caught up, which can take a minute (P15).
 */
import type { Clock, TableBlock } from "./types";

/** What a table block counts while the table's time stands still. A block of the preset `fast` takes about this long. */
const STALLED_MS = { empty: 250, other: 25 };
export const LEAD_MS_MAX = 60_000;

export const startClock = (genesisTimeMs: number): Clock => ({ tableMs: genesisTimeMs, nowMs: genesisTimeMs });

export function clockAfter({ tableMs, nowMs }: Clock, source: Pick<TableBlock, "timestampMs" | "isEmpty">): Clock {
  const nextMs = Math.max(tableMs, source.timestampMs);
  const isStalled = nextMs - tableMs <= 1;
  // A clock that is ahead runs at half speed until the table's time has caught up.
  const stepMs = isStalled ? STALLED_MS[source.isEmpty ? "empty" : "other"] : Math.floor((nextMs - tableMs) / 2);
  return { tableMs: nextMs, nowMs: Math.min(Math.max(nowMs + stepMs, nextMs), nextMs + LEAD_MS_MAX) };
}
