/**
 * P27: a namespace proof shows that a list of transactions is exactly what a block contains in one namespace. The
 * reader needs only the block's header to verify the proof. The leaves of a block's tree are sorted by namespace, so
 * two adjacent leaves prove that the block has no namespace between them.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { assembleProof, planInclusion } from "@/lib/protocol/merkle/proof";
import { append, EMPTY_RANGE } from "@/lib/protocol/merkle/range";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";
import type { Header } from "./header";
import type { TxId } from "./ids";
import { entryHash, type NamespaceEntry, namespaceEntry } from "./namespaces";

/** A leaf of the tree, and the RFC 9162 §2.1.3 path from it to the root. */
export interface ProvenEntry extends NamespaceEntry {
  readonly index: number;
  readonly path: readonly Bytes[];
}

export type NamespaceProof =
  /**
   * The block contains the namespace. `index` and `path` prove that the namespace's leaf is in the block's Merkle tree.
   * The leaf itself is left out, because the verifier computes it from the transaction IDs.
   */
  | { readonly type: "present"; readonly index: number; readonly path: readonly Bytes[] }
  /**
   * The block lacks the namespace. `neighbours` holds the leaves just before and just after the place where the
   * namespace would be. At either end of the tree there is only one such leaf, and an empty block has none.
   */
  | { readonly type: "absent"; readonly neighbours: readonly ProvenEntry[] };

/**
 * Builds the proof for one namespace.
 * @param entries all entries of the block, in ascending order of their namespaces
 */
export function proveNamespace(namespace: number, entries: readonly NamespaceEntry[]): NamespaceProof {
  const pathTo = pathsIn(entries);
  const index = entries.findIndex((entry) => entry.namespace >= namespace);
  if (entries[index]?.namespace === namespace) return { type: "present", index, path: pathTo(index) };
  const after = index < 0 ? entries.length : index;
  const neighbours = [after - 1, after].flatMap((at) => {
    const entry = entries[at];
    return entry === undefined ? [] : [{ ...entry, index: at, path: pathTo(at) }];
  });
  return { type: "absent", neighbours };
}

function pathsIn(entries: readonly NamespaceEntry[]): (index: number) => readonly Bytes[] {
  const nodes = new Map<string, Bytes>();
  append(EMPTY_RANGE, entries.map(entryHash), (level, index, hash) => nodes.set(`${level}/${index}`, hash));
  return (index) => {
    const plan = planInclusion(index, entries.length);
    const path = plan.ok ? assembleProof(plan.value, ({ level, index: at }) => nodes.get(`${level}/${at}`)) : plan;
    return present(path.ok ? path.value : null, "the path of an entry in its own tree");
  };
}

/**
 * Checks that `txIds` is the complete list of the namespace's transactions in this header's block. Returns what is
 * wrong with the proof, or undefined if the proof is valid.
 * @param txIds the ids of the namespace's transactions, in the block's order
 */
export function validateNamespaceProof(
  header: Pick<Header, "namespaceCount" | "namespaceRoot">,
  namespace: number,
  txIds: readonly TxId[],
  proof: NamespaceProof,
): string | undefined {
  const { namespaceCount: size, namespaceRoot } = header;
  if (size === null || namespaceRoot === null) return "got a header of version 1, which has no namespace root";
  const isLeaf = (entry: NamespaceEntry, index: number, path: readonly Bytes[]): string | undefined => {
    const included = verifyInclusion(entryHash(entry), index, size, path, fromHex(namespaceRoot));
    return included.ok ? undefined : included.error.detail;
  };
  if (proof.type === "present") {
    if (txIds.length === 0)
      return `got no transactions of namespace ${namespace}, but the proof says that the block has some`;
    return isLeaf(namespaceEntry(namespace, txIds), proof.index, proof.path);
  }
  if (txIds.length > 0) return `got ${txIds.length} transactions with a proof that there are none`;
  const { neighbours } = proof;
  return (
    validateGap(neighbours, namespace, size) ??
    neighbours.map((entry) => isLeaf(entry, entry.index, entry.path)).find((error) => error !== undefined)
  );
}

/** Checks that the neighbouring leaves prove that the namespace is absent from a tree of `size` leaves. */
function validateGap(neighbours: readonly ProvenEntry[], namespace: number, size: number): string | undefined {
  const [first, second, ...more] = neighbours;
  if (more.length > 0) return `got ${neighbours.length} neighbours, want at most 2`;
  if (first === undefined)
    return size === 0 ? undefined : `got no neighbouring entries, but the block has ${size} namespaces`;
  if (second === undefined) {
    const isBeforeAll = first.index === 0 && namespace < first.namespace;
    const isAfterAll = first.index === size - 1 && namespace > first.namespace;
    return isBeforeAll || isAfterAll
      ? undefined
      : `got only the neighbouring namespace ${first.namespace}, want a neighbour on each side`;
  }
  const isBetween = first.namespace < namespace && namespace < second.namespace;
  return isBetween && second.index === first.index + 1
    ? undefined
    : `got leaves ${first.index} and ${second.index}, want two adjacent leaves with namespace ${namespace} between them`;
}
