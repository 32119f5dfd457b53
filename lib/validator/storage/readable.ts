/** Reads of final blocks that tolerate a damaged record. */

import type { Height } from "@/lib/protocol/chain/ids";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, runAsync, wait } from "./procedure";
import { StorageError } from "./store";

/** Reads consecutive blocks and stops before a damaged one. If the first block is damaged, calls `onDamaged`. */
export function* readableBlocks(
  store: Pick<BlockStore, "blocks">,
  from: Height,
  count: number,
  onDamaged?: (height: Height) => void,
): Procedure<readonly FinalBlock[]> {
  try {
    return yield* wait(store.blocks(from, count, RANGE_BYTES));
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    if (count > 1) return yield* readableBlocks(store, from, Math.floor(count / 2), onDamaged);
    onDamaged?.(from);
    return [];
  }
}

export const readable = (...args: Parameters<typeof readableBlocks>): Promise<readonly FinalBlock[]> =>
  runAsync(readableBlocks(...args));

/**
 * True if the error has the code `failed`, which is how the store reports a damaged record. The rest of the store may
 * still work, so the caller may continue without the record, provided that no vote depends on it.
 */
export const isUnreadable = (error: unknown): boolean => error instanceof StorageError && error.code === "failed";
