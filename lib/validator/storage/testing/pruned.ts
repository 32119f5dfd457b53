/** P19, P22: pruning, anchors and repeated IDs on a table of version 3. */
import { present } from "@/lib/base/assert";
import { ALL_KEPT, type FinalBlock } from "@/lib/validator/records/blocks";
import type { TileWrite, WriteBatch } from "@/lib/validator/records/writes";
import { beforeAndAfterCrash, check, type Place } from "./check";
import { rejects, same } from "./expect";
import { appendTo, comparePruned, firstPosition, type PrunedModel, pruneModel, submitTo } from "./prunedModel";
import { genesisWithWindow, pruned, setAfter, unboundedBlock } from "./prunedSamples";
import { bytesOf, finalOf, lastOf, sampleChain, samplePoolEntry } from "./samples";

const WINDOW = 8;
const final = (...blocks: readonly FinalBlock[]) => ({ blocks, tiles: [] });

/** Returns a pseudo-random integer from 0 to `bound` − 1. */
type Draw = (bound: number) => number;

function drawFrom(seed: number): Draw {
  let count = 0;
  return (bound) => new DataView(bytesOf(`${seed}/${count++}`).buffer).getUint32(0) % bound;
}

/** Picks random transaction names from a small set, so that IDs repeat in the log and also occur in the pool. */
const namesOf = (draw: Draw): string[] => [...new Set(Array.from({ length: draw(7) }, () => `${draw(40)}`))];

/**
 * Returns dummy tiles for the two lowest tiers, at the first and last log position of these blocks. Their bytes are
 * arbitrary, because a store does not parse tiles.
 */
function tilesOf(blocks: readonly FinalBlock[]): TileWrite[] {
  const positions = [firstPosition(present(blocks[0], "a block")), lastOf(blocks).header.logSize];
  return [0, 1].flatMap((tier) =>
    positions.map((at) => ({ tier, column: Math.floor(at / 2 ** (8 * tier + 8)), bytes: bytesOf(`${tier}`) })),
  );
}

/**
 * Returns a write of random final blocks, and applies it to the model. Sometimes all blocks but the last are skipped.
 * If `entries` is not null, the write jumps ahead to an anchor, and leaves out that many log entries.
 */
function grow(model: PrunedModel, draw: Draw, entries: number | null): WriteBatch {
  const gap = entries === null ? undefined : { heights: draw(50), entries };
  const blocks = [unboundedBlock(model.chain.at(-1), namesOf(draw), gap)];
  for (let more = draw(4); more > 0; more--) blocks.push(unboundedBlock(lastOf(blocks), namesOf(draw)));
  const [last, tiles] = [lastOf(blocks), tilesOf(blocks)];
  const left = draw(3) === 0 ? blocks.slice(0, -1) : [];
  const filled = left.flatMap(({ header: { height, txCount: count } }) => (count === 0 ? [] : [{ height, count }]));
  const isChange = draw(5) === 0;
  if (entries !== null) {
    const { header } = present(blocks[left.length], "the first whole block");
    model.kept = { height: header.height, logIndex: firstPosition(present(blocks[0], "a block")) };
    model.anchor = header.height;
    model.pool = [];
  }
  appendTo(model, blocks);
  model.tiles.push(...tiles);
  for (const { header } of left) model.skipped.add(header.height);
  if (isChange) model.changes.add(last.header.height);
  return {
    final: {
      blocks: blocks.slice(left.length),
      tiles,
      ...(entries !== null && { anchor: true }),
      ...(left.length > 0 && { skipped: { filled, ids: left.flatMap(({ txIds }) => txIds) } }),
      ...(isChange && { set: setAfter(last) }),
    },
  };
}

/** Returns a random write, after applying it to the model. */
function nextBatch(model: PrunedModel, draw: Draw): WriteBatch {
  const kind = draw(20);
  if (kind === 0) return grow(model, draw, draw(2) * draw(70_000));
  if (kind < 12) return grow(model, draw, null);
  const pool = namesOf(draw).map(samplePoolEntry);
  if (kind < 18) {
    for (const entry of pool) submitTo(model, entry);
    return { pool };
  }
  model.pool = model.pool.filter(({ id }) => pool.every((entry) => entry.id !== id));
  return { dropFromPool: pool.map(({ id }) => id) };
}

async function followPruned({ store: first, crash }: Place, seed: number): Promise<void> {
  const draw = drawFrom(seed);
  const lists = { chain: [], tiles: [], pool: [], skipped: new Set<number>(), changes: new Set<number>() };
  const model: PrunedModel = { ...lists, window: WINDOW, kept: ALL_KEPT };
  let store = first;
  await store.write({ signedGenesis: genesisWithWindow(WINDOW) });
  await store.write(grow(model, draw, [null, 230, 2 ** 32 - 30][seed % 3] ?? null));
  for (let step = 0; step < 10; step++) {
    await Promise.all(Array.from({ length: 1 + draw(5) }, () => store.write(nextBatch(model, draw))));
    const late = model.chain.filter(({ header }) => model.skipped.has(header.height) && draw(3) === 0);
    for (const block of late) {
      await store.fill([block], null);
      model.skipped.delete(block.header.height);
    }
    if (draw(2) === 0) {
      const logSizeMax = lastOf(model.chain).header.logSize - WINDOW - draw(60);
      const pruneBefore = model.chain.findLast((block) => firstPosition(block) <= logSizeMax)?.header.height ?? 0;
      await store.write({ pruneBefore });
      pruneModel(model, pruneBefore);
    }
    await pruned(store);
    if (draw(3) === 0) store = await crash();
    await comparePruned(store, model);
  }
}

/** Returns checks that each run a random history. A third of the histories cross log position 2³². */
const prunedHistories = (count: number) =>
  Array.from({ length: count }, (_, seed) =>
    check(`matches the reference model after random skipping and pruning of blocks (seed ${seed})`, (place) =>
      followPruned(place, seed),
    ),
  );

export const prunedChecks = [
  check(
    "neither prunes nor skips ahead to an anchor block on a chain older than format version 3",
    async ({ store }) => {
      const chain = sampleChain(9, (i) => [`${i}`]).map(finalOf);
      await store.write({ final: final(...chain.slice(0, 5)), pruneBefore: 4 });
      await rejects(store.write({ final: { ...final(lastOf(chain)), anchor: true } }), "conflict", "the anchor");
      await pruned(store);
      same([await store.kept(), await store.blocks(1, 9, 1e9)], [ALL_KEPT, chain.slice(0, 5)], "the history");
    },
  ),

  check("prunes up to an empty block that follows skipped blocks", async ({ store, crash }) => {
    const first = unboundedBlock(undefined, ["a"]);
    const skipped = unboundedBlock(first, ["b", "c"]);
    const empty = unboundedBlock(skipped, []);
    const last = unboundedBlock(empty, [..."defghijk"]);
    await store.write({ signedGenesis: genesisWithWindow(WINDOW), final: final(first) });
    const part = { filled: [{ height: 2, count: 2 }], ids: skipped.txIds };
    await store.write({ final: { ...final(empty, last), skipped: part }, pruneBefore: 3 });
    await pruned(store);
    await beforeAndAfterCrash(store, crash, async (reader) =>
      same(
        [await reader.kept(), await reader.block(1), await reader.blocks(3, 2, 1e9)],
        [{ height: 3, logIndex: 3 }, null, [empty, last]],
        "the history",
      ),
    );
  }),

  check("refuses to skip ahead to an anchor block that is not above its tip", async ({ store }) => {
    const tip = unboundedBlock(undefined, ["a", "b"]);
    await store.write({ final: final(tip), pool: [samplePoolEntry("c")] });
    for (const gap of [
      { heights: -1, entries: 0 },
      { heights: 5, entries: -1 },
    ])
      await rejects(store.write({ final: { ...final(unboundedBlock(tip, [], gap)), anchor: true } }), "conflict", "it");
    same([await store.block(1), (await store.boot()).pool], [tip, [samplePoolEntry("c")]], "what is stored");
  }),

  check(
    "keeps the heights of its anchor block and of an unconfirmed validator set change after a crash",
    async ({ store, crash }) => {
      const tip = unboundedBlock(undefined, ["a"]);
      await store.write({ final: final(tip) });
      const block = unboundedBlock(tip, [], { heights: 5, entries: 0 });
      await store.write({ final: { ...final(block), anchor: true, unconfirmed: 3 } });
      const { anchor, unconfirmed } = await (await crash()).boot();
      same([anchor, unconfirmed], [block.header.height, 3], "the heights");
    },
  ),

  check("keeps the newest list of expired transactions over a crash", async ({ store, crash }) => {
    const [a, b] = [samplePoolEntry("a").id, samplePoolEntry("b").id];
    await store.write({ expired: [a] });
    await store.write({ expired: [b, a] });
    const again = await crash();
    same((await again.boot()).expired, [b, a], "the list");
    await again.write({ expired: [] });
    same((await again.boot()).expired ?? null, null, "the emptied list");
  }),

  check("does not load a final transaction as pending after its ID was pruned", async ({ store, crash }) => {
    const [early, late, pending] = [samplePoolEntry("early"), samplePoolEntry("late"), samplePoolEntry("pending")];
    const first = unboundedBlock(undefined, ["early", "late"]);
    const second = unboundedBlock(first, [..."abcdefgh"]);
    await store.write({ signedGenesis: genesisWithWindow(WINDOW), pool: [early, pending] });
    await store.write({ final: final(first) });
    await store.write({ pool: [late] });
    await store.write({ final: final(second), pruneBefore: 2 });
    await pruned(store);
    await beforeAndAfterCrash(store, crash, async (reader) =>
      same([await reader.find([early.id]), (await reader.boot()).pool], [[null], [pending]], "the pool"),
    );
  }),

  check(
    "keeps a resubmitted transaction pending if its final copy is older than the deduplication window",
    async ({ store, crash }) => {
      const [outside, inside] = [samplePoolEntry("a"), samplePoolEntry("b")];
      await store.write({
        signedGenesis: genesisWithWindow(WINDOW),
        final: final(unboundedBlock(undefined, [..."abcdefghi"])),
      });
      await store.write({ pool: [outside, inside] });
      await beforeAndAfterCrash(store, crash, async (reader) =>
        same((await reader.boot()).pool, [outside], "the pool"),
      );
    },
  ),

  ...prunedHistories(6),
];
