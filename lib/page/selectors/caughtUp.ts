/**
 * The result of the whitepaper's synchronization loop: the blocks that a validator fetched after a pause or a start. It follows
 * views, because a hidden page receives no events.
 */
import type { View } from "@/lib/trace/view";

export interface Return {
  /** The view's counts of fetched and of decided blocks when the validator returned. */
  readonly before: Pick<View["checked"], "synced" | "blocks">;
  /** "next view" while the validator is paused, and null if it has not been paused. */
  readonly resumedAt: number | "next view" | null;
  /** The time of the first block after the return, or of the last view that lacked blocks. */
  readonly sinceMs: number | null;
  readonly fetched: { readonly from: number; readonly to: number; readonly at: number } | null;
}

/** The state at a page's first look. A validator that has blocks by then may have been running since its start. */
export function firstReturn(view: View): Return {
  const sinceMs = view.checked.blocks > 0 ? view.beganAt : null;
  return followReturn({ before: { synced: 0, blocks: 0 }, resumedAt: null, sinceMs, fetched: null }, view);
}

/** The result stays for this long, and then the return is over. A slow validator also fetches blocks later, which is no news. */
const SHOWN_MS = 6_000;

export function followReturn(state: Return, view: View): Return {
  const { mode, checked, tip, blocks, behindBy, at } = view;
  if (mode.type === "paused") return { before: checked, resumedAt: "next view", sinceMs: null, fetched: null };
  const { before, resumedAt, sinceMs } = state;
  if (resumedAt === "next view") return followReturn({ ...state, resumedAt: at }, view);
  const [synced, decided] = [checked.synced - before.synced, checked.blocks - before.blocks];
  const isOver = (decided > 0 || state.fetched !== null) && at - (sinceMs ?? at) > SHOWN_MS;
  if (synced + decided <= 0 || isOver) return state;
  if (behindBy > 0) return state.fetched === null ? { ...state, sinceMs: at } : state;
  // The range is counted back from the tip, because a validator that is far behind skips the oldest blocks.
  const from = tip.height - synced - decided + 1;
  // Some missed blocks are not requested: their messages have waited during the pause.
  const missed = blocks.findLast(({ timestampMs }) => timestampMs < (resumedAt ?? view.beganAt ?? 0));
  const to = resumedAt === null && synced === 0 ? 0 : Math.max(from + synced - 1, missed?.height ?? 0);
  const fetched = to < from || to <= (state.fetched?.to ?? 0) ? state.fetched : { from, to, at };
  return { ...state, sinceMs: sinceMs ?? at, fetched };
}

export function caughtUpWords(fetched: Return["fetched"], view: Pick<View, "at" | "tip" | "behindBy">): string | null {
  if (fetched === null || view.behindBy > 0 || view.tip.height < fetched.to || view.at - fetched.at > SHOWN_MS)
    return null;
  const { from, to } = fetched;
  return `Caught up: fetched and verified ${from === to ? `block ${to}` : `blocks ${from} to ${to}`}.`;
}
