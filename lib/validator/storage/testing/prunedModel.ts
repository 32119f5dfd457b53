/**
 * A naive model of a version 3 store. It never deletes a block, and derives from plain lists what a real store must
 * return after pruning. It shares no logic with the real stores.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { FinalBlock, Kept, TxPlace } from "@/lib/validator/records/blocks";
import type { PoolEntry, TileWrite } from "@/lib/validator/records/writes";
import type { Store } from "@/lib/validator/storage/store";
import { same } from "./expect";

export interface PrunedModel {
  readonly window: number;
  /** Every block whose IDs the store was given, in order. */
  readonly chain: FinalBlock[];
  /** The heights of skipped blocks, for which the store received only the transaction IDs. */
  readonly skipped: Set<number>;
  /** Heights that change the validator set. */
  readonly changes: Set<number>;
  readonly tiles: TileWrite[];
  kept: Kept;
  anchor?: number;
  pool: PoolEntry[];
}

export const firstPosition = ({ header }: Pick<FinalBlock, "header">): number => header.logSize - header.txCount;

const entriesOf = ({ chain }: PrunedModel): (TxPlace & { readonly id: TxId })[] =>
  chain.flatMap((block) =>
    block.txIds.map((id, i) => ({ id, height: block.header.height, index: firstPosition(block) + i })),
  );

function placeIn(model: PrunedModel, id: TxId): TxPlace | null {
  const entry = entriesOf(model).findLast((other) => other.id === id && other.index >= model.kept.logIndex);
  return entry === undefined ? null : { height: entry.height, index: entry.index };
}

export function submitTo(model: PrunedModel, entry: PoolEntry): void {
  const place = placeIn(model, entry.id);
  const isFinal = place !== null && (model.chain.at(-1)?.header.logSize ?? 0) - place.index <= model.window;
  if (!isFinal && model.pool.every(({ id }) => id !== entry.id)) model.pool.push(entry);
}

export function appendTo(model: PrunedModel, blocks: readonly FinalBlock[]): void {
  model.chain.push(...blocks);
  model.pool = model.pool.filter(({ id }) => blocks.every(({ txIds }) => !txIds.includes(id)));
}

export function pruneModel(model: PrunedModel, before: number): void {
  for (const block of model.chain) {
    const { height } = block.header;
    if (height > model.kept.height && !model.skipped.has(height) && height <= before)
      model.kept = { height, logIndex: firstPosition(block) };
  }
}

/** Compares the store with the model, and throws at the first difference. */
export async function comparePruned(store: Store, model: PrunedModel): Promise<void> {
  const { chain, kept, skipped, changes } = model;
  const image = await store.boot();
  same([image.kept, await store.kept()], [kept, kept], "the start of the history");
  same(image.anchor ?? null, model.anchor ?? null, "the newest anchor");
  same([image.pool, image.tip?.blockId], [model.pool, chain.at(-1)?.blockId], "the pool and the tip");
  for (const block of chain) {
    const { height } = block.header;
    const isStored = changes.has(height) || (height >= kept.height && !skipped.has(height));
    same(await store.block(height), isStored ? block : null, `block ${height}`);
  }
  const entries = entriesOf(model);
  const ids = [...new Set(entries.map(({ id }) => id))];
  const places = ids.map((id) => placeIn(model, id));
  same(await store.find(ids), places, "the newest places");
  const end = chain.at(-1)?.header.logSize ?? 0;
  const log = entries.filter(({ index }) => index >= kept.logIndex).map(({ id }) => id);
  same((await store.log(kept.logIndex, end)).ids, log, "the kept log");
  if (kept.logIndex > 0) same((await store.log(kept.logIndex - 1, end)).ids, [], "a log that begins too early");
  const missing = await store.missing();
  same(missing === null || missing.from >= kept.height, true, "no pruned height is missing");
  for (const height of [...skipped].filter((height) => height >= kept.height))
    same(missing !== null && missing.from <= height && height < missing.until, true, `height ${height} is missing`);
  for (const { tier, column, bytes } of model.tiles) {
    const isKept = (column + 1) * 2 ** (8 * tier + 8) > kept.logIndex;
    same(await store.tile(tier, column), isKept ? bytes : null, `tile ${tier}/${column}`);
  }
}
