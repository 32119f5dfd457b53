/**
 * Wraps the store for readers other than the state machine. The next height does not wait for the disk (P12), so these
 * reads first wait until every final block is stored. The machine itself remembers its latest blocks (unstored.ts).
 */
import type { Height } from "@/lib/protocol/chain/ids";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { isUnreadable, readable } from "@/lib/validator/storage/readable";
import type { Store } from "@/lib/validator/storage/store";

/** @param stored resolves when the blocks that are final are durable */
export function withFinalBlocks(store: Store, stored: () => Promise<void>): Store {
  const after =
    <A extends readonly unknown[], T>(read: (...asked: A) => Promise<T>) =>
    async (...asked: A): Promise<T> => {
      await stored();
      return read(...asked);
    };
  return {
    ...store,
    boot: after(store.boot),
    block: after(store.block),
    blocks: after(store.blocks),
    headers: after(store.headers),
    find: after(store.find),
    lastBlock: after(store.lastBlock),
    log: after(store.log),
    tile: after(store.tile),
  };
}

/**
 * Answers a read of the newest blocks from memory, so that a client that follows the chain neither forces a write nor waits
 * for one. A certified block is final whether or not this node has stored it.
 * @param latest recent final blocks, oldest first
 */
export function withLatest(store: Store, latest: readonly FinalBlock[], tip: () => Height): Store {
  return {
    ...store,
    async blocks(from, countMax, bytesMax) {
      const blocks = latest.filter(({ header }) => header.height >= from);
      const isWhole =
        blocks.length === tip() + 1 - from && blocks.every(({ header }, at) => header.height === from + at);
      const fits = blocks.length <= countMax && (blocks.length <= 1 || bodyBytes(blocks) <= bytesMax);
      return isWhole && fits ? blocks : store.blocks(from, countMax, bytesMax);
    },
  };
}

const bodyBytes = (blocks: readonly FinalBlock[]): number =>
  blocks.flatMap(({ body }) => body ?? []).reduce((sum, tx) => sum + encodedTxBytes(tx), 0);

/**
 * If a read meets a damaged block, the read fails and reports the height for repair, so that a later read succeeds. A
 * read of several blocks returns the blocks before the damaged one.
 */
export function withRestoring(store: Store, lack: (height: Height) => void): Store {
  return {
    ...store,
    block: (height) =>
      store.block(height).catch((error) => {
        if (isUnreadable(error)) lack(height);
        throw error;
      }),
    blocks: (from, countMax, bytesMax) =>
      store.blocks(from, countMax, bytesMax).catch(async (error) => {
        const before = isUnreadable(error) ? await readable(store, from, countMax, lack) : [];
        if (before.length === 0) throw error;
        return before;
      }),
  };
}
