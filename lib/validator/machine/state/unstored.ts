/**
 * P12: an in-memory index of the transactions in the most recently finalized blocks. The next height begins while those
 * blocks are still being written, so a store lookup may not find their transactions yet.
 */
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Assembling } from "@/lib/protocol/gossip/assembly";
import type { TxPlace } from "@/lib/validator/records/blocks";

/**
 * The maximum number of finalized blocks that are written in the background at one time (P23). At this limit, the
 * validator waits for the disk before it begins the next height.
 */
export const UNSTORED_MAX = 4;

export interface Unstored {
  /** The number of block writes in progress. */
  writes: number;
  /**
   * The last {@link UNSTORED_MAX} blocks that consensus finalized. Their writes may still be in progress, so a store
   * lookup may not find their transactions.
   */
  readonly latest: LatestBlock[];
}

interface LatestBlock {
  readonly height: Height;
  /** The position of the block's first transaction in the log. */
  readonly first: number;
  /** Maps each transaction ID to its index in the block. */
  readonly position: ReadonlyMap<TxId, number>;
}

export const createUnstored = (): Unstored => ({ writes: 0, latest: [] });

export function noteUnstored({ latest }: Unstored, { header, position }: Assembling): void {
  if (header === null) return;
  latest.push({ height: header.height, first: header.logSize - position.size, position });
  if (latest.length > UNSTORED_MAX) latest.shift();
}

/**
 * Returns the number of log entries that are known to be stored: the size of the node's log (`logSize`), minus the
 * entries of the blocks that are still being written.
 */
export const storedLogSize = ({ writes, latest }: Unstored, logSize: number): number =>
  writes === 0 ? logSize : (latest.at(-writes)?.first ?? 0);

/**
 * Completes the result of a store lookup, which may have missed transactions whose final blocks were still being
 * written. If an ID is in the log more than once, returns its latest position (P20).
 * @param places the store's result for each of `ids`: the block height and log position, or null if the ID was not
 *   found
 */
export function withUnstored(
  { latest }: Unstored,
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): readonly (TxPlace | null)[] {
  if (latest.every(({ position }) => position.size === 0)) return places;
  return places.map((place, i) => newestPlace(latest, ids[i] as TxId, place));
}

function newestPlace(latest: readonly LatestBlock[], id: TxId, stored: TxPlace | null): TxPlace | null {
  let place = stored;
  for (const { height, first, position } of latest) {
    const at = position.get(id);
    if (at !== undefined && first + at > (place?.index ?? -1)) place = { height, index: first + at };
  }
  return place;
}
