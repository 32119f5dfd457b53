/** How far a validator is behind, since when, and the newest blocks, which it has before those in between (P22). */
import type { BlockSummary, TraceEvent } from "./trace";
import { NEWEST_SHOWN_MAX, type View } from "./view";

type Behind = Pick<View, "behindBy" | "behindSince" | "newest" | "unserved">;

/** One array, so that a view without any does not differ from the one before. */
export const NO_BLOCKS: readonly BlockSummary[] = [];

export function reduceBehind(
  view: View,
  event: Extract<TraceEvent, { type: "behind" | "newest" | "unserved" | "pruned" | "missing" }>,
): Partial<View> {
  switch (event.type) {
    case "behind": {
      const isSince = view.behindBy > 0 && view.behindSince !== null;
      const behindSince = isSince ? view.behindSince : { height: view.tip.height, at: event.at };
      return { behindBy: event.by, behindSince };
    }
    case "newest":
      return { newest: followedBy(view.newest, event.blocks) };
    case "unserved":
    case "pruned":
      return { behindBy: event.by, unserved: true };
    case "missing":
      return { missing: event.blocks, missingPruned: event.pruned === true };
  }
}

/** Each block once, also if some were asked for again. */
function followedBy(blocks: readonly BlockSummary[], later: readonly BlockSummary[]): readonly BlockSummary[] {
  const from = later[0]?.height ?? Number.POSITIVE_INFINITY;
  return [...blocks.filter(({ height }) => height < from), ...later].slice(-NEWEST_SHOWN_MAX);
}

/** After one more final block, and those before it that were left for later. */
export function closerBy(view: Behind & Pick<View, "tip">, { height }: BlockSummary): Behind {
  const behindBy = Math.max(0, view.behindBy - Math.max(0, height - view.tip.height));
  return {
    behindBy,
    behindSince: behindBy === 0 ? null : view.behindSince,
    newest: height < (view.newest.at(-1)?.height ?? 0) ? view.newest : NO_BLOCKS,
    unserved: false,
  };
}
