/**
 * Shows the table from the perspective of one of this page's practice validators, as a sandbox can. Only the display
 * changes: the page's own validator keeps running.
 */

import { pageTimers } from "@/lib/page/state/browser/timers";
import { pageVisibility } from "@/lib/page/state/browser/visibility";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { paymentReader } from "@/lib/page/state/history/paymentReader";
import { createTimeTravel } from "@/lib/page/state/history/timeTravel";
import { holdFailures } from "@/lib/page/state/lab/holdFailures";
import type { Tab } from "@/lib/page/state/tab";
import { sendText } from "@/lib/page/state/transactions/draft";
import { createSubmissions } from "@/lib/page/state/transactions/submissions";
import type { Session } from "@/lib/validator/session/session";

/** The practice validator of this page on that seat. */
export const practiceOn = ({ practice }: Tab, seat: number): Session | undefined =>
  practice.sessions().find(({ store }) => store.getState().view.seat === seat);

/** @param own the page's own tab, which must stay open */
export function throughSeat(own: Tab, session: Session, page: Document): Tab {
  const clock = { dateMs: Date.now, after: pageTimers.after };
  const visibility = pageVisibility(page);
  const displayed = createDisplayedView(session.store, clock, visibility);
  const submissions = createSubmissions();
  const timeTravel = createTimeTravel(session, displayed, clock, null, paymentReader(session, submissions), visibility);
  const stops = [session.onEvents(submissions.take), holdFailures(own.lab, timeTravel.roundStepper)];
  // Practice validators report rarely unless their view is displayed.
  const report = (visible: boolean) => session.node().post({ type: "visible", visible });
  report(true);
  return {
    ...own,
    session,
    displayed,
    submissions,
    log: timeTravel.log,
    history: timeTravel.history,
    roundStepper: timeTravel.roundStepper,
    player: timeTravel.player,
    meter: timeTravel.meter,
    submit: (text) => sendText({ session, submissions }, text),
    close() {
      for (const stop of stops) stop();
      timeTravel.close();
      displayed.close();
      if (!session.store.getState().left) report(false);
    },
  };
}
