/** How often a validator's executor gets blocks, and how far it trails the table. */

import type { BlockSource } from "@/extras/ethereum/host/feed";
import type { SessionBlocks } from "@/extras/ethereum/host/sessionBlocks";
import { sleep } from "@/lib/base/sleep";

/** An eighth of the period of states (E16), so a certificate is hardly later. */
const BATCH_MS = 250;

/**
 * Collects new blocks during a pause, because each read of the store runs on the thread that votes. Blocks that were
 * already final at the end of the last pause are read at once.
 */
export function inBatches(source: SessionBlocks): BlockSource {
  let collected = 0;
  async function collect(from: number) {
    await sleep(BATCH_MS);
    collected = source.height();
    return source.read(from);
  }
  return { ...source, read: (from) => (from > collected && from <= source.height() ? collect : source.read)(from) };
}

/**
 * Times one block after another, from the call that shows it final to the call that shows it executed. A lag in blocks would
 * not do, because a table makes between one block a minute and hundreds a second.
 */
export function createLagClock(): (executed: number, tip: number) => number {
  let [timed, sinceMs, lastMs] = [0, performance.now(), 0];
  return (executed, tip) => {
    const nowMs = performance.now();
    if (executed >= timed) [timed, sinceMs, lastMs] = [tip, nowMs, nowMs - sinceMs];
    return executed >= tip ? 0 : Math.max(lastMs, nowMs - sinceMs);
  };
}
