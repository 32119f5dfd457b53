/**
 * Measures sync (P22): a validator with an empty store catches up with one that has the whole chain. Both stores are in
 * memory.
 */
import { assert } from "@/lib/base/assert";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { emptyTables } from "@/lib/validator/storage/tables";
import { catchUp, OBSERVER } from "@/tools/bench/chain/followers";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";
import { type Bench, secondsOf } from "./measure";

const BLOCKS = 10_000;

export const CATCH_UP_BENCHES: readonly Bench[] = [
  {
    name: "an empty validator catches up with 10,000 blocks of 10 transactions",
    unit: "s",
    target: 5,
    aim: 1,
    async prepare() {
      const world = await foundWorld();
      const full = emptyTables(OBSERVER);
      const chain = createChainWriter(world, { txBytes: 100, certifiedEvery: 1, atOnce: 1 });
      await chain.growTo(createMemoryStore(full), BLOCKS);
      return async () => {
        const empty = emptyTables(OBSERVER);
        const seconds = await secondsOf(() =>
          catchUp(world, createMemoryStore(full), createMemoryStore(empty), BLOCKS),
        );
        assert(empty.ids.at(-1) === full.ids.at(-1) && empty.ids.length === full.ids.length, "both have one log");
        return seconds;
      };
    },
  },
];
