/**
 * P21: inclusion and consistency proofs from the stored log. They are read from its tiles, never recomputed from
 * bodies.
 */

import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { err, type Result } from "@/lib/base/result";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail, InclusionBundle, SeatStep } from "@/lib/protocol/chain/proof";
import { stepOf } from "@/lib/protocol/chain/seatStep";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { MerkleError } from "@/lib/protocol/merkle/bounds";
import { assembleProof, type ProofPlan, planConsistency, planInclusion } from "@/lib/protocol/merkle/proof";
import { coverage, type NodeId } from "@/lib/protocol/merkle/range";
import { readNode, tileKey, tileOf, tilesOf } from "@/lib/protocol/merkle/tiles";
import type { FinalBlock, TxPlace } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";

/** A source of a log's Merkle tiles: a validator's store, or a gateway's archive. */
export type TileSource = Pick<Store, "tile">;

/** The proof of a transaction against the newest final block; null if it is not in the log. */
export async function inclusionBundle(
  store: Store,
  signedGenesis: SignedGenesis,
  txId: TxId,
  tip: FinalBlock,
): Promise<InclusionBundle | null> {
  const [place] = await store.find([txId]);
  const block = place && (await store.block(place.height));
  if (!place || !block?.body || tip.certificate === null) return null;
  const tx = block.body[block.txIds.indexOf(txId)];
  const path = await prove(store, planInclusion(place.index, tip.header.logSize));
  if (tx === undefined || !path.ok) return null;
  return {
    sealed: signedGenesis,
    tx,
    txId,
    index: place.index,
    path: path.value,
    header: tip.header,
    certificate: tip.certificate,
  };
}

/** RFC 9162 §2.1.4 proof between the logs of two heights. */
export async function consistencyProof(
  store: Store,
  first: Height,
  second: Height,
): Promise<Result<readonly Bytes[], string>> {
  const [a, b] = [await logSizeAt(store, first), await logSizeAt(store, second)];
  if (a === null || b === null) return err(`got heights ${first} and ${second}, want final ones`);
  const proof = await prove(store, planConsistency(a, b));
  return proof.ok ? proof : err(proof.error.detail);
}

/** A block with everything that a page needs to verify it. */
export async function blockDetail(store: Pick<Store, "block" | "tile">, height: Height): Promise<BlockDetail | null> {
  const block = await store.block(height);
  if (block === null) return null;
  // The parent of the first kept block is pruned (P22).
  const parent = height === 1 ? null : ((await store.block(height - 1))?.header ?? null);
  const rangeBefore = await readNodes(store, coverage(0, block.header.logSize - block.header.txCount));
  const { header, blockId, txIds, body, certificate } = block;
  return { header, blockId, txIds, body, certificate, parent, rangeBefore };
}

/** The final blocks from this height on that changed the set of validators, each with its certificate (P30). */
export async function seatSteps(
  store: Pick<Store, "block">,
  sets: readonly ValidatorSet[],
  from: Height,
): Promise<readonly SeatStep[]> {
  const steps: SeatStep[] = [];
  for (const set of sets.slice(1)) {
    if (set.from <= from) continue;
    const { header, certificate } = present(await store.block(set.from - 1), "the final block before a set");
    steps.push(stepOf(header, present(certificate, "the certificate of a change"), set));
  }
  return steps;
}

/** The place of a transaction in the log; null if it is not final. */
export const placeOf = async (store: Store, txId: TxId): Promise<TxPlace | null> =>
  (await store.find([txId]))[0] ?? null;

async function logSizeAt(store: Store, height: Height): Promise<number | null> {
  return height === 0 ? 0 : ((await store.block(height))?.header.logSize ?? null);
}

/** Reads the hashes of a planned proof, or returns the reason why the proof does not exist. */
export async function prove(
  store: TileSource,
  plan: Result<ProofPlan, MerkleError>,
): Promise<Result<readonly Bytes[], MerkleError>> {
  if (!plan.ok) return plan;
  const nodes = plan.value.flat();
  const hashes = await readNodes(store, nodes);
  const hashOf = new Map(nodes.map((node, i) => [nodeKey(node), hashes[i] as Bytes]));
  return assembleProof(plan.value, (node) => hashOf.get(nodeKey(node)));
}

export async function readNodes(store: TileSource, nodes: readonly NodeId[]): Promise<Bytes[]> {
  const tiles = new Map<string, Bytes>();
  for (const tile of tilesOf(nodes)) {
    const bytes = await store.tile(tile.tier, tile.column);
    if (bytes !== null) tiles.set(tileKey(tile), bytes);
  }
  return nodes.map((node) => {
    const tile = tiles.get(tileKey(tileOf(node)));
    const hash = tile && readNode(tile, node);
    if (hash === undefined) throw new Error(`the log has no node ${nodeKey(node)}`);
    return hash;
  });
}

const nodeKey = ({ level, index }: NodeId): string => `${level}/${index}`;
