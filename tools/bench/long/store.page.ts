/**
 * Runs in a page. Fills a validator's store with a long chain of a one-validator table, using the product's storage
 * code.
 */

import { CHANGING_SET_VERSION } from "@/lib/protocol/chain/genesis";
import { createSeat } from "@/lib/validator/storage/seats";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";

export interface LongStore {
  /** Resolves to the table's network ID. */
  fill(roomCode: string, blocks: number): Promise<string>;
}

declare global {
  interface Window {
    longStore: LongStore;
  }
}

/** A table in idle mode produces one block per minute (P14), so 100,000 blocks span ten weeks. */
const EVERY_MS = 60_000;

window.longStore = {
  async fill(roomCode, blocks) {
    const nowMs = Date.now();
    const world = await foundWorld({
      version: CHANGING_SET_VERSION,
      seats: 1,
      roomCode,
      genesisTimeMs: nowMs - (blocks + 1) * EVERY_MS,
    });
    const [[key], [vrfSecret]] = [world.keys, world.vrfSecrets];
    if (key === undefined || vrfSecret === undefined) throw new Error("The generated table has no validator.");
    const identity = { roomCode, signingKey: key.stored, vrfSecret, purpose: "seat", createdAtMs: nowMs } as const;
    const store = await createSeat(identity, key.publicKey);
    await store.write({ signedGenesis: world.signedGenesis });
    const chain = createChainWriter(world, { txBytes: 32, certifiedEvery: 16, atOnce: 256, everyMs: EVERY_MS });
    await chain.growTo(store, blocks);
    await store.settled();
    store.close();
    return world.table.networkId;
  },
};
