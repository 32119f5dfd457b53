import { toHex } from "@/lib/base/bytes";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { OpenExtension } from "@/lib/page/state/extension";
import { createLab, type Lab } from "@/lib/page/state/lab/lab";
import { type PauseRequests, receivePauseRequests, sendPauseRequests } from "@/lib/page/state/lab/pauseRequests";
import type { Practice } from "@/lib/page/state/lab/practice";
import { channelName } from "@/lib/page/state/neighbours/messages";
import { type BrowserSeats, openBrowserSeats } from "@/lib/page/state/neighbours/neighbours";
import { createFaults, type Faults } from "@/lib/validator/session/faults";
import { createOwnSeats, type OwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import { createLiveStage } from "./liveStage";

export interface Controls {
  readonly browser: BrowserSeats;
  readonly faults: Faults;
  /** For `window.roundtable`, whose scripts address each tab by itself. */
  readonly pageFaults: Faults;
  readonly lab: Lab;
  readonly pauseRequests: PauseRequests;
  close(): void;
}

export function openControls(
  page: EventTarget,
  session: Session,
  practice: Practice,
  extensions: readonly OpenExtension[],
): Controls {
  const { after } = pageTimers;
  const browser = openBrowserSeats(session, practice.sessions, {
    channel: new BroadcastChannel(channelName(session.store.getState().roomCode)),
    pageId: toHex(crypto.getRandomValues(new Uint8Array(8))),
    dateMs: Date.now,
    after,
  });
  const faultsOf = (seats: OwnSeats): Faults =>
    extensions.reduce((own, it) => it.faults?.(own) ?? own, createFaults(session, seats));
  const faults = faultsOf(browser);
  const pageFaults = {
    ...faultsOf(createOwnSeats(session, practice.sessions)),
    list: () => faults.list().filter(({ seat }) => !browser.isNeighbour(seat)),
  };
  const ownStage = createLiveStage(session, browser, faults, Date.now);
  const stage = extensions.reduce((own, it) => it.stage?.(own) ?? own, ownStage);
  const lab = createLab(stage, after);
  lab.store.subscribe(({ play }) => browser.survey(play?.state === "running"));
  // The other tabs outlive this page. They would keep a scenario's faults for minutes, and send their whole views for good.
  page.addEventListener("pagehide", lab.clear);
  const stopAsking = sendPauseRequests(session, lab, after);
  const pauseRequests = receivePauseRequests(session, after);
  function close(): void {
    stopAsking();
    pauseRequests.close();
    page.removeEventListener("pagehide", lab.clear);
    browser.close();
  }
  return { browser, faults, pageFaults, lab, pauseRequests, close };
}
