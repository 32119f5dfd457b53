/** What the page says about blocks that this tab has pruned or skipped (P22). */
import type { View } from "@/lib/trace/view";

type Kept = Pick<View, "firstKept">;

/** Null if this tab has not pruned the block. */
export const describePrunedBlock = ({ firstKept = 1 }: Kept, height: number): string | null =>
  firstKept > 1 && height < firstKept
    ? `Block ${height} is pruned. This tab has the blocks from ${firstKept} on. A gateway with a full archive has older blocks.`
    : null;

/** The reason why this tab may not find a final transaction. Null if the tab has every block. */
export const describePrunedHistory = ({ firstKept = 1 }: Kept): string | null =>
  firstKept > 1
    ? `The blocks before #${firstKept} are pruned in this tab. A gateway with a full archive has their transactions.`
    : null;
