/**
 * Runs in a page. Fills a validator's store with a long chain of a one-validator table, using the product's storage
 * code, and measures how long the store takes to open.
 */

import { CHANGING_SET_VERSION } from "@/lib/protocol/chain/genesis";
import { historyOf } from "@/lib/validator/recording/describe";
import { readLog } from "@/lib/validator/runtime/readLog";
import { createSeat, listSeats, openSeat } from "@/lib/validator/storage/seats";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";

export interface LongStore {
  /** Resolves to the table's network ID. */
  fill(roomCode: string, blocks: number): Promise<string>;
  /** Resolves to the milliseconds needed to open the store and read what a validator needs to boot. */
  open(): Promise<number>;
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

  async open() {
    const [seat] = await listSeats();
    const beganMs = performance.now();
    const store = await openSeat(seat?.name ?? "");
    const { tip } = await store.boot();
    await readLog(store, tip?.header.logSize ?? 0);
    await historyOf(store, tip?.header.height ?? 0);
    const tookMs = performance.now() - beganMs;
    store.close();
    return tookMs;
  },
};
