/**
 * Computes every hash on the Merkle path from a transaction to the signed root, so that the page can draw the path
 * (P21). The caller can flip one bit, to show which hashes change as a result. Verification itself is in bundle.ts.
 */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { ok, type Result } from "@/lib/base/result";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { InclusionBundle } from "@/lib/protocol/chain/proof";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { inclusionSteps } from "@/lib/protocol/merkle/verify";

/**
 * Where to flip a bit, to demonstrate a failing proof: in the transaction, or in one sibling hash of the Merkle path.
 * `at` is the sibling's index, counted from the leaf.
 */
export type Flip = { readonly type: "transaction" } | { readonly type: "sibling"; readonly at: number };

/** One step of the path, with hashes in hexadecimal. `isWrong` is true if the flipped bit has changed `hash`. */
export interface PathStep {
  readonly sibling: string;
  readonly side: "left" | "right";
  readonly hash: string;
  readonly isFlipped: boolean;
  readonly isWrong: boolean;
}

export interface InclusionPath {
  readonly leaf: string;
  readonly isLeafWrong: boolean;
  readonly steps: readonly PathStep[];
  /** The root that is computed from the path. It must equal `signedRoot`, the log root in the signed header. */
  readonly root: string;
  readonly signedRoot: string;
  readonly holds: boolean;
}

export function inclusionPath(bundle: InclusionBundle, flip: Flip | null): Result<InclusionPath, string> {
  const before = walk(bundle);
  const after = walk(flip === null ? bundle : flipped(bundle, flip));
  if (!before.ok) return before;
  if (!after.ok) return after;
  const steps = after.value.steps.map((step, at) => ({
    ...step,
    isFlipped: flip?.type === "sibling" && flip.at === at,
    isWrong: step.hash !== before.value.steps[at]?.hash,
  }));
  const { leaf } = after.value;
  const root = steps.at(-1)?.hash ?? leaf;
  const signedRoot = bundle.header.logRoot;
  return ok({ leaf, isLeafWrong: leaf !== before.value.leaf, steps, root, signedRoot, holds: root === signedRoot });
}

function walk({ sealed: signedGenesis, tx, index, path, header }: InclusionBundle) {
  // The id is computed from the transaction, so a changed transaction gives another leaf.
  const leaf = leafHash(fromHex(txIdOf(networkIdOf(signedGenesis.genesis), tx)));
  const steps = inclusionSteps(leaf, index, header.logSize, path);
  if (!steps.ok) return { ok: false, error: steps.error.detail } as const;
  return ok({
    leaf: toHex(leaf),
    steps: steps.value.map(({ sibling, side, hash }) => ({ sibling: toHex(sibling), side, hash: toHex(hash) })),
  });
}

/** Returns a copy of the proof with one bit flipped, in the transaction's payload or in one hash of the Merkle path. */
function flipped(bundle: InclusionBundle, flip: Flip): InclusionBundle {
  if (flip.type === "transaction") return { ...bundle, tx: { ...bundle.tx, payload: flipBit(bundle.tx.payload) } };
  return { ...bundle, path: bundle.path.map((hash, at) => (at === flip.at ? flipBit(hash) : hash)) };
}

/** Returns a copy with the lowest bit of the first byte flipped. `bytes` must not be empty. */
export function flipBit(bytes: Bytes): Bytes {
  const copy = bytes.slice();
  copy[0] = (copy[0] ?? 0) ^ 1;
  return copy;
}
