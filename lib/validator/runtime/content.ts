/** Finds a transaction by its ID, in a validator's mempool or in its chain. */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { pooledTx } from "@/lib/protocol/mempool/pool";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Store } from "@/lib/validator/storage/store";
import { placeOf } from "./proofs";

export async function contentOf(node: NodeState, store: Store, txId: TxId) {
  const pooled = pooledContent(node, txId);
  if (pooled !== null) return pooled;
  const place = await placeOf(store, txId);
  return finalContent(place && (await store.block(place.height)), txId);
}

export function pooledContent({ pool, core }: NodeState, txId: TxId) {
  const tx = pooledTx(pool, txId);
  return tx === undefined ? null : { tx, height: core.current.height };
}

export function finalContent(block: Pick<BlockDetail, "header" | "txIds" | "body"> | null | undefined, txId: TxId) {
  const tx = block?.body?.[block.txIds.indexOf(txId)];
  return block && tx ? { tx, height: block.header.height } : null;
}
