/** What the Mempool view says of the block after the last one in the store. */
import { isCatchingUp, presentRound } from "@/lib/trace/phase";
import { tallyOf } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export function describePending(view: View): string {
  // The newest blocks stand beside it: the table has decided it long ago.
  if (view.newest.length > 0) return "being fetched";
  const round = presentRound(view);
  if (round === undefined) return isCatchingUp(view) ? "catching up" : "not known";
  const attested = tallyOf(view, round.attested);
  if (!attested.isReached) return `attested ${attested.count}/${attested.of}`;
  const finality = tallyOf(view, round.finality);
  return `final votes ${finality.count}/${finality.of}`;
}
