/** How long tests wait for blocks: twice what the product promises, which leaves room for a slow machine. */

import { CALM } from "@/lib/playwright/tabs";
import { PRESETS } from "@/lib/protocol/chain/params";

/** With one of four validators away, a block takes at most about this many times `roundMs`: 15 s at Steady, 20 s at Lecture. */
const PROMISED_ROUNDS = 2.5;
const SLOW_MACHINE = 2;

/**
 * The timeout for this many blocks while one of four validators is away.
 * @param pace default: the pace of a test's table that names no preset
 */
export const blocksMs = (count: number, pace: { readonly roundMs: number } = CALM): number =>
  count * SLOW_MACHINE * PROMISED_ROUNDS * pace.roundMs;

/** The timeout for one block at Steady, the pace of a table that a visitor starts. */
export const STEADY_BLOCK_MS = blocksMs(1, PRESETS.steady);
/** The same with two of seven validators away, or after a lost quorum has returned. The promise is then 20 s, not 15 s. */
export const WEAKENED_BLOCK_MS = (STEADY_BLOCK_MS * 20) / 15;
/**
 * The timeout for a failed round while one of four validators is away. That needs no luck, because the committer rotates
 * (P4): at Steady, three empty blocks and the failed round take 15 s.
 */
export const FAILED_ROUND_MS = SLOW_MACHINE * 15_000;
