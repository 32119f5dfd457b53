/** Test support: a page's state at one moment, for components that are rendered without a browser. */

import { createStore } from "zustand/vanilla";
import { NodeError } from "@/lib/client/nodeError";
import { createPoolMeter } from "@/lib/page/selectors/poolMeter";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { createPlayer } from "@/lib/page/state/history/player";
import { createRoundStepper } from "@/lib/page/state/history/roundStepper";
import { createLab } from "@/lib/page/state/lab/lab";
import { NO_PRACTICE } from "@/lib/page/state/lab/practice";
import { PAGE_FIELDS } from "@/lib/page/state/pageSession";
import type { Tab } from "@/lib/page/state/tab";
import { createLoad, type Load } from "@/lib/page/state/transactions/load";
import { createSubmissions, type Submission } from "@/lib/page/state/transactions/submissions";
import { createHistory } from "@/lib/trace/history";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { lingerMs } from "@/lib/trace/selectors/shownRound";
import type { TraceEvent } from "@/lib/trace/trace";
import { createTraceLog } from "@/lib/trace/traceLog";
import type { View } from "@/lib/trace/view";
import { endedSession } from "@/lib/validator/session/inspection";

export interface Moment {
  /** The displayed view. */
  readonly view: View;
  /** The newest view, if the displayed one is held. */
  readonly now?: View;
  readonly submissions?: readonly Submission[];
  /** All events from the first one on. */
  readonly events?: readonly TraceEvent[];
  readonly load?: Load;
  /** True after leaving, and in a recording. */
  readonly left?: boolean;
  /** What makes the tab a recording or a sandbox. */
  readonly as?: Partial<Pick<Tab, "replay" | "isSandbox">>;
}

const CLOCK = { dateMs: () => 0, after: () => () => undefined };
const nothing = () => undefined;
const absent = (): never => {
  throw new NodeError("left", "a drawing has no validator");
};
const gone = async (): Promise<never> => absent();

/** The server renderer reads a store's initial state, so the stores start with their content. */
export function tabAt({
  view,
  now = view,
  submissions = [],
  events = [],
  load = idleLoad(),
  left = false,
  as,
}: Moment): Tab {
  const session = sessionAt(now, left);
  const history = createHistory(null);
  history.restart(BEFORE_ALL);
  history.take(events);
  const behind = Math.max(0, now.seq - view.seq);
  const displayed = {
    ...createDisplayedView(session.store, CLOCK),
    store: createStore(() => ({
      view,
      held: now !== view,
      behind,
      lingers: now === view && lingerMs(view, view.at) > 0,
    })),
  };
  const player = createPlayer(history, displayed, CLOCK, true);
  return {
    roomCode: "7QK4MZ2X",
    session,
    displayed,
    log: createTraceLog(nothing),
    history,
    player,
    roundStepper: createRoundStepper(history, player),
    submissions: { ...createSubmissions(), store: createStore(() => submissions) },
    practice: NO_PRACTICE,
    faults: {
      list: () => now.faults,
      seats: () => [0],
      practiceSeats: () => [],
      inject: gone,
      heal: async () => undefined,
      healAll: async () => 0,
    },
    load: { ...load, store: createStore(load.store.getState) },
    meter: createPoolMeter(),
    lab: createLab({ sight: () => null, perform: async () => null, exitIdle: nothing }, CLOCK.after),
    isSandbox: false,
    extensions: [],
    ...as,
    submit: gone,
    close: nothing,
  };
}

const idleLoad = (): Load => createLoad({ submit: gone, nowMs: CLOCK.dateMs, every: CLOCK.after });

const sessionAt = (view: View, left: boolean) =>
  endedSession(
    { ...PAGE_FIELDS, roomCode: "7QK4MZ2X", name: "Ada", view, online: true, left },
    "a drawing has no validator",
  );
