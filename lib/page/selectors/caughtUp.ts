/**
 * The result of the whitepaper's synchronization loop: the blocks that a validator fetched after a pause or a start. It follows
 * views, because a hidden page receives no events.
 */
import type { View } from "@/lib/trace/view";

export interface Return {
  /** The view's counts of fetched and of decided blocks when the validator returned. */
  readonly before: Pick<View["checked"], "synced" | "blocks">;
  /** The time of the first block after the return, or of the last view that lacked blocks. */
  readonly sinceMs: number | null;
  readonly fetched: { readonly from: number; readonly to: number; readonly at: number } | null;
}

/** The state at a page's first look. A validator that has decided blocks by then has been running since its start. */
export const firstReturn = (view: View): Return =>
  followReturn({ before: { synced: 0, blocks: 0 }, sinceMs: view.checked.blocks > 0 ? view.beganAt : null, fetched: null }, view);

/** The result stays for this long, and then the return is over. A slow validator also fetches blocks later, which is no news. */
const SHOWN_MS = 6_000;

export function followReturn(state: Return, { mode, checked, tip, behindBy, at }: View): Return {
  if (mode.type === "paused") return { before: checked, sinceMs: null, fetched: null };
  const [count, decided] = [checked.synced - state.before.synced, checked.blocks - state.before.blocks];
  const isOver = decided > 0 && at - (state.sinceMs ?? at) > SHOWN_MS;
  if (count + decided <= 0 || isOver || (state.fetched !== null && decided > 0)) return state;
  if (behindBy > 0) return { ...state, sinceMs: at, fetched: null };
  // The range is counted back from the tip, because a validator that is far behind skips the oldest blocks.
  const to = tip.height - decided;
  const fetched = count <= 0 || state.fetched?.to === to ? state.fetched : { from: to - count + 1, to, at };
  return { ...state, sinceMs: state.sinceMs ?? at, fetched };
}

export function caughtUpWords(fetched: Return["fetched"], view: Pick<View, "at" | "tip">): string | null {
  if (fetched === null || view.tip.height < fetched.to || view.at - fetched.at > SHOWN_MS) return null;
  const { from, to } = fetched;
  return `Caught up: fetched and verified ${from === to ? `block ${to}` : `blocks ${from} to ${to}`}.`;
}
