/** Tells a user that the browser lacks the seat which the address names. An eviction leaves no trace, so the cause is unknown. */
import { storeNameOf } from "@/lib/base/storeNames";
import { quorumOf } from "@/lib/page/selectors/quorum";
import type { PageState, PageStore } from "@/lib/page/state/pageSession";
import { seatName } from "@/lib/trace/selectors/rounds";
import { connectionOf } from "@/lib/trace/selectors/seatSummary";
import type { Notice } from "./notice";

/** Null while that validator is online, because the address is then one that its user has shared. */
export function missingSeatNotice(state: PageState): Notice | null {
  const { view, missingKeyStart, left } = state;
  if (missingKeyStart === undefined || left || view.table === null || view.seat !== null) return null;
  const seat = view.table.validators.findIndex(({ signingKey }) => signingKey.startsWith(missingKeyStart));
  const { mode, table } = view;
  if (seat < 0 || connectionOf(view, seat, state) !== "away") return null;
  if (mode.type === "observing" && mode.why === "standing-in") return null;
  const canStandIn = mode.type === "observing" && table.params.awayMs !== undefined && quorumOf(state) !== "missing";
  const remedy = canStandIn
    ? "Stand in, and a quorum can give you the seat at once."
    : "Only a quorum can give the seat to a new validator.";
  return {
    kind: "seat-missing",
    tone: "warn",
    title: `This browser does not have the keys of ${seatName(view, seat)}`,
    text: `The address names that seat. If the seat was in this browser, its data has been deleted, and no link restores it. ${remedy}`,
    ...(canStandIn ? { action: "standIn", also: "chooseName", canDismiss: true } : { action: "dismiss", also: "home" }),
  };
}

export async function noteMissingSeat(page: Window, store: PageStore, keyStart: string): Promise<void> {
  try {
    const start = storeNameOf(store.getState().roomCode, keyStart);
    const stored = await page.indexedDB.databases();
    if (!stored.some(({ name }) => name?.startsWith(start))) store.setState({ missingKeyStart: keyStart });
  } catch {
    // A browser that cannot list its databases may still have the seat.
  }
}
