/** Connects a table's page that is a quarter to the page around it (quarter.ts). */

import { newestRound } from "@/components/four/selectors/newestRound";
import { rowTextsOf } from "@/components/tile/rowTexts";
import { ROW_BLOCKS } from "@/components/tile/selectors/rowPlan";
import { present } from "@/lib/base/assert";
import { edgeObstacle, isEdgeCase, runEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { isEqual } from "@/lib/page/state/display/sharing";
import type { Host, Shown } from "@/lib/page/state/four/quarter";
import { type Halves, type KeptBlock, quarterHost, type Report } from "@/lib/page/state/four/quarter";
import { around } from "@/lib/page/state/four/useQuarter";
import { paymentReader } from "@/lib/page/state/history/paymentReader";
import { identityOf } from "@/lib/page/state/joining/invite";
import { keyStartOf } from "@/lib/page/state/joining/seatAddress";
import { returnToLive } from "@/lib/page/state/liveActions";
import type { Tab } from "@/lib/page/state/tab";
import { draftRefusal } from "@/lib/page/state/transactions/draft";
import type { Payments } from "@/lib/page/state/transactions/payments";
import { paymentOf } from "@/lib/scenarios/samplePayments";
import type { View } from "@/lib/trace/view";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { inspect } from "@/lib/validator/session/inspection";
import { listenForKeys } from "./keys";

/** Returns the tab with a switch for sample payments that is the host's. */
export function asGuest(page: Window, tab: Tab & { readonly payments: Payments }): Tab {
  const host = present(quarterHost(), "the page around a quarter");
  const { session, lab, payments, submissions } = tab;
  const steps = followHost(host, tab);
  let told: Report | null = null;

  function emit(): void {
    const report = reportOf(tab);
    if (report === null || isEqual(report, told)) return;
    told = report;
    host.emit(report);
  }

  function attach(): void {
    told = null;
    host.attach({
      recording: { history: tab.history, payments: paymentReader(session, submissions) },
      show(shown) {
        const { isEnlarged, isPaying, isSplit, step } = shown;
        around.setState({ isEnlarged, isSplit, isLed: step !== null });
        if (isPaying !== payments.isOn()) payments.set(isPaying);
        steps.show(shown);
      },
      newestRound: (isJustCut) => newestRound(session.store.getState().view, isJustCut),
      split: (halves, isOwnOnly = false) => split(tab, halves, isOwnOnly),
      isCutOff: (halves) => isCutOff(session.store.getState().view, halves),
      pay: (count) => void pay(tab, count).catch(() => undefined),
      row: () => rowOf(tab),
      play(id, keepsPauses) {
        if (id !== null) return runEdgeCase(tab, id, keepsPauses);
        lab.clear();
        return null;
      },
    });
  }

  const detach = (): void => host.attach(null);
  // A page that returns from the back-forward cache leaves and rejoins in one task, which must not close its quarter.
  const reportSoon = (): void => queueMicrotask(emit);
  const stops = [
    steps.stop,
    listenForKeys(page, host.pressKey),
    session.store.subscribe(reportSoon),
    lab.store.subscribe(reportSoon),
    tab.displayed.store.subscribe(reportSoon),
    submissions.store.subscribe((all) => all.some(({ text }) => text !== null) && noteOnce()),
  ];
  let hasSubmitted = false;
  function noteOnce(): void {
    if (!hasSubmitted) host.noteSubmission();
    hasSubmitted = true;
  }
  if (page.roundtable !== undefined) page.roundtable = noting(page.roundtable, noteOnce);
  page.addEventListener("pageshow", attach);
  page.addEventListener("pagehide", detach);
  attach();
  return {
    ...tab,
    payments: { ...payments, set: host.setPaying },
    close() {
      page.removeEventListener("pageshow", attach);
      page.removeEventListener("pagehide", detach);
      for (const stop of stops) stop();
      tab.close();
    },
  };
}

/** Null until the validator has opened its store. */
function reportOf({ session, displayed, lab }: Tab): Report | null {
  const state = session.store.getState();
  const { self, name, left, view } = state;
  if (self === null) return null;
  const identity = identityOf(state);
  const { play } = lab.store.getState();
  const shown = displayed.store.getState().view;
  return {
    signingKey: self.why === null ? self.signingKey : null,
    name: view.table?.validators[view.seat ?? -1]?.name ?? name,
    validators: view.table?.validators.map((it) => ({ keyStart: keyStartOf(it.signingKey), name: it.name })) ?? [],
    hasLeft: left,
    isPaused: view.mode.type === "paused",
    height: view.tip.height,
    shownHeight: shown.tip.height,
    takesTransactions: view.table !== null && draftRefusal(state) === null,
    hasRound: view.decided.length > 0 || newestRound(view) !== null,
    cuts: shown.faults.flatMap(({ seat, fault }) => (fault.type === "cut" ? [{ seat, seats: fault.seats }] : [])),
    table: view.table === null || identity === null ? null : { name: view.table.name, identity },
    obstacle: view.table === null ? "The validators are joining." : edgeObstacle(state),
    playing:
      isEdgeCase(play) && play.state === "running"
        ? { id: play.scenario.id, wait: play.failed === null ? play.wait : null, isPending: play.failed === null }
        : null,
    whyEnded: isEdgeCase(play) && play.failed === null ? play.why : null,
  };
}

/** Observers are cut off too, because they would relay between the halves. */
async function split({ faults, session }: Tab, halves: Halves | null, isOwnOnly: boolean): Promise<void> {
  // P14: in idle mode, the round would take a minute to time out.
  session.exitIdle();
  if (halves === null) return void (await faults.healAll());
  const cuts = halves.flatMap((half, at) => half.map((seat) => ({ seat, seats: halves[1 - at] ?? [] })));
  const reached = isOwnOnly ? [session.store.getState().view.seat] : faults.seats();
  const own = cuts.filter(({ seat }) => reached.includes(seat));
  await Promise.all(own.map(({ seat, seats }) => faults.inject({ type: "cut", seats, observers: true }, seat)));
}

const isCutOff = ({ seat, faults }: View, halves: Halves): boolean =>
  faults.some(
    ({ seat: of, fault }) =>
      of === seat && fault.type === "cut" && halves.some((half) => String(half) === String(fault.seats)),
  );

/** A sample has no salt, by which a reloaded page tells it from a typed transaction. */
async function pay({ session }: Tab, count: number): Promise<void> {
  const payload = new TextEncoder().encode(paymentOf(count));
  await inspect(session).submit({ payload, namespace: 0, salt: new Uint8Array() });
}

function rowOf({ session }: Tab): readonly KeptBlock[] {
  const texts = rowTextsOf(session).store.getState();
  const newest = session.store.getState().view.blocks.slice(-ROW_BLOCKS);
  return newest.map(({ height, id, txCount, proposedRound }) => ({
    height,
    id,
    txCount,
    proposedRound,
    texts: texts.get(id),
  }));
}

/** A script's transaction is the person's own too. */
function noting<Api extends RoundtableApi>(api: Api, note: () => void): Api {
  const noted = <T>(accepted: T): T => {
    note();
    return accepted;
  };
  return {
    ...api,
    submit: (...given) => api.submit(...given).then(noted),
    submitSealed: (...given) => api.submitSealed(...given).then(noted),
  };
}

/** Keeps a quarter at the step of the page around it. If the quarter itself holds a round or goes live, all four do. */
function followHost(host: Host, tab: Pick<Tab, "roundStepper" | "player">) {
  const { roundStepper } = tab;
  let [isAlone, isFollowing, hadStep] = [false, false, false];
  const stop = roundStepper.store.subscribe(({ held }, before) => {
    if (isAlone || isFollowing) return;
    if (held === null && before.held?.isLed) host.live();
    else if (held !== null && !held.isLed && held.of !== before.held?.of) host.hold(held.of, held.at);
  });
  return {
    stop,
    show({ isEnlarged, step }: Shown): void {
      const { held } = roundStepper.store.getState();
      const [wasAlone, isNews] = [isAlone, !(isAlone && hadStep)];
      [isAlone, hadStep] = [isEnlarged, step !== null];
      // An enlarged quarter has its own steps, and takes the others along when it returns.
      if (isEnlarged && step !== null && isNews)
        roundStepper.hold(step.explained.of.height, step.explained.of.round, step.at);
      if (isEnlarged) return;
      if (wasAlone) return held === null ? goLive() : host.hold(held.of, held.at);
      isFollowing = true;
      if (step === null) returnToLive(tab);
      else roundStepper.follow(step.explained, step.at);
      isFollowing = false;
    },
  };

  function goLive(): void {
    returnToLive(tab);
    host.live();
  }
}
