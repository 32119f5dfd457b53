/** How a block became final. */
import { countOf } from "@/lib/base/words";
import type { BlockSummary } from "@/lib/trace/trace";

/** The number of rounds that failed at a block's height. Skipped rounds do not count (P44). */
export const failuresBefore = ({ finalRound }: BlockSummary, skipped: number): number =>
  Math.max(0, (finalRound ?? 0) - skipped);

/** The description of a final block for screen readers. */
export function blockWords(block: BlockSummary, proposer: string, skipped = 0): string {
  const { height, txCount, signers } = block;
  const grounds =
    signers === null
      ? "final with a later block, signatures not checked here"
      : `final with ${countOf(signers.length, "signature")}`;
  const failed = failuresBefore(block, skipped);
  const rounds = failed === 0 ? "" : `, after ${countOf(failed, "failed round")}`;
  return `Block ${height}, ${countOf(txCount, "transaction")}, proposed by ${proposer}, ${grounds}${rounds}`;
}
