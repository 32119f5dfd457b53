/** A chain's storage whose newest writes a crash can undo, back to the last durable write. */
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import type { Change, Storage } from "@/extras/ethereum/chain/types";
import { integer, pick, type Random } from "@/extras/simulator/world/random";

export interface LossyStorage extends Storage {
  /** Returns the number of lost writes. The other writes have reached the disk. */
  crash(random: Random): number;
}

export function createLossyStorage(): LossyStorage {
  const memory = createMemoryStorage();
  let undos: Change[][] = [];
  return {
    ...memory,
    write(changes, durable) {
      if (durable) undos = [];
      else undos.push(changes.map(([table, key]) => [table, key, memory.get(table, key) ?? null]));
      memory.write(changes);
    },
    crash(random) {
      const lost = undos.slice(pick(random, [0, integer(random, 0, undos.length), undos.length]));
      for (const undo of lost.reverse()) memory.write(undo);
      undos = [];
      return lost.length;
    },
  };
}
