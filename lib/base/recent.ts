/**
 * Bounds for maps and sets that keep only the newest of what they are given. Both hold their entries in the order of
 * insertion, so the first one is the oldest, and no structure beside them is needed.
 */

/** What a Map and a Set have in common. */
interface Collection<K> {
  readonly size: number;
  keys(): Iterator<K>;
  delete(key: K): boolean;
}

interface Cursor {
  readonly keys: Iterator<unknown>;
  /** The calls since the cursor last moved. */
  idleCalls: number;
}

/**
 * Where the oldest entry of a collection is. A new iterator would first pass over the places of all entries that were
 * deleted before, thousands in a large map.
 */
const cursors = new WeakMap<object, Cursor>();

/** Deletes the oldest entries until at most `sizeMax` are left. */
export function dropOldest<K>(collection: Collection<K>, sizeMax: number): void {
  const idle = cursors.get(collection);
  // An iterator that does not move keeps alive every hash table that V8 has replaced since, which would be a leak.
  if (idle !== undefined && ++idle.idleCalls > sizeMax) cursors.delete(collection);
  while (collection.size > sizeMax) {
    const keys = (cursors.get(collection)?.keys as Iterator<K> | undefined) ?? collection.keys();
    const next = keys.next();
    // At its end an iterator stays there, whatever is added later.
    if (next.done) {
      cursors.delete(collection);
    } else {
      cursors.set(collection, { keys, idleCalls: 0 });
      collection.delete(next.value);
    }
  }
}

/** Sets an entry and makes it the newest, also if the key is known, then drops the oldest beyond `sizeMax`. */
export function remember<K, V>(map: Map<K, V>, key: K, value: V, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  dropOldest(map, sizeMax);
}
