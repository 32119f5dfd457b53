"use client";
import { createContext, type ReactNode, useContext, useEffect, useMemo, useState } from "react";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { pageVisibility } from "@/lib/page/state/browser/visibility";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { paymentReader } from "@/lib/page/state/history/paymentReader";
import { createTimeTravel } from "@/lib/page/state/history/timeTravel";
import { holdFailures } from "@/lib/page/state/lab/holdFailures";
import type { PageSession } from "@/lib/page/state/pageSession";
import type { Tab } from "@/lib/page/state/tab";
import { sendText } from "@/lib/page/state/transactions/draft";
import { createSubmissions } from "@/lib/page/state/transactions/submissions";
import { TabProvider } from "@/lib/page/state/useTab";
/** Through which validator of this page its table is seen: the own one, or a practice validator. */
import { inspect } from "@/lib/validator/session/inspection";

export interface Perspective {
  /** The page's own table, whoever is looked through. */
  readonly own: Tab;
  /** The seat that is looked through; null: the own one. */
  readonly seat: number | null;
  /** Null returns to the own one. */
  readonly look: (seat: number | null) => void;
  /** Whether a seat belongs to a practice validator of this page. */
  readonly canLook: (seat: number) => boolean;
}

const Context = createContext<Perspective | null>(null);

/** Null in a sandbox, which has a choice of its own, and in a recording. */
export const usePerspective = (): Perspective | null => useContext(Context);

export interface PerspectivesProps {
  readonly own: Tab;
  readonly children: ReactNode;
}

export function Perspectives({ own, children }: PerspectivesProps) {
  const [seat, look] = useState<number | null>(null);
  const [through, show] = useState<Tab | null>(null);
  useEffect(() => {
    const session = seat === null ? undefined : practiceOn(own, seat);
    if (session === undefined) return;
    const tab = throughSeat(own, session, document);
    show(tab);
    return () => {
      show(null);
      tab.close();
    };
  }, [own, seat]);
  const perspective = useMemo(
    () => ({
      own,
      seat: through === null ? null : seat,
      look,
      canLook: (at: number) => practiceOn(own, at) !== undefined,
    }),
    [own, seat, through],
  );
  return (
    <Context value={perspective}>
      <TabProvider value={through ?? own}>{children}</TabProvider>
    </Context>
  );
}

// Shows the table from the perspective of one of this page's practice validators, as a sandbox can. Only the display
// changes: the page's own validator keeps running.

/** The practice validator of this page on that seat. */
const practiceOn = ({ practice }: Tab, seat: number): PageSession | undefined =>
  practice.sessions().find(({ store }) => store.getState().view.seat === seat);

/** @param own the page's own tab, which must stay open */
function throughSeat(own: Tab, session: PageSession, page: Document): Tab {
  const clock = { dateMs: Date.now, after: pageTimers.after };
  const visibility = pageVisibility(page);
  const displayed = createDisplayedView(session.store, clock, visibility);
  const submissions = createSubmissions();
  const timeTravel = createTimeTravel(session, displayed, clock, null, paymentReader(session, submissions), visibility);
  const stops = [session.onEvents(submissions.take), holdFailures(own.lab, timeTravel.roundStepper)];
  // Practice validators report rarely unless their view is displayed.
  const report = inspect(session).setVisible;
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
