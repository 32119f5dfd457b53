/** Names the proposers that are consistently late. The notice bar and the Validators view show the same words. */

import type { Notice } from "@/lib/page/state/notices/notice";
import { seatDelays } from "@/lib/trace/lateness";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export function lateNotice(view: View): Notice | null {
  const late = seatDelays(view).filter(({ isLate }) => isLate);
  if (late.length === 0) return null;
  const names = formatList(late.map(({ seat }) => seatName(view, seat)));
  return {
    kind: "late-proposer",
    tone: "plain",
    title: `${names} ${late.length === 1 ? "proposes" : "propose"} consistently late`,
    text: "A validator that front-runs can propose late to collect more transactions. A slow link or a hidden tab also delays proposals, so lateness does not prove dishonesty.",
    action: "dismiss",
  };
}
