/**
 * How many transactions an own block takes (P7). A block that a round is too short for fails with the round, and the next
 * one would be larger still. So a proposer takes as many as the table has lately decided in the time that it has.
 */
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Round } from "@/lib/protocol/chain/ids";

/** However slow the table is, a block takes this many. */
export const BLOCK_TXS_MIN = 256;
/** Before it has decided any full block, it is unknown what this table can do. */
const BLOCK_TXS_FIRST = 4 * BLOCK_TXS_MIN;
/** More seats than this begin with less: they may share a machine, and each handles every transaction. */
const FIRST_SEATS = 4;
/** The share of `roundMs` that a full block may take: at a full table one in ten takes twice as long as the others. */
const ROUND_SHARE = 0.4;
/**
 * After a full block that was quick enough the next one may be larger by this much. The pool then takes in more too, for
 * several blocks at once (submissions.ts), and the round must have the time for that.
 */
const GROWTH = 1.2;

export const firstSize = ({ params, n }: ChainConfig): number =>
  Math.min(params.maxBlockTxs, Math.max(BLOCK_TXS_MIN, Math.floor(BLOCK_TXS_FIRST * Math.min(1, FIRST_SEATS / n))));

/** @param sizeMax from {@link sizeAfter}, or {@link firstSize} */
export const txsInBlock = ({ params }: ChainConfig, sizeMax: number, round: Round): number =>
  // Each failed round halves it: a block that nobody could attest in time says nothing of how long it would have taken.
  Math.min(params.maxBlockTxs, Math.max(BLOCK_TXS_MIN, Math.floor(sizeMax / 2 ** Math.min(round, 16))));

/** The new bound, after a block of `txs` was decided `tookMs` after its height had begun. */
export function sizeAfter({ params }: ChainConfig, sizeMax: number, txs: number, tookMs: number): number {
  const allowedMs = ROUND_SHARE * params.roundMs;
  if (txs > BLOCK_TXS_MIN && tookMs > allowedMs) return Math.max(BLOCK_TXS_MIN, Math.floor((txs * allowedMs) / tookMs));
  return txs < sizeMax ? sizeMax : Math.min(params.maxBlockTxs, Math.ceil(sizeMax * GROWTH));
}
