/** Deletes the old states and blocks that a node need not keep. Nodes differ in that, and it changes no block. */
import type { Batch } from "./batch";
import { BODY, blockHashKey, HEADER, JOURNAL, NUMBER, STATE_ENTRY, transactionHashKey } from "./records";
import { STATE_SECONDS_DEFAULT } from "./states";
import type { EvmHeader } from "./types";

export interface Retention {
  /** A state is kept until both have passed since the next block replaced it. */
  readonly stateBlocks: number;
  readonly stateSeconds: number;
  /** The states from this block on are kept in any case (E19). */
  readonly pinnedFrom: number;
  /** A block without a state is deleted if its table block is below this height. */
  readonly tableFirst: number;
}

/** Wallets ask for blocks that are not the newest. */
export const DEFAULT_RETENTION: Retention = {
  stateBlocks: 128,
  stateSeconds: STATE_SECONDS_DEFAULT,
  pinnedFrom: Number.POSITIVE_INFINITY,
  tableFirst: 0,
};

/** More than one, so that pruning catches up after a burst of blocks; few, so that no block waits long for it. */
const PRUNED_PER_BLOCK_MAX = 4;

/** @returns the number of the oldest state that is left */
export function pruneStates(batch: Batch, oldestState: number, head: EvmHeader, retention: Retention): number {
  const until = Math.min(oldestState + PRUNED_PER_BLOCK_MAX, head.number - retention.stateBlocks, retention.pinnedFrom);
  let oldest = oldestState;
  for (; oldest < until; oldest++) {
    const successor = NUMBER.encode(oldest + 1);
    if (head.timestamp - HEADER.decode(batch.get("headers", successor)).timestamp <= retention.stateSeconds) break;
    for (const key of JOURNAL.decode(batch.get("obsolete", successor))) {
      const stored = batch.get("state", key);
      // If a later block has written the key again, a later state needs it.
      if (stored !== undefined && STATE_ENTRY.decode(stored).writtenAt <= oldest) batch.set("state", key, null);
    }
    batch.set("obsolete", successor, null);
  }
  return oldest;
}

/** @returns the number of the oldest block that is left */
export function pruneBlocks(batch: Batch, firstBlock: number, oldestState: number, { tableFirst }: Retention): number {
  let first = firstBlock;
  for (; tableFirst > 1 && first < Math.min(firstBlock + PRUNED_PER_BLOCK_MAX, oldestState); first++) {
    const key = NUMBER.encode(first);
    const header = HEADER.decode(batch.get("headers", key));
    if (header.tableHeight >= tableFirst) break;
    // As in geth, block 0 stays, because tools recognize a chain by it.
    if (first === 0) continue;
    for (const { hash } of BODY.decode(batch.get("bodies", key)).transactions)
      batch.set("hashes", transactionHashKey(hash), null);
    batch.set("hashes", blockHashKey(header.hash), null);
    batch.set("bodies", key, null);
    batch.set("headers", key, null);
  }
  return first;
}
