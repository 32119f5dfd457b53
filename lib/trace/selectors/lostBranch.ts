/** P43: what a node says when it has halted because a revival has given up blocks that it has. */
import { eraOf } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import type { View } from "@/lib/trace/view";

/** True if the two blocks of a halt are of different eras. Only the node with the earlier block halts at such a pair. */
export function isOnLostBranch(halt: Pick<NonNullable<View["halt"]>, "certificates"> | null): boolean {
  const [own, theirs] = halt?.certificates ?? [];
  return own !== undefined && theirs !== undefined && eraOf(own.round) !== eraOf(theirs.round);
}

/** The start of every text about a lost branch. A gateway recognizes its stored reason by it. */
export const LOST_BRANCH = "the table was revived from an older block";

export const lostBranchText = (height: Height): string =>
  `${LOST_BRANCH}, so this node's block ${height} and possibly earlier ones are no longer final`;
