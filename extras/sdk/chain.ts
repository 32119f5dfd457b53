/** Bodies of blocks are believed if they give the log root of their header, and those of a namespace if they are all. */
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type NamespaceProof, validateNamespaceProof } from "@/lib/protocol/chain/namespaceProof";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { leafHashOf } from "@/lib/protocol/merkle/hasher";
import { append, type CompactRange, isRange, rootOf } from "@/lib/protocol/merkle/range";
import { notProven } from "./refusals";

/**
 * The log after a block.
 * @throws RoundtableError `not-proven` unless these are all transactions of the block, in their order
 */
export function proveBody(
  { networkId }: ChainConfig,
  header: Header,
  body: readonly Transaction[],
  rangeBefore: readonly Bytes[],
): { readonly txIds: readonly TxId[]; readonly rangeAfter: CompactRange } {
  if (body.length !== header.txCount)
    throw notProven(
      `block ${header.height} came with ${body.length} transactions, but its header says ${header.txCount}`,
    );
  const range = { size: header.logSize - header.txCount, hashes: rangeBefore };
  if (range.size < 0 || !isRange(range))
    throw notProven(`rangeBefore has ${rangeBefore.length} hashes, which does not fit a log of size ${range.size}`);
  const txIds = txIdsOf(networkId, body);
  const rangeAfter = append(range, txIds.map(leafHashOf));
  const root = toHex(rootOf(rangeAfter));
  if (root !== header.logRoot)
    throw notProven(
      `the transactions of block ${header.height} give log root ${root}, but its header says ${header.logRoot}`,
    );
  return { txIds, rangeAfter };
}

/** @throws RoundtableError `not-proven` unless these are all transactions that the block has of the namespace */
export function proveNamespace(
  { networkId }: ChainConfig,
  header: Header,
  {
    namespace,
    body,
    proof,
  }: { readonly namespace: number; readonly body: readonly Transaction[]; readonly proof: NamespaceProof },
): readonly TxId[] {
  const other = body.find((tx) => tx.namespace !== namespace);
  if (other !== undefined)
    throw notProven(`requested namespace ${namespace}, but got a transaction in namespace ${other.namespace}`);
  const txIds = txIdsOf(networkId, body);
  const error = validateNamespaceProof(header, namespace, txIds, proof);
  if (error !== undefined) throw notProven(error);
  return txIds;
}
