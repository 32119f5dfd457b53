/** P22: reads where a store's history starts, so that a gateway can start its archive at the same block. */
import type { KeptStart } from "@/lib/protocol/chain/proof";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { openTiles } from "@/lib/protocol/merkle/tiles";
import type { Store } from "@/lib/validator/storage/store";
import { seatSteps } from "./proofs";

/** Null if the store has dropped nothing. */
export async function keptStart(store: Store, sets: readonly ValidatorSet[]): Promise<KeptStart | null> {
  const { height } = await store.kept();
  const block = height === 1 ? null : await store.block(height);
  if (block === null) return null;
  const tiles = [];
  for (const { tile } of openTiles(block.header.logSize - block.header.txCount)) {
    const bytes = await store.tile(tile.tier, tile.column);
    if (bytes === null) return null;
    tiles.push({ ...tile, bytes });
  }
  const earlier = sets.filter(({ from }) => from <= height);
  return { block, tiles, steps: await seatSteps(store, earlier, 1) };
}
