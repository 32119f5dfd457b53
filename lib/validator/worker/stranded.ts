/**
 * Takes over the accepted transactions of observers' stores that no worker uses. A closed tab leaves such a store, and
 * release 1.0.0 started a second store when it found the first one locked.
 *
 * Before genesis version 3 the other stores are not changed. In version 3 the transactions are moved, because a copy that
 * stayed behind would be taken over again after its log entry has left the deduplication window (P19).
 */

import { forgetsOldIds } from "@/lib/protocol/chain/features";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { windowStart } from "@/lib/protocol/chain/params";
import { EXPIRED_MAX } from "@/lib/validator/records/expired";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { isInWindow } from "@/lib/validator/storage/kept";
import { isQuota } from "@/lib/validator/storage/reserve";
import type { BootImage, Store } from "@/lib/validator/storage/store";
import type { Booted, Search } from "./search";

/** Resolves to the image of the store, with those transactions in its pool or in its list of expired transactions. */
export async function takeStranded(name: string, { store, image }: Booted, search: Search): Promise<BootImage> {
  if (image.signedGenesis === null) return image;
  const { genesis } = image.signedGenesis;
  const networkId = networkIdOf(genesis);
  let taken = image;
  for await (const other of search.free(name)) {
    try {
      const { identity, signedGenesis, pool } = other.image;
      if (identity.purpose !== "observer" || signedGenesis === null || networkIdOf(signedGenesis.genesis) !== networkId)
        continue;
      const batch = await takeover({ store, image: taken }, other.image);
      if (batch !== null) {
        await search.withRetries(name, () => write(store, batch));
        taken = await store.boot();
      }
      if (forgetsOldIds(genesis.params) && pool.length > 0)
        await search.withRetries(other.name, () => write(other.store, { dropFromPool: pool.map(({ id }) => id) }));
    } finally {
      other.store.close();
      other.release();
    }
  }
  return taken;
}

/** Returns the write that adds the other store's pending transactions to this store, or null if there is nothing to add. */
async function takeover({ store, image }: Booted, other: BootImage): Promise<WriteBatch | null> {
  const { signedGenesis, tip, kept, expired = [] } = image;
  const known = new Set(image.pool.map(({ id }) => id));
  const places = await store.find(other.pool.map(({ id }) => id));
  const pool = other.pool.filter(
    ({ id }, i) => !isInWindow(places[i] ?? null, signedGenesis, tip?.header) && !known.has(id),
  );
  if (pool.length === 0) return null;
  // The transactions were pending at the other store's log size, so this store must know every ID from there on.
  const knownFrom = Math.max(kept.logIndex, windowStart(signedGenesis?.genesis.params ?? {}, tip?.header.logSize ?? 0));
  if ((other.tip?.header.logSize ?? 0) >= knownFrom) return { pool };
  return { expired: [...new Set([...expired, ...pool.map(({ id }) => id)])].slice(-EXPIRED_MAX) };
}

async function write(store: Store, batch: WriteBatch): Promise<void> {
  try {
    await store.write(batch);
  } catch (error) {
    // A store that has found its disk full takes submissions again only after it has looked for room.
    if (isQuota(error)) await store.usage();
    throw error;
  }
}
