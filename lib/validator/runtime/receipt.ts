/**
 * Builds the receipt of a final transaction (P21): an inclusion proof against its block's log root, and the headers
 * from that block up to the next block with a valid certificate.
 */

import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Receipt } from "@/lib/protocol/chain/proof";
import { planInclusion } from "@/lib/protocol/merkle/proof";
import { tileKey } from "@/lib/protocol/merkle/tiles";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import type { MessageVerifier } from "./messageVerifier";
import { placeOf, prove, seatSteps, type TileSource } from "./proofs";
import { isProven } from "./serve";

/** The maximum number of headers in a receipt. */
const HEADERS_MAX = 16;

/**
 * Returns null if the transaction is not final here, its block's body was pruned, or no certificate follows soon
 * enough.
 */
export async function receiptOf(
  store: Store,
  messageVerifier: MessageVerifier,
  node: NodeState,
  txId: TxId,
): Promise<Receipt | null> {
  const place = await placeOf(store, txId);
  if (place === null) return null;
  const { height, index } = place;
  const reads = readsFor(store, height, () => readShared(store, messageVerifier, node, height));
  try {
    const shared = await reads.shared;
    if (shared === null) return null;
    const { header, body, tiles, ...proof } = shared;
    const position = index - (header.logSize - header.txCount);
    const tx = body[position];
    const path = await prove(tiles, planInclusion(index, header.logSize));
    if (tx === undefined || !path.ok) return null;
    const { networkId } = node.table;
    return { sealed: node.signedGenesis, networkId, txId, height, index, position, tx, path: path.value, ...proof };
  } finally {
    reads.release();
  }
}

/** What the receipts of one block have in common. */
async function readShared(store: Store, messageVerifier: MessageVerifier, node: NodeState, height: Height) {
  const proven = await provenFrom(store, height, (block) => isProven(block, messageVerifier, node));
  const [own, certificate] = [proven?.[0], proven?.at(-1)?.certificate];
  if (!proven || !own?.body || !certificate) return null;
  // A certified block that changes the validator set names the new set, so the verifier needs that change too.
  const steps = (await seatSteps(store, node.sets, 1)).filter((step) => step.header.height <= certificate.height);
  const headers = proven.map((block) => block.header).toReversed();
  return { header: own.header, body: own.body, tiles: readOnce(store), steps, headers, certificate };
}

/** A tile only grows, so one that was read after a block was stored serves every proof in that block. */
function readOnce(store: TileSource): TileSource {
  const tiles = new Map<string, ReturnType<TileSource["tile"]>>();
  return {
    tile(tier, column) {
      const key = tileKey({ tier, column });
      const tile = tiles.get(key) ?? store.tile(tier, column);
      tiles.set(key, tile);
      return tile;
    },
  };
}

interface Reads {
  readonly shared: ReturnType<typeof readShared>;
  users: number;
}

const underWay = new WeakMap<Store, Map<Height, Reads>>();

/** Receipts that are built at the same time share their reads. Otherwise each would decode its whole block again. */
function readsFor(store: Store, height: Height, read: () => Reads["shared"]) {
  const byHeight = underWay.get(store) ?? new Map<Height, Reads>();
  const reads = byHeight.get(height) ?? { shared: read(), users: 0 };
  underWay.set(store, byHeight.set(height, reads));
  reads.users++;
  return { shared: reads.shared, release: () => void (--reads.users === 0 && byHeight.delete(height)) };
}

/** The blocks from this height up to the first block with a valid certificate. */
async function provenFrom(
  store: Store,
  height: Height,
  holds: (block: FinalBlock) => Promise<boolean>,
): Promise<readonly FinalBlock[] | null> {
  const blocks: FinalBlock[] = [];
  while (blocks.length < HEADERS_MAX) {
    const block = await store.block(height + blocks.length);
    if (block === null) return null;
    blocks.push(block);
    if (await holds(block)) return blocks;
  }
  return null;
}
