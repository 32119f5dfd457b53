/**
 * P27: the Merkle tree over a block's namespaces. Headers of version 2 and later commit to its root. The reader of one
 * namespace can therefore verify, without the whole block, that it has received all transactions of that namespace, or
 * that there are none.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import { leafHash, leafHashesOf } from "@/lib/protocol/merkle/hasher";
import { append, EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import { u32 } from "./codec";
import { isGenesisVersion3 } from "./features";
import type { ChainConfig } from "./genesis";
import { type Header, NO_EXTENSION } from "./header";
import type { NamespaceRoot, SetHash, TxId } from "./ids";
import { pack } from "./packing";
import { type Rejection, reject } from "./rejection";
import type { Transaction } from "./transaction";

/** A leaf of the tree over the namespaces of a block. */
export interface NamespaceEntry {
  readonly namespace: number;
  /** The number of the namespace's transactions in the block; at least one. */
  readonly count: number;
  /** The Merkle tree hash of those transactions' ids, in the block's order (RFC 9162 §2.1.1). */
  readonly root: Bytes;
}

/** Builds a namespace's entry (its leaf in the block's tree) from the ids of the namespace's transactions. */
export const namespaceEntry = (namespace: number, ids: readonly TxId[]): NamespaceEntry => ({
  namespace,
  count: ids.length,
  root: rootOf(append(EMPTY_RANGE, leafHashesOf(ids))),
});

/** The hash of an entry as a leaf of the tree. */
export const entryHash = ({ namespace, count, root }: NamespaceEntry): Bytes =>
  leafHash(concatBytes(pack(u32, namespace), pack(u32, count), root));

/**
 * The entries of a block, in ascending order of their namespaces.
 * @param txIds the ids of `body`, in the same order
 */
export function namespaceEntries(
  txIds: readonly TxId[],
  body: readonly Pick<Transaction, "namespace">[],
): readonly NamespaceEntry[] {
  assert(txIds.length === body.length, "every transaction has its id");
  const only = body[0]?.namespace;
  if (only !== undefined && body.every(({ namespace }) => namespace === only)) return [namespaceEntry(only, txIds)];
  const ids = new Map<number, TxId[]>();
  body.forEach(({ namespace }, i) => {
    const of = ids.get(namespace);
    if (of === undefined) ids.set(namespace, [txIds[i] as TxId]);
    else of.push(txIds[i] as TxId);
  });
  return [...ids].sort(([a], [b]) => a - b).map(([namespace, of]) => namespaceEntry(namespace, of));
}

/** The namespace fields for the header of a block with these transactions. */
export function namespacesOf(
  txIds: readonly TxId[],
  body: readonly Transaction[],
): { readonly namespaceCount: number; readonly namespaceRoot: NamespaceRoot } {
  const entries = namespaceEntries(txIds, body);
  const root = rootOf(append(EMPTY_RANGE, entries.map(entryHash)));
  return { namespaceCount: entries.length, namespaceRoot: toHex(root) as NamespaceRoot };
}

/**
 * The header fields that versions 2 and 3 add to version 1, for a block with these transactions.
 * @param seatsAfter the hash of the next validator set, if the block changes the set
 */
export const extensionOf = (
  { setHash, params }: Pick<ChainConfig, "setHash" | "params">,
  txIds: readonly TxId[],
  body: readonly Transaction[],
  seatsAfter: SetHash | null = setHash,
): Pick<Header, "version" | "namespaceCount" | "namespaceRoot" | "seatsAfter"> => {
  if (setHash === null) return NO_EXTENSION;
  const extension = { ...namespacesOf(txIds, body), seatsAfter };
  return isGenesisVersion3(params) ? { version: 3, ...extension } : extension;
};

/**
 * Checks a header's namespace count and root against its block. A header of version 1 has neither, and always passes.
 */
export function validateNamespaces(
  header: Pick<Header, "namespaceCount" | "namespaceRoot">,
  txIds: readonly TxId[],
  body: readonly Transaction[],
): Rejection | undefined {
  if (header.namespaceRoot === null) return undefined;
  const { namespaceCount, namespaceRoot } = namespacesOf(txIds, body);
  if (header.namespaceCount !== namespaceCount)
    return reject("bad-namespaces", `got ${header.namespaceCount} namespaces, want ${namespaceCount}`);
  return header.namespaceRoot === namespaceRoot
    ? undefined
    : reject("bad-namespaces", `got namespace root ${header.namespaceRoot}, want ${namespaceRoot}`);
}
