/** The transactions of a block by namespace: each Layer 2 reads its own. */
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";

export interface NamespaceShare {
  readonly namespace: number;
  readonly count: number;
  /** Encoded size. */
  readonly bytes: number;
}

/** The fullest first. */
export function namespacesOf(body: readonly Transaction[]): readonly NamespaceShare[] {
  const shares = new Map<number, NamespaceShare>();
  for (const tx of body) {
    const { count, bytes } = shares.get(tx.namespace) ?? { count: 0, bytes: 0 };
    shares.set(tx.namespace, { namespace: tx.namespace, count: count + 1, bytes: bytes + encodedTxBytes(tx) });
  }
  return [...shares.values()].toSorted((a, b) => b.count - a.count || a.namespace - b.namespace);
}
