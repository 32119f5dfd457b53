/** The page's state for a sandbox. It has the interface of a live table, so that every view can display both. */

import { ADDED_SCENARIOS, SANDBOX_SCENARIOS } from "@/extras/sandbox/scenarios";
import { toHex } from "@/lib/base/bytes";
import { lacksGpu } from "@/lib/page/state/browser/gpu";
import { watched } from "@/lib/page/state/browser/outdated";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { measureFrame } from "@/lib/page/state/display/pace";
import { paymentReader } from "@/lib/page/state/history/paymentReader";
import type { Player } from "@/lib/page/state/history/player";
import { traceTextOf } from "@/lib/page/state/history/tabTrace";
import { createTimeTravel } from "@/lib/page/state/history/timeTravel";
import { holdFailures } from "@/lib/page/state/lab/holdFailures";
import { createLab, type Stage } from "@/lib/page/state/lab/lab";
import { performOnMarket } from "@/lib/page/state/lab/marketActs";
import { NO_PRACTICE } from "@/lib/page/state/lab/practice";
import type { Tab } from "@/lib/page/state/tab";
import { freshSalt } from "@/lib/page/state/transactions/draft";
import { createLoad, loadClock } from "@/lib/page/state/transactions/load";
import { createSubmissions, submitted } from "@/lib/page/state/transactions/submissions";
import { isPaying } from "@/lib/validator/port/sandbox";
import type { Opened } from "@/lib/validator/port/sandboxLink";
import { createApi } from "@/lib/validator/session/api";
import type { Faults } from "@/lib/validator/session/faults";
import type { Session } from "@/lib/validator/session/session";
import { createSandboxClient, type Sandbox, type Screen } from "./sandboxClient";
import { createSandboxSession } from "./sandboxSession";

export interface SandboxTab extends Tab {
  readonly sandbox: Sandbox;
}

const ROOM_CODE = "SANDBOX";

/** @param moment as parsed from the URL (sandboxLink.ts) */
export function openSandboxTab(page: Window & typeof globalThis, moment: Opened): SandboxTab {
  const { instant, warnings, heldHeight } = moment;
  const sandbox = createSandboxClient(spawnSandbox(), instant, warnings, createScreen(page), heldHeight);
  const session = createSandboxSession(sandbox);
  const after = (delayMs: number, run: () => void) => {
    const timer = page.setTimeout(run, delayMs);
    return () => page.clearTimeout(timer);
  };
  const displayed = createDisplayedView(session.store, {
    dateMs: () => sandbox.nowMs(),
    pace: () => sandbox.pace(),
    after,
  });
  const submissions = createSubmissions();
  const timeTravel = createTimeTravel(
    session,
    displayed,
    { dateMs: Date.now, after },
    null,
    paymentReader(session, submissions),
  );
  const lab = createLab(createSandboxStage(sandbox, session), after);
  const seat = (): number => sandbox.store.getState().status?.seat ?? 0;
  // Equal texts are the same transaction in a sandbox, and a link may contain load from another page, so texts are made
  // unique.
  const opened = Date.now().toString(36);
  const load = createLoad({
    submit: async (payload) => {
      await sandbox.submit(seat(), `${new TextDecoder().decode(payload)} ${opened}`);
    },
    ...loadClock(page),
  });
  const faults = createSandboxFaults(sandbox);
  const exportTrace = () => traceTextOf({ ...timeTravel, session, roomCode: ROOM_CODE, displayed });
  page.roundtable = { ...createApi(session, faults), exportTrace };
  const stops = [
    session.onEvents(submissions.take),
    sandbox.store.subscribe(({ status: now }, { status: before }) => {
      if (now !== null && before !== null && now.wallMs < before.wallMs) submissions.goBack(now.view);
    }),
    holdFailures(lab, timeTravel.roundStepper),
    lab.store.subscribe(({ play }) => sandbox.survey(play?.state === "running")),
  ];
  return {
    roomCode: ROOM_CODE,
    session,
    displayed,
    log: timeTravel.log,
    history: timeTravel.history,
    roundStepper: timeTravel.roundStepper,
    player: createSandboxPlayer(sandbox, timeTravel.player),
    submissions,
    practice: NO_PRACTICE,
    faults,
    load,
    payments: {
      isOn: () => isPaying(sandbox.store.getState().status?.instant ?? instant),
      set: (isOn) => void sandbox.perform({ type: "payments", isOn }),
      subscribe: sandbox.store.subscribe,
    },
    meter: timeTravel.meter,
    lab,
    isSandbox: true,
    checkSimulated: sandbox.check,
    simulation: {
      isStopped: () => sandbox.store.getState().status?.speed === 0,
      subscribe: sandbox.store.subscribe,
      startOver: sandbox.startOver,
    },
    extensions: [{ scenarios: async () => ADDED_SCENARIOS }],
    sandbox,
    submit: (text) => submitted(submissions, text, sandbox.nowMs, () => submitAnew(sandbox, seat(), text)),
    close() {
      lab.clear();
      load.stop();
      for (const stop of stops) stop();
      timeTravel.close();
      displayed.close();
      sandbox.close();
    },
  };
}

const spawnSandbox = (): Worker =>
  watched(new Worker(new URL("../worker.ts", import.meta.url), { type: "module", name: "sandbox" }));

/** Without a GPU, other threads spend this much on a frame and on the frames of the ring that follow it. */
const COMPOSING_MS = 32;

const createScreen = (page: Window & typeof globalThis): Screen => ({
  nowMs: () => page.performance.now(),
  draw(run, onDrawn) {
    let batches = 0;
    measureFrame(page)((tookMs) => onDrawn(batches, tookMs + (lacksGpu() ? COMPOSING_MS : 0)));
    // This callback runs later in the same frame, so its duration is included in the measurement.
    page.requestAnimationFrame(() => {
      batches = run();
    });
  },
});

/** Faults can be injected into every seat of a sandbox, because its keys are worthless. */
function createSandboxFaults(sandbox: Sandbox): Faults {
  const status = () => sandbox.store.getState().status;
  const all = () => Array.from({ length: status()?.instant.settings.seats ?? 0 }, (_, seat) => seat);
  const list = () => status()?.view.faults ?? [];
  return {
    list,
    seats: all,
    practiceSeats: all,
    async inject(fault, seat = sandbox.store.getState().status?.seat ?? 0) {
      await sandbox.perform({ type: "inject", seat, fault });
      const sinceMs = sandbox.nowMs();
      return list().findLast((it) => it.seat === seat) ?? { id: 0, seat, fault, sinceMs, untilMs: sinceMs };
    },
    async heal({ id, seat }) {
      await sandbox.perform({ type: "heal", seat, fault: id });
    },
    async healAll() {
      const count = list().length;
      await sandbox.perform({ type: "heal", seat: null, fault: null });
      return count;
    },
  };
}

function createSandboxStage(sandbox: Sandbox, session: Session): Stage {
  return {
    scenarios: SANDBOX_SCENARIOS,
    unfit: () => (sandbox.store.getState().status?.view.halt ? "The table has halted. Press Start over." : null),
    exitIdle: () => void sandbox.perform({ type: "rouse" }),
    sight() {
      const { status } = sandbox.store.getState();
      if (status === null || status.view.table === null) return null;
      const { seat: own, view, views, wallMs, pool } = status;
      const seats = Array.from({ length: status.view.table.n }, (_, seat) => seat);
      const cast = [...seats.filter((seat) => seat !== own), own];
      const seen = new Map(views?.entries() ?? [[own, view]]);
      return { nowMs: wallMs, view, cast, liars: cast.slice(0, 1), views: seen, pool };
    },
    async perform(act) {
      if (act.type === "heal") {
        await sandbox.perform({ type: "heal", seat: null, fault: null });
        return null;
      }
      if (act.type === "submit" || act.type === "buy") {
        const { txId, duplicate } = await (act.type === "buy" ? sandbox.buy(act) : sandbox.submit(act.seat, act.text));
        return { seat: act.seat, id: txId, duplicate };
      }
      if (act.type === "swap" || act.type === "readSwaps") return performOnMarket(session, act);
      if (act.type === "extra") throw new Error("a sandbox has no Layer 1");
      await sandbox.perform(act);
      return null;
    },
  };
}

/**
 * The player of a sandbox. While the newest view is displayed, its controls move the table itself; while an earlier
 * moment is held, they only move the displayed view.
 */
export function createSandboxPlayer(
  sandbox: Pick<Sandbox, "store" | "run" | "step" | "seek">,
  timeTravel: Player,
): Player {
  const status = () => sandbox.store.getState().status;
  const isLive = (): boolean => timeTravel.store.getState().mode === "live";
  return {
    ...timeTravel,
    toggle() {
      if (isLive()) sandbox.run((status()?.speed ?? 0) > 0 ? 0 : 1);
      else timeTravel.toggle();
    },
    stepEvent(step) {
      if (!isLive()) timeTravel.stepEvent(step);
      else if (step === 1) sandbox.step("event");
      else sandbox.seek(Math.max(0, (status()?.instant.events ?? 0) - 1));
    },
    stepRound(step) {
      if (isLive() && step === 1) sandbox.step("round");
      else timeTravel.stepRound(step);
    },
  };
}

// Submits a typed text in a sandbox. As at a live table, the same text twice makes two transactions (P19).

/** Only a repeated text gets a random salt, so that the same steps otherwise give the same run. */
export async function submitAnew(sandbox: Sandbox, seat: number, text: string): ReturnType<Sandbox["submit"]> {
  const first = await sandbox.submit(seat, text);
  return first.duplicate ? sandbox.submit(seat, text, { salt: toHex(freshSalt()) }) : first;
}
