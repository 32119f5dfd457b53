/** What a page says of a validator that catches up, and which blocks it shows meanwhile. lib/trace decides when that is. */
import { BEHIND_MIN, isAtStandstill, presentUnknown } from "@/lib/trace/phase";
import type { BlockSummary } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

/** The sentence that takes the place of the round; null if the tab knows the table's present. */
export function describeUnknown(view: View): string | null {
  const { tip, behindBy } = view;
  switch (presentUnknown(view)) {
    case "catching up": {
      // A newer block may be final already, of which no proof has been read yet.
      const goal = behindBy < BEHIND_MIN ? "" : ` of at least ${tip.height + behindBy}`;
      return tip.height === 0 && goal === "" ? "Catching up." : `Catching up: at block ${tip.height}${goal}.`;
    }
    case "connecting":
      return "Connecting to the validators. The table's current height is not known yet.";
    case "behind":
      return `This tab is behind: no peer is sending the blocks after #${tip.height}.`;
    case null:
      return null;
  }
}

const SHOWN_MS = 6_000;

/** The result of the whitepaper's synchronization loop, for a few seconds. */
export function describeCaughtUp(view: View): string | null {
  const { caughtUp, at } = view;
  if (caughtUp === undefined || Math.abs(at - caughtUp.at) > SHOWN_MS) return null;
  if (presentUnknown(view) !== null || isAtStandstill(view)) return null;
  const { from, to } = caughtUp;
  return `Caught up: fetched and verified ${from === to ? `block ${to}` : `blocks ${from} to ${to}`}.`;
}

/** The newest blocks of the chain: the last ones in the store, and those that were fetched ahead of them. */
export const newestBlocks = ({ newest, blocks, tip }: View): readonly BlockSummary[] =>
  newest.length === 0 ? blocks : [...blocks, ...newest.filter(({ height }) => height > tip.height)];

/** True if the block is final at the table, and the blocks before it are not all here yet. */
export const isOnItsWay = ({ tip, behindBy }: Pick<View, "tip" | "behindBy">, height: number): boolean =>
  height > tip.height && height <= tip.height + behindBy;

/** Why this tab has no block at a height above its tip. */
export function describeAbsentBlock(view: View, height: number): string {
  const own = `This tab has the blocks up to ${view.tip.height}`;
  if (isOnItsWay(view, height)) return `Block ${height} is final but not downloaded yet. ${own}.`;
  if (mayLackBlocks(view)) return `${own}, and cannot tell whether block ${height} is final.`;
  return `Block ${height} is not final here yet. ${own}.`;
}

/** What a search has covered, to follow "no match in". */
export const describeSearched = (view: View): string =>
  mayLackBlocks(view) ? `the blocks up to ${view.tip.height}, and this tab cannot tell about later ones` : "the chain";

const mayLackBlocks = (view: View): boolean => isAtStandstill(view) || presentUnknown(view) !== null;
