/**
 * Adapts the maximum number of transactions per proposal (P7) to how fast recent blocks were finalized. The limit is
 * needed because an oversized block makes its round time out.
 *
 * A round can also be slow for two reasons other than the block's size:
 * - Network latency. Even a small block takes three network delays. The node therefore subtracts a small block's usual
 *   time from each measurement.
 * - A faulty leader. A round has two leaders: the proposer, and the sender of the VRF commitment (the message that
 *   selects the proposer). Either can delay the round on purpose. If the same validator led all the slow rounds, the
 *   node therefore lowers the limit only slightly.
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
 * A table with at most this many validators starts with a block size limit of `BLOCK_TXS_FIRST`. A larger table starts
 * with a proportionally lower limit, for example half with 8 validators. The reason is that all validators may share
 * one machine's CPUs, and each validator processes every transaction.
 */
const FIRST_SEATS = 4;
/**
 * The fraction of `roundMs` that a block's size may add to a round. With 0.4 and a round of 1 s, a block at the size
 * limit may take 400 ms longer than a small block. The rest of the round is a safety margin, because under load one
 * block in ten takes twice the usual time.
 */
const ROUND_SHARE = 0.4;
/**
 * The factor by which the block size limit grows when a full block is finalized in time. The factor is small, because a
 * higher limit adds load in two ways: blocks get larger, and the node accepts more pending transactions
 * (mempool/transactions.ts).
 */
const GROWTH = 1.2;
/**
 * How many recent slow blocks (blocks that took too long to finalize) the node remembers in `slowBlocks` (P23). A
 * faulty leader can delay a block on purpose. The list is long enough that it very likely includes a block whose
 * leaders were all honest.
 */
const SLOW_BLOCKS_MAX = 8;
/**
 * How quickly the estimate of a small block's finalization time (`smallBlockMs`) rises. A slower sample moves the
 * estimate only this fraction of the way up, because a faulty leader may have delayed that block on purpose. A faster
 * sample replaces the estimate.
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
   * The block size limit, in transactions, that this slow block suggests. For example, suppose that a block may take
   * 400 ms longer to finalize than a small block (`ROUND_SHARE` of `roundMs`). If this block held 2,000 transactions
   * and took 800 ms longer, only half of them fit into the allowed time, so the value is 1,000.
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
 * Returns the maximum size in bytes of a block in the current round. The limit always allows one transaction of the
 * maximum size. Until a round fails at this height, the limit allows one such transaction per node with pending
 * transactions, up to n. These transactions travel in parallel, because each node uploads over its own link.
 */
export function bytesNow(node: Sizing & { readonly pool: Pool }): number {
  const { table, core, pool } = node;
  const { maxBlockTxs, maxBlockBytes, maxTxBytes } = table.params;
  const txs = txsNow(node);
  if (txs >= maxBlockTxs) return maxBlockBytes;
  const failed = roundInEra(core.current.round) - core.current.leaderless;
  // Raise the byte limit at a table with long rounds, which has time to send more data. `assumed` allows `first`
  // transactions per second of `roundMs`, and halves with each failed round. A table whose `txsMax` has fallen below
  // `first` is known to be slow, and gets no raise.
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
 * Returns the usual time to finalize a small block. Ignores the f highest estimates, because faulty proposers can
 * delay their blocks, and returns the highest of the rest. Each proposer needs its own estimate: under load only faulty
 * proposers make small blocks, so they would control a shared average.
 */
const smallBlockMs = ({ table, bySeat }: Sizing): number =>
  [...bySeat.smallBlockMs.values()].sort((a, b) => b - a)[table.f] ?? 0;

function shrink(node: Sizing, slow: SlowBlock): void {
  const blocks = [...node.bySeat.slowBlocks, slow].slice(-SLOW_BLOCKS_MAX);
  const fitting = node.table.f === 0 ? slow.fitting : fittingWithoutAnyOne(blocks);
  const isConfirmed = fitting < node.blocks.txsMax;
  if (isConfirmed) node.blocks.txsMax = fitting;
  // The cut is not confirmed: one faulty leader may have delayed all the slow blocks. Lower the limit only for the
  // first slow block, and at most by the factor `GROWTH`.
  else if (blocks.length === 1) node.blocks.txsMax = Math.max(slow.fitting, Math.ceil(node.blocks.txsMax / GROWTH));
  // After a confirmed cut, keep only the newest slow block. Do not empty the list: the next slow block would then count
  // as the first, and one faulty leader could lower the limit again.
  node.bySeat.slowBlocks = isConfirmed ? [{ ...slow, fitting: node.blocks.txsMax }] : blocks;
}

/**
 * Returns a block size limit that one faulty validator cannot force down. For each leader, computes the lowest
 * `fitting` among the blocks that it did not lead. Returns the highest of these values, which is infinity if one
 * validator led all the blocks.
 */
function fittingWithoutAnyOne(blocks: readonly SlowBlock[]): number {
  const without = (seat: Seat): number =>
    Math.min(...blocks.filter(({ leaders }) => !leaders.includes(seat)).map(({ fitting }) => fitting));
  return Math.max(...blocks.flatMap(({ leaders }) => leaders.map(without)));
}
