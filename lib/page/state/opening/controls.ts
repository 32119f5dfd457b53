import { toHex } from "@/lib/base/bytes";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { OpenExtension } from "@/lib/page/state/extension";
import type { Stage } from "@/lib/page/state/lab/lab";
import { createLab, type Lab } from "@/lib/page/state/lab/lab";
import { type PauseRequests, receivePauseRequests, sendPauseRequests } from "@/lib/page/state/lab/pauseRequests";
import type { Practice } from "@/lib/page/state/lab/practice";
import { channelName } from "@/lib/page/state/neighbours/messages";
import { type BrowserSeats, openBrowserSeats } from "@/lib/page/state/neighbours/neighbours";
import type { PageSession } from "@/lib/page/state/pageSession";
import type { Act, Sent } from "@/lib/scenarios/scenario";
import type { View } from "@/lib/trace/view";
import type { Faults } from "@/lib/validator/session/faults";
import { controlsOf, inspect } from "@/lib/validator/session/inspection";
import type { Controlled, OwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";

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
  session: PageSession,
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
    extensions.reduce((own, it) => it.faults?.(own) ?? own, controlsOf(session).faults(seats));
  const faults = faultsOf(browser);
  const pageFaults = {
    ...faultsOf(controlsOf(session).seats(practice.sessions)),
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

/**
 * The live table as a stage for the lab. Scenarios act on this browser's validators, and observe the table through this
 * page's view.
 */
export function createLiveStage(
  host: Session,
  own: OwnSeats,
  faults: Pick<Faults, "inject" | "healAll">,
  dateMs: () => number,
): Stage {
  async function submit(seat: number, text: string): Promise<Sent> {
    const { txId, duplicate } = await inspect(own.sessionOf(seat)).submit({
      payload: new TextEncoder().encode(text),
      namespace: 0,
      salt: new Uint8Array(0),
    });
    return { seat, id: txId, duplicate };
  }

  return {
    hasTabs: true,
    exitIdle: host.exitIdle,
    sight() {
      const { view, left } = host.store.getState();
      // A tab that has left still displays its last view, but receives nothing.
      if (view.table === null || left) return null;
      const seated = own.seated().filter(({ session }) => !isSetAside(session.store.getState().view));
      const practice = own.practice().filter((seat) => seated.some((it) => it.seat === seat));
      const people = seated.map(({ seat }) => seat).filter((seat) => !practice.includes(seat));
      const views = seated.map(({ seat, session }) => [seat, session.store.getState().view] as const);
      return {
        nowMs: dateMs(),
        view,
        // The user's own validator is used last, because faults in it would stop the displayed view.
        cast: [...practice, ...people.toSorted((a, b) => Number(a === view.seat) - Number(b === view.seat))],
        liars: practice,
        // Another tab sends its whole view only during a scenario.
        views: new Map(views.filter(([, { table, seq }]) => table !== null && seq > 0)),
      };
    },
    async perform(act: Act) {
      switch (act.type) {
        case "inject":
          await faults.inject(act.fault, act.seat);
          return null;
        case "heal":
          await faults.healAll();
          return null;
        case "restart":
          inspect(own.sessionOf(act.seat)).restart();
          return null;
        case "vouch": {
          const { store, seats } = own.sessionOf(act.seat);
          const [newcomer] = store.getState().view.standIns;
          if (newcomer !== undefined) await seats.vouch(newcomer.signingKey, act.given ?? "handover");
          return null;
        }
        case "handOver": {
          const { store, seats } = own.sessionOf(act.seat);
          const [newcomer] = store.getState().view.standIns;
          if (newcomer !== undefined) await seats.handOver(newcomer.signingKey);
          return null;
        }
        case "submit":
          return submit(act.seat, act.text);
        case "extra":
          throw new Error("no extension of this page takes the order");
        case "buy":
        case "split":
        case "doubleSpend":
          throw new Error(`only a sandbox can ${act.type}`);
        case "swap":
        case "readSwaps": {
          const session = own.sessionOf(act.seat);
          return (await import("@/lib/page/state/lab/marketActs")).performOnMarket(
            isOfPage(session) ? session : host,
            act,
          );
        }
      }
    },
  };
}

/** A validator that the user has paused takes no part in a scenario. A scenario's own pause is an injected fault. */
const isSetAside = ({ seat, mode, faults }: View): boolean =>
  mode.type === "paused" && !faults.some((it) => it.seat === seat && it.fault.type === "pause");

/** Sealing and opening need a whole session, which another tab cannot lend. */
const isOfPage = (session: Controlled): session is Session => "onEvent" in session;
