/**
 * Own transactions at the displayed moment. Their status comes from the view; the time of each step, and where they
 * were sent, from what this page observed.
 */

import type { DisplayedState } from "@/lib/page/state/display/displayedView";
import type { TxStatus } from "@/lib/trace/trace";
import { knownAt, type Submission } from "./submissions";

type Moment = Pick<DisplayedState, "view" | "held">;

/** Newest first. */
export function ownTransactions({ view, held }: Moment, noticed: readonly Submission[]): readonly Submission[] {
  const byId = new Map(noticed.map((it) => [it.id, it]));
  // A live view is not drawn for every message, so its time may be older than what was observed.
  const untilMs = held ? view.at : Number.POSITIVE_INFINITY;
  return view.transactions.toReversed().map(({ id, status, at }): Submission => {
    const known = byId.get(id);
    return known === undefined
      ? { id, text: null, submittedAt: at, status, doneAt: {}, sentTo: [] }
      : { ...knownAt(known, untilMs), status };
  });
}

/**
 * Whether the validator's current response was already true at the displayed moment. For a held view, that is known
 * only if the transaction's block was final by then.
 */
export const wasTrueAt = (responded: TxStatus, { view, held }: Moment): boolean =>
  !held || (responded.type === "final" && responded.height <= view.tip.height);
