/** The states of recent blocks in the storage: reading, adding and pruning them. The engine defines their contents. */
import type { Hex } from "ox/Hex";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import type { State, StateChanges } from "@/lib/evm/engine/types";
import type { Batch, Source } from "./batch";
import { HEADER, JOURNAL, NUMBER, STATE_ENTRY } from "./records";
import type { EvmHeader, Storage } from "./types";

/** A state is kept until both have passed since the next block replaced it. Wallets ask for blocks that are not the newest. */
const KEPT_BLOCKS = 128;
export const STATE_SECONDS_DEFAULT = 600;
/** More than one, so that pruning catches up after a burst of blocks; few, so that no block waits long for it. */
const PRUNED_PER_BLOCK_MAX = 4;

const CACHED_ENTRIES_MAX = 16_384;
/** Every trie node is smaller. Most contract code is larger, and is read once for many nodes. */
const CACHED_ENTRY_BYTES_MAX = 1_024;

export const stateIn = (source: Source, root: Hex): State => ({
  root,
  reader: {
    get(key) {
      const stored = source.get("state", key);
      return stored && STATE_ENTRY.decode(stored).value;
    },
  },
});

export function addState(batch: Batch, number: number, { written, obsolete }: StateChanges): void {
  for (const [key, value] of written) batch.set("state", key, STATE_ENTRY.encode({ writtenAt: number, value }));
  if (number > 0) batch.set("obsolete", NUMBER.encode(number), JOURNAL.encode(obsolete));
}

/** Deletes the oldest states that need not be kept. @returns the number of the oldest state that is left */
export function pruneStates(batch: Batch, oldestState: number, head: EvmHeader, keptSeconds: number): number {
  let oldest = oldestState;
  while (oldest < oldestState + PRUNED_PER_BLOCK_MAX && head.number - oldest > KEPT_BLOCKS) {
    const successor = NUMBER.encode(oldest + 1);
    if (head.timestamp - HEADER.decode(batch.get("headers", successor)).timestamp <= keptSeconds) break;
    for (const key of JOURNAL.decode(batch.get("obsolete", successor))) {
      const stored = batch.get("state", key);
      // If a later block has written the key again, a later state needs it.
      if (stored !== undefined && STATE_ENTRY.decode(stored).writtenAt <= oldest) batch.set("state", key, null);
    }
    batch.set("obsolete", successor, null);
    oldest++;
  }
  return oldest;
}

/** Keeps the most recently used entries of the table `state` in memory. All writes to that table must pass through it. */
export function withStateCache(storage: Storage): Storage {
  const cache = new Map<string, Bytes>();

  function update(id: string, value: Bytes | null | undefined): void {
    if (value && value.length <= CACHED_ENTRY_BYTES_MAX) remember(cache, id, value, CACHED_ENTRIES_MAX);
    else cache.delete(id);
  }

  return {
    get(table, key) {
      if (table !== "state") return storage.get(table, key);
      const id = toHex(key);
      const value = cache.get(id) ?? storage.get(table, key);
      update(id, value);
      return value;
    },
    entries: (...range) => storage.entries(...range),
    write(changes, durable) {
      storage.write(changes, durable);
      for (const [table, key, value] of changes) if (table === "state") update(toHex(key), value);
    },
  };
}
