/**
 * P27: what a block has of each namespace. Headers of version 2 commit to it, so that the reader of one namespace can
 * verify that it was given all of its transactions, or that there are none, without the rest of the block.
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
  /** Transactions of it in the block, at least one. */
  readonly count: number;
  /** MTH of their ids in the order of the block (RFC 9162 §2.1.1). */
  readonly root: Bytes;
}

/** The entry of a namespace with these ids. */
export const namespaceEntry = (namespace: number, ids: readonly TxId[]): NamespaceEntry => ({
  namespace,
  count: ids.length,
  root: rootOf(append(EMPTY_RANGE, leafHashesOf(ids))),
});

/** The hash of an entry as a leaf of the tree. */
export const entryHash = ({ namespace, count, root }: NamespaceEntry): Bytes =>
  leafHash(concatBytes(pack(u32, namespace), pack(u32, count), root));

/** The entries of a block in ascending order. @param txIds ids of `body`, in its order */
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

/** What the header of a block with these transactions says of its namespaces. */
export function namespacesOf(
  txIds: readonly TxId[],
  body: readonly Transaction[],
): { readonly namespaceCount: number; readonly namespaceRoot: NamespaceRoot } {
  const entries = namespaceEntries(txIds, body);
  const root = rootOf(append(EMPTY_RANGE, entries.map(entryHash)));
  return { namespaceCount: entries.length, namespaceRoot: toHex(root) as NamespaceRoot };
}

/** What the headers of a chain say beyond those of version 1. @param seatsAfter the next set, if it changes */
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

/** Checks what a header says of the namespaces in its block; nothing in version 1. */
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
