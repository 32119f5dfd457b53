/**
 * B4: tells a chain that has lost blocks from one that is only behind. Both lack the portal's newest output, and the seat signs
 * nothing in either case. A node that has been paused or cut off can read the Layer 1 before any peer says that it is behind.
 */
import { type BridgeView, type NewestOutput, portalConflict } from "@/extras/bridge/format/view";
import type { View } from "@/lib/trace/view";
import type { Execution } from "./execution";

/**
 * The returned function says whether catching up cannot give the chain the portal's output. Call it regularly.
 * Its `nowMs` is the wall clock, and `isAtEnd` says that the table has no further block, because it is stuck.
 */
export function createLossWatch() {
  /** The oldest output that the chain has not reached, when it was first seen, and the first block that is certainly younger. */
  let awaited: { readonly number: number; readonly seenMs: number; laterHeight?: number } | null = null;
  return (view: View, execution: Execution | null, nowMs: number, isAtEnd: boolean): boolean => {
    const [bridge, newest] = [execution?.status?.bridge, execution?.newestOutput];
    if (!bridge || !newest || view.table === null) return false;
    const reached = lastOf(bridge)?.number ?? 0;
    if (awaited !== null && awaited.number <= reached) awaited = null;
    if (newest.number <= reached) return isContradicted(bridge, newest);
    awaited ??= { number: newest.number, seenMs: nowMs };
    // P15: the block that made the output was final by `seenMs`, so its timestamp is at most the drift later.
    const block = view.blocks.at(-1);
    if (block && block.timestampMs > awaited.seenMs + view.table.params.maxDriftMs)
      awaited.laterHeight ??= block.height;
    const enough = isAtEnd && view.behindBy === 0 ? view.tip.height : awaited.laterHeight;
    return enough !== undefined && bridge.tableHeight >= enough;
  };
}

const lastOf = ({ open, certified }: BridgeView) => (open ?? certified.at(-1))?.output;

/** For a chain that has reached the output's number. A reading from before the chain reached the output's block proves nothing. */
function isContradicted(bridge: BridgeView, newest: NewestOutput): boolean {
  const isOutdated = newest.wasAhead && newest.l2BlockNumber <= (lastOf(bridge)?.l2BlockNumber ?? 0);
  return portalConflict(bridge, isOutdated ? { ...newest, hasBlock: null } : newest) !== null;
}
