/** The title of the selected object. */

import type { Selection } from "@/lib/page/state/display/selection";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export function titleOf(selection: Selection, view: View): string {
  switch (selection.type) {
    case "validator":
      return `Seat ${selection.seat}, ${seatName(view, selection.seat)}`;
    case "message":
      return `Event ${selection.seq}`;
    case "block":
      return `Block #${selection.height}`;
    case "round":
      return `#${selection.height}, round ${selection.round}`;
    case "transaction":
      return `Transaction ${shortHash(selection.id)}`;
  }
}
