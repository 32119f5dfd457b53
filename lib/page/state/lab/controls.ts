/** Assembles the fault controls and the lab, which act on this browser's validators and on those of a devnet. */
import type { StoreApi } from "zustand/vanilla";
import { faultsWithDevnet, stageWithDevnet } from "@/extras/devnet/page/controls";
import type { Devnet } from "@/extras/devnet/page/devnet";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { toHex } from "@/lib/base/bytes";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { channelName } from "@/lib/page/state/neighbours/messages";
import { type BrowserSeats, openBrowserSeats } from "@/lib/page/state/neighbours/neighbours";
import { createFaults, type Faults } from "@/lib/validator/session/faults";
import { createOwnSeats, type OwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import { createLab, type Lab } from "./lab";
import { createLiveStage } from "./liveStage";
import { type PauseRequests, receivePauseRequests, sendPauseRequests } from "./pauseRequests";
import type { Practice } from "./practice";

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
  devnet: Devnet | null,
  ethereum: StoreApi<EthereumNode | null>,
): Controls {
  const { after } = pageTimers;
  const browser = openBrowserSeats(session, practice.sessions, {
    channel: new BroadcastChannel(channelName(session.store.getState().roomCode)),
    pageId: toHex(crypto.getRandomValues(new Uint8Array(8))),
    dateMs: Date.now,
    after,
  });
  function faultsOf(seats: OwnSeats): Faults {
    const faults = createFaults(session, seats);
    return devnet === null ? faults : faultsWithDevnet(faults, devnet);
  }
  const faults = faultsOf(browser);
  const pageFaults = {
    ...faultsOf(createOwnSeats(session, practice.sessions)),
    list: () => faults.list().filter(({ seat }) => !browser.isNeighbour(seat)),
  };
  const stage = createLiveStage(session, browser, faults, Date.now, () => ethereum.getState()?.bridge);
  const lab = createLab(devnet === null ? stage : stageWithDevnet(stage, devnet), after);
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
