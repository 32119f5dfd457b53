/** The states of recent blocks in the storage: reading and adding them. The engine defines their contents. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import type { State, StateChanges } from "@/extras/ethereum/engine/types";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import type { Batch, Source } from "./batch";
import { JOURNAL, NUMBER, STATE_ENTRY, STATE_KEY } from "./records";
import type { Change, Storage } from "./types";

/** How long a replaced state stays readable. */
export const STATE_SECONDS_DEFAULT = 600;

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
  addAddresses(batch, number, { written, obsolete });
  if (number > 0) batch.set("obsolete", NUMBER.encode(number), JOURNAL.encode(obsolete));
}

/** The trie has only the hash of an address, but a snapshot needs the address for the keys of its storage nodes (E18). */
function addAddresses(batch: Batch, number: number, { written, obsolete }: StateChanges): void {
  const owners = (keys: readonly Bytes[]): Bytes[] =>
    keys
      .filter((key) => key[0] === STATE_KEY.storageNode && key.length === STORAGE_ROOT_KEY_BYTES)
      .map((key) => key.slice(1, 21));
  const known = new Set(owners(obsolete).map(toHex));
  for (const address of owners(written.map(([key]) => key)))
    if (!known.has(toHex(address))) batch.set(...addressRow(address, number));
}

/** The rows that a storage of format version 1 lacks. Takes one read for each account with storage. */
export function* missingAddresses(storage: Pick<Storage, "entries">): Generator<Change> {
  for (let from = Uint8Array.of(STATE_KEY.storageNode); ; ) {
    const [row] = storage.entries("state", from, Uint8Array.of(STATE_KEY.storageNode + 1), 1);
    if (row === undefined) return;
    yield addressRow(row[0].slice(1, 21), 0);
    from = Uint8Array.of(...row[0].subarray(0, 21), ...AFTER_ALL_NODES);
  }
}

/** Above every path and hash. */
const AFTER_ALL_NODES = new Uint8Array(33).fill(255);

const addressRow = (value: Bytes, writtenAt: number): Change => [
  "state",
  Uint8Array.of(STATE_KEY.address, ...keccak256(value, { as: "Bytes" })),
  STATE_ENTRY.encode({ writtenAt, value }),
];

/** The kind, the address and the hash, without a path. */
const STORAGE_ROOT_KEY_BYTES = 1 + 20 + 32;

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
