/** Determines which certificates can prove a final block to a client or a peer (P22, P30). */
import { validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";

/**
 * The maximum number of headers in a proof. The headers lead from the proven block to a block that has a certificate.
 */
export const PROOF_BLOCKS_MAX = 16;

/** The part of the validator's state that says which validator set decided each height. */
export type Sets = Pick<NodeState, "table" | "sets">;

/**
 * Finds the validator set that decided `height`, and returns the last height that this set decided. Returns infinity if
 * the set is still in effect. Callers end a range of blocks there, because one certificate cannot prove the blocks of
 * two sets (P30).
 */
export function lastBefore({ sets }: Sets, height: Height): Height {
  const next = sets.find(({ from }) => from > height);
  return next === undefined ? Number.POSITIVE_INFINITY : next.from - 1;
}

/**
 * The heights whose certificates can prove that the block at `from` is final, through the chain of header hashes. The
 * range stops at the next validator set change (P30).
 */
export const proofSpan = (sets: Sets, from: Height): Span => ({
  from,
  until: Math.min(from + PROOF_BLOCKS_MAX - 1, lastBefore(sets, from)) + 1,
});

/**
 * Returns the signature checks needed to verify the block's certificate. Returns null if the certificate is missing, is
 * malformed, or belongs to another block.
 */
export function certificateChecks(
  { blockId, header, certificate }: FinalBlock,
  sets: Sets,
): readonly SignatureCheck[] | null {
  if (certificate === null || certificate.blockId !== blockId || certificate.height !== header.height) return null;
  const table = finalTableAt(sets, header.height);
  return validateCertificate(certificate, table) === undefined ? signatureChecks(votesIn(certificate), table) : null;
}
