/** P19: taking over another observer's pending transactions on a table with a deduplication window. */
import { expect, test } from "vitest";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { bootImageOf, emptyTables, type MemoryTables, writeTo } from "@/lib/validator/storage/tables";
import { genesisWithWindow, unboundedBlock } from "@/lib/validator/storage/testing/prunedSamples";
import { samplePoolEntry } from "@/lib/validator/storage/testing/samples";
import type { Search } from "./search";
import { takeStranded } from "./stranded";

const ENTRY = samplePoolEntry("pending");

function observerWith(blocks: readonly FinalBlock[]): MemoryTables {
  const secret = new Uint8Array(32);
  const signingKey = { type: "raw", secretKey: secret } as const;
  const tables = emptyTables({
    roomCode: "SAMP1E00",
    signingKey,
    vrfSecret: secret,
    purpose: "observer",
    createdAtMs: 0,
  });
  writeTo(tables, { signedGenesis: genesisWithWindow(4), final: { blocks, tiles: [] } });
  return tables;
}

function takeOver(own: MemoryTables, other: MemoryTables) {
  const open = (tables: MemoryTables) => ({ store: createMemoryStore(tables), image: bootImageOf(tables) });
  const search: Search = {
    withRetries: (_, attempt) => attempt(),
    async *free() {
      yield { ...open(other), name: "other", release: () => {} };
    },
    refuseNew: () => {},
    report: () => {},
  };
  return takeStranded("own", open(own), search);
}

const FIRST = unboundedBlock(undefined, ["first"]);

test.each([
  ["moves to another tab's mempool if it is certainly not final", ["a", "b", "c", "d"], [ENTRY], undefined],
  ["is dropped if it is already final", ["pending", "b", "c", "d"], [], undefined],
  ["expires if it is too old to check whether it became final", ["pending", "b", "c", "d", "e"], [], [ENTRY.id]],
])("a pending transaction that a closed tab left behind %s", async (_, later, pool, expired) => {
  const other = observerWith([FIRST]);
  writeTo(other, { pool: [ENTRY] });
  const image = await takeOver(observerWith([FIRST, unboundedBlock(FIRST, later)]), other);
  expect([image.pool, image.expired, bootImageOf(other).pool]).toEqual([pool, expired, []]);
});
