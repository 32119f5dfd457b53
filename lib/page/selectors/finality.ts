/** How a block became final. */
import { countOf, ordinal } from "@/lib/base/format";
import type { BlockSummary } from "@/lib/trace/trace";

/**
 * Names the try that made a block; null for the first. Only the header's round is the same at all validators: their
 * certificates may be of different rounds, and one that was away cannot tell a skipped round (P44) from a failed one.
 */
export const describeTry = (proposedRound: number): string | null =>
  proposedRound === 0 ? null : `${ordinal(proposedRound + 1)} try`;

/** The description of a final block for screen readers. */
export function describeBlock(block: BlockSummary, proposer: string): string {
  const { height, txCount, signers } = block;
  const grounds =
    signers === null
      ? "final with a later block, signatures not checked here"
      : `final with ${countOf(signers.length, "signature")}`;
  const tries = describeTry(block.proposedRound);
  const rounds = tries === null ? "" : `, ${tries}`;
  return `Block ${height}, ${countOf(txCount, "transaction")}, proposed by ${proposer}, ${grounds}${rounds}`;
}
