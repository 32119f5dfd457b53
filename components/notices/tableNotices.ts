/** Notices for a tab that the table's readers do not include (P42), and for a table that is stuck (P43). */

import type { Notice } from "@/lib/page/state/notices/notice";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import { isLinking } from "@/lib/trace/selectors/seatSummary";
import type { StuckView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { describeStuck, describeWithout, revivalOutlook } from "@/lib/validator/session/requestText";
import type { TabState } from "@/lib/validator/session/state";

export function unlistedNotice({ unlisted, left, view }: TabState): Notice | null {
  if (unlisted === null || left) return null;
  const about = { kind: "unlisted", tone: "warn", title: "Only listed readers can follow this table" } as const;
  // P32: the key of a former validator is erased, so listing it would not last.
  if (unlisted.key === null || (view.mode.type === "observing" && view.mode.why === "replaced"))
    return {
      ...about,
      text: "This tab has no seat, and gets no new blocks. Ask for access to use a key that the validators can list or vouch for.",
      action: "askAccess",
    };
  const text = `This tab connects by itself when a validator vouches for its key, or a quorum lists it: ${unlisted.key}`;
  return { ...about, text, action: "copyKey" };
}

/** How long a round must have been overdue before the page doubts the validators that claim to be a quorum. */
const DOUBT_MS = 5_000;

/** P43: a faulty validator can hide that the table is stuck. The peers' messages serve as the clock. */
function hiddenStuck({ agenda, rounds, peers }: View): StuckView | undefined {
  const round = rounds.at(-1);
  const isOverdue = round && peers.some(({ heardAt }) => heardAt > round.enteredAt + round.deadlineMs + DOUBT_MS);
  return isOverdue || agenda.revivers.length > 0 ? agenda.weakened : undefined;
}

export function stuckNotice({ view, left }: TabState): Notice | null {
  const { table, agenda, tip } = view;
  const stuck = agenda.stuck ?? hiddenStuck(view);
  // Absent validators may only lack their links so far, and an observer links with few of them.
  const isKnown = agenda.stuck?.isCertain || (agenda.seat !== null && !isLinking(view));
  if (table === null || stuck === undefined || left || !isKnown) return null;
  const names = { validators: table.validators.map((it, seat) => ({ ...it, name: seatName(view, seat) })) };
  const doubt = agenda.stuck === null ? " If no block follows, another validator withholds its votes." : "";
  const cause = `${describeStuck(names, stuck)}.${doubt}`;
  const title = `The table ${agenda.stuck === null ? "may be" : "is"} stuck after block ${tip.height}`;
  const about = { kind: "stuck", tone: "fail", title } as const;
  const own = agenda.revivers.find(({ seat }) => seat === agenda.seat);
  if (own === undefined) {
    const [first] = agenda.revivers;
    const asked =
      first && ` ${seatName(view, first.seat)} has asked to revive it${describeWithout(table, first.without)}.`;
    const text = `${cause}${asked ?? " Its operators can revive it."}`;
    return agenda.seat === null
      ? { ...about, text, action: "none" }
      : { ...about, text, action: "revive", also: "startOver" };
  }
  const waitingFor = revivalOutlook(table, view, own.without).waitingFor.map((seat) => seatName(view, seat));
  const progress = waitingFor.length === 0 ? "All operators have." : `Waiting for ${formatList(waitingFor)}.`;
  const text = `You have asked to revive it${describeWithout(table, own.without)}. ${progress}`;
  return { ...about, tone: "warn", text, action: "requests" };
}
