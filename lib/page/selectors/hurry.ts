/** Whether blocks come quicker than an eye can follow them. */
import type { View } from "@/lib/trace/view";

/** Under CPU load, blocks come more slowly, and their renders would slow them further. */
const BUSY_WITHIN_MS = 5_000;
const RACING_BLOCKS = 8;
const RACING_WITHIN_MS = 2_000;
/** After this long without a block, the table has calmed down or a round is failing, and the page must show that. */
const RACING_ENDS_MS = 1_000;
/** With this many transactions in `BUSY_WITHIN_MS`, a program submits, and no person. */
const STREAM_TXS = 200;
/** The steady pace makes fewer blocks in that time, and a visitor follows its rounds however full they are. */
const STREAM_BLOCKS = 5;

/**
 * The time between two renders while a table races, or else undefined. No visitor reads single rounds there, and each render takes
 * as much CPU time as a block.
 */
export function racingIntervalMs(
  { blocks, pool }: Pick<View, "blocks" | "pool">,
  nowMs: number,
  isBusy: boolean,
): number | undefined {
  const within = (ms: number) => blocks.filter(({ finalAtMs }) => Math.abs(nowMs - finalAtMs) < ms);
  // Overloaded validators make few blocks, and need the CPU most.
  if (isBusy && pool.waiting >= STREAM_TXS && within(BUSY_WITHIN_MS).length > 0) return 2_000;
  if (within(RACING_ENDS_MS).length === 0) return undefined;
  const recent = within(isBusy ? BUSY_WITHIN_MS : RACING_WITHIN_MS);
  const txs = recent.reduce((sum, { txCount }) => sum + txCount, 0);
  if (isBusy && recent.length >= STREAM_BLOCKS && txs >= STREAM_TXS) return 2_000;
  return recent.length >= RACING_BLOCKS ? 1_000 : undefined;
}
