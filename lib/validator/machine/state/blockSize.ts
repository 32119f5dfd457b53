/**
 * Adapts the maximum number of transactions per proposal (P7) to what the table has recently finalized in time, because
 * an oversized block makes its round fail.
 *
 * Size is not the only cause of a slow round. Even a small block takes three network delays, so only the time that a
 * block takes beyond a small block's time is attributed to its size. Either of a round's two leaders can also delay the
 * round on purpose: the proposer, or the sender of the VRF commitment (the message that selects the proposer). So the
 * node cuts the limit sharply only if no single validator was a leader in all the slow rounds.
 */

import { committerOf } from "@/lib/protocol/chain/delegation";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { Round, Seat } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { idleMs } from "@/lib/protocol/consensus/clock";
import type { State } from "@/lib/protocol/consensus/state";
import type { Pool } from "@/lib/protocol/mempool/pool";

/** The limit on transactions per block never drops below this value, however slow the table is. */
export const BLOCK_TXS_MIN = 256;
/** The initial limit on transactions per block, used until the table's speed has been measured. */
const BLOCK_TXS_FIRST = 4 * BLOCK_TXS_MIN;
/**
 * With more validators than this, the initial block size limit shrinks in inverse proportion to the validator count.
 * The reason is that the validators may all run on one machine, and each of them processes every transaction.
 */
const FIRST_SEATS = 4;
/**
 * The fraction of `roundMs` that a block's size may add to a round. With 0.4 and a round of 1 s, a block at the size
 * limit may take 400 ms longer than a small block. The rest of the round is a safety margin, because under load one
 * block in ten takes twice the usual time.
 */
const ROUND_SHARE = 0.4;
/**
 * The factor by which the per-block transaction limit grows after a block that reached the limit is finalized in time.
 * The factor is small because raising the limit adds load in two ways. Blocks get larger, and the node accepts more
 * client transactions, since its cap on pending transactions is a multiple of the per-block limit
 * (mempool/transactions.ts).
 */
const GROWTH = 1.2;
/**
 * The maximum length of `slowBlocks`, the list of recent blocks that took too long to finalize (P23). Among this many
 * blocks, at least one very likely had only honest leaders, and so was not delayed on purpose.
 */
const SLOW_BLOCKS_MAX = 8;
/**
 * The weight of a new sample in the moving average `smallBlockMs`, if the sample is slower than the average. The weight
 * is low, because the sender of the round's VRF commitment may have delayed the block on purpose.
 */
const SLOWER = 1 / 4;

/**
 * When a block's size is measured in transactions, this many bytes count as one transaction. Bytes must count, because
 * on a slow link they determine how long a block takes.
 */
const BYTES_PER_TX = 320;

export interface SlowBlock {
  /**
   * The seats that could have delayed the round in which the block was finalized. One seat proposed the block, and one
   * sent the round's VRF commitment (the message that selects the proposer).
   */
  readonly leaders: readonly Seat[];
  /**
   * An estimate of how many transactions a block can hold and still be finalized within `ROUND_SHARE` of the round
   * timeout, at the speed measured for this block.
   */
  readonly fitting: number;
}

/** The part of the validator's state that the block size limit depends on. */
interface Sizing {
  readonly table: ChainConfig;
  readonly core: Pick<State, "current">;
  readonly blocks: { readonly isBacklogged: boolean; txsMax: number };
  readonly bySeat: { slowBlocks: readonly SlowBlock[]; readonly smallBlockMs: Map<Seat, number> };
}

export const firstSize = ({ params, n }: ChainConfig): number =>
  Math.min(params.maxBlockTxs, Math.max(BLOCK_TXS_MIN, Math.floor(BLOCK_TXS_FIRST * Math.min(1, FIRST_SEATS / n))));

/**
 * Returns the maximum number of transactions in a block that is proposed in this round.
 * @param sizeMax the current limit, from {@link sizeAfter} or {@link firstSize}
 */
export const txsInBlock = ({ params }: ChainConfig, sizeMax: number, round: Round): number =>
  // Halve the limit for each failed round at this height, in case the proposed block was too large.
  Math.min(params.maxBlockTxs, Math.max(BLOCK_TXS_MIN, Math.floor(sizeMax / 2 ** Math.min(round, 16))));

/**
 * Returns the maximum number of transactions in a block of the current round. A failed round normally halves the limit.
 * Rounds that failed for lack of a leader (`leaderless`) do not, because they say nothing about the block size (P44).
 */
export const txsNow = ({ table, blocks, core: { current } }: Sizing): number =>
  txsInBlock(table, blocks.txsMax, roundInEra(current.round) - current.leaderless);

/**
 * Returns the limit on the bytes of a block in the current round. One transaction of the maximum size always fits. If
 * no round has failed at this height, the block has room for one such transaction per sender. Those transactions can
 * travel in parallel, because each sender has its own uplink.
 */
export function bytesNow(node: Sizing & { readonly pool: Pool }): number {
  const { table, core, pool } = node;
  const { maxBlockTxs, maxBlockBytes, maxTxBytes } = table.params;
  const txs = txsNow(node);
  if (txs >= maxBlockTxs) return maxBlockBytes;
  const failed = roundInEra(core.current.round) - core.current.leaderless;
  // The byte limit is normally `txs * BYTES_PER_TX`. A table with long rounds has time to send more, so the limit is at
  // least `assumed * BYTES_PER_TX`. `assumed` allows the initial transaction limit (`first`) for each second of a
  // round, and is halved for each failed round. If slow blocks have cut `txsMax` below `first`, `assumed` is 0.
  const first = firstSize(table);
  const assumed = node.blocks.txsMax < first ? 0 : Math.floor((first * table.params.roundMs) / 1_000 / 2 ** failed);
  const largest = maxTxBytes + BYTES_PER_TX;
  const shares = [...pool.lanes.values()].reduce((sum, { bytes }) => sum + Math.min(bytes, largest), 0);
  const room = failed > 0 ? 0 : Math.min(shares, table.n * largest);
  return Math.min(maxBlockBytes, Math.max(Math.max(txs, assumed) * BYTES_PER_TX, largest, room));
}

/**
 * Returns a block's size, measured in transactions: its transaction count or its bytes divided by `BYTES_PER_TX`,
 * whichever is larger.
 *
 * Large transactions rarely fill the byte limit (`sizeMax * BYTES_PER_TX`) exactly. A block therefore counts as having
 * reached the limit if it has no room for another transaction as big as its largest one. The result is then at least
 * `sizeMax`.
 */
function sizeOf({ txCount }: Header, body: readonly Transaction[], sizeMax: number): number {
  let [bytes, largest] = [0, 0];
  for (const tx of body) {
    bytes += encodedTxBytes(tx);
    largest = Math.max(largest, encodedTxBytes(tx));
  }
  return Math.max(txCount, Math.floor(bytes / BYTES_PER_TX), bytes + largest > sizeMax * BYTES_PER_TX ? sizeMax : 0);
}

/**
 * Returns the block size limit suggested by one measurement: a block of `txs` transactions took `tookMs` longer to
 * finalize than a small block.
 */
export function sizeAfter(table: ChainConfig, sizeMax: number, txs: number, tookMs: number): number {
  const { params } = table;
  const allowedMs = ROUND_SHARE * params.roundMs;
  if (txs > BLOCK_TXS_MIN && tookMs > allowedMs) return Math.max(BLOCK_TXS_MIN, Math.floor((txs * allowedMs) / tookMs));
  if (txs < sizeMax) return sizeMax;
  return Math.min(params.maxBlockTxs, Math.ceil((sizeMax === firstSize(table) ? txs : sizeMax) * GROWTH));
}

/**
 * Adapts the limit on transactions per block (`txsMax`) to the time that a block took to finalize.
 * @param round the round whose votes finalized the block
 */
export function adaptSize(
  node: Sizing,
  header: Header,
  round: Round,
  nowMs: number,
  body: readonly Transaction[] = [],
): void {
  const { table } = node;
  const { txsMax } = node.blocks;
  const txs = sizeOf(header, body, txsMax);
  const { current } = node.core;
  const tookMs = nowMs - current.enteredAtMs;
  const proposer = current.rounds.get(round)?.received?.proposal.seat ?? header.proposer;
  // Before it proposes an empty block, a proposer waits `idleMs` for transactions. Subtract that time from the sample.
  if (header.txCount === 0) noteSmallBlock(node, proposer, tookMs - idleMs(table, current));
  else if (txs <= BLOCK_TXS_MIN && node.blocks.isBacklogged) noteSmallBlock(node, proposer, tookMs);
  const size = sizeAfter(table, txsMax, txs, tookMs - smallBlockMs(node));
  if (size >= txsMax) {
    node.blocks.txsMax = size;
    if (txs >= txsMax) node.bySeat.slowBlocks = [];
  } else if (node.blocks.isBacklogged) {
    shrink(node, { leaders: [proposer, committerOf(table, header.height, round)], fitting: size });
  }
}

/**
 * Records how long a proposer's small block took. The sample is capped at `roundMs`, because a longer time comes from a
 * pause, or from a leader that delayed its round.
 */
function noteSmallBlock({ table, bySeat }: Sizing, proposer: Seat, tookMs: number): void {
  const sampleMs = Math.min(Math.max(0, tookMs), table.params.roundMs);
  const knownMs = bySeat.smallBlockMs.get(proposer) ?? sampleMs;
  bySeat.smallBlockMs.set(proposer, Math.min(sampleMs, knownMs + (sampleMs - knownMs) * SLOWER));
}

/**
 * Returns the usual time to finalize a small block. Each proposer has its own average, and the result is the highest
 * average after the f highest are discarded. Those f are discarded because they may be inflated on purpose: under load,
 * only faulty proposers make small blocks, and they can delay them.
 */
const smallBlockMs = ({ table, bySeat }: Sizing): number =>
  [...bySeat.smallBlockMs.values()].sort((a, b) => b - a)[table.f] ?? 0;

function shrink(node: Sizing, slow: SlowBlock): void {
  const blocks = [...node.bySeat.slowBlocks, slow].slice(-SLOW_BLOCKS_MAX);
  const fitting = node.table.f === 0 ? slow.fitting : fittingWithoutAnyOne(blocks);
  const isConfirmed = fitting < node.blocks.txsMax;
  if (isConfirmed) node.blocks.txsMax = fitting;
  // Otherwise a single faulty leader may have delayed all the slow blocks, so their size may not be the cause. Lower
  // the limit only slightly (by at most the factor `GROWTH`), and only if this is the first slow block in the list.
  else if (blocks.length === 1) node.blocks.txsMax = Math.max(slow.fitting, Math.ceil(node.blocks.txsMax / GROWTH));
  // If the limit was lowered to `fitting` (`isConfirmed`), keep only the newest slow block in the list. With an empty
  // list, the next slow block would pass the test `blocks.length === 1` above, and a single faulty leader could lower
  // the limit again.
  node.bySeat.slowBlocks = isConfirmed ? [{ ...slow, fitting: node.blocks.txsMax }] : blocks;
}

/**
 * Returns a block size limit that one faulty validator cannot force down. Any leader may be the faulty one, so the
 * function computes one limit for each leader: the lowest size estimate (`fitting`) among the slow blocks in which that
 * leader had no part. The result is the highest of these limits, or infinity if one validator led all the blocks.
 */
function fittingWithoutAnyOne(blocks: readonly SlowBlock[]): number {
  const without = (seat: Seat): number =>
    Math.min(...blocks.filter(({ leaders }) => !leaders.includes(seat)).map(({ fitting }) => fitting));
  return Math.max(...blocks.flatMap(({ leaders }) => leaders.map(without)));
}
