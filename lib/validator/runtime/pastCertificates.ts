/** Finality certificates of past heights: compares a peer's with the stored one (P24), and serves the stored one (P13). */

import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Height } from "@/lib/protocol/chain/ids";
import { isOverruled } from "@/lib/protocol/consensus/recovery/fork";
import type { NodeInput, NodeNote } from "@/lib/validator/machine/state/effect";
import { isByFormerOwners } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable } from "@/lib/validator/storage/readable";
import { hasValidCertificate, type SignatureVerifier } from "./serve";

export interface CertificateSource {
  readonly store: Pick<BlockStore, "block">;
  readonly verifier: SignatureVerifier;
  /** Starts the repair of a damaged record. */
  readonly onDamaged: (height: Height) => void;
}

/** A fork halts the node. A dispute is only shown, because former validators may have signed the peer's certificate (P34). */
export type Conflict = Extract<NodeInput, { type: "forked" }> | Extract<NodeNote, { type: "disputed" }>;

/** @param theirs a verified certificate */
export function* conflictWith(
  source: CertificateSource,
  node: NodeState,
  theirs: FinalityCertificate,
): Procedure<Conflict | null> {
  const { height, blockId } = theirs;
  const block = yield* readBlock(source, height);
  if (!block?.certificate || block.blockId === blockId) return null;
  if (isOverruled(node.core, block.certificate, theirs)) return null;
  // The stored certificate becomes evidence against its signers, so it must be valid too.
  if (!(yield* hasValidCertificate(block, source.verifier, node))) return null;
  return isByFormerOwners(node, theirs)
    ? { type: "disputed", height, blockIds: [block.blockId, blockId] }
    : { type: "forked", certificates: [block.certificate, theirs] };
}

/** Null unless this node has verified the stored certificate. */
export function* certificateToServe(source: CertificateSource, height: Height): Procedure<FinalityCertificate | null> {
  const block = yield* readBlock(source, height);
  return block?.certified ? block.certificate : null;
}

function* readBlock({ store, onDamaged }: CertificateSource, height: Height): Procedure<FinalBlock | null> {
  try {
    return yield* wait(store.block(height));
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    onDamaged(height);
    return null;
  }
}
