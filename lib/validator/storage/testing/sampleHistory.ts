/** Test support: a sample of a validator's writes over a few heights, and a check that a store holds those writes. */

import type { WriteBatch } from "@/lib/validator/records/writes";
import type { Store } from "@/lib/validator/storage/store";
import { compare } from "./histories";
import { createNaive, type Naive, writeNaive } from "./naive";
import { attestation, attestationCertificate, finalOf, nullifyVote, sampleBlock, samplePoolEntry } from "./samples";

/** Returns a seeded random number generator (xorshift32). Tests include the seed in their names. */
export function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** The batches that a seat writes over six heights, with every kind of record. */
export function sampleHistory(): WriteBatch[] {
  const batches: WriteBatch[] = [{ promisedAttempt: 1 }];
  let parent = null;
  for (let height = 1; height <= 6; height++) {
    const block = sampleBlock(
      parent,
      Array.from({ length: height % 4 }, (_, i) => `${height}/${i}`),
      "",
      100,
    );
    const rival = sampleBlock(parent, [`rival/${height}`]);
    batches.push(
      { slots: [attestation(height, 0, "a")], candidates: [rival], pool: [samplePoolEntry(`${height}`)] },
      { slots: [nullifyVote(height, 0)], certificates: [attestationCertificate(height, 0, "a")], candidates: [block] },
      { final: { blocks: [finalOf(block)], tiles: [] }, voteFloor: height + 1 },
    );
    parent = block;
  }
  return batches;
}

/**
 * Compares the store with a reference store that received exactly these batches. Returns the first difference, or
 * undefined if there is none.
 */
export async function differs(store: Store, batches: readonly WriteBatch[]): Promise<string | undefined> {
  const naive: Naive = createNaive();
  for (const batch of batches) writeNaive(naive, batch);
  return compare(store, naive).then(
    () => undefined,
    (error: Error) => error.message,
  );
}
