/**
 * Wires up the parts that record a session: the gapless history, the list of recent events, the mempool meter and the
 * player. A new session, or a jump in a sandbox, restarts all of them.
 */

import { toHex } from "@/lib/base/bytes";
import { createPoolMeter, type PoolMeter } from "@/lib/page/selectors/poolMeter";
import { untilRenderMs } from "@/lib/page/selectors/renderInterval";
import { ALWAYS_VISIBLE, type Visibility } from "@/lib/page/state/browser/visibility";
import type { DisplayClock, DisplayedView } from "@/lib/page/state/display/displayedView";
import { createArchive } from "@/lib/trace/archive";
import { createBackfill } from "@/lib/trace/backfill";
import { createHistory, type History } from "@/lib/trace/history";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { createTraceLog, type TraceLog } from "@/lib/trace/traceLog";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import type { PaymentReader } from "./explainRound";
import { createPlayer, type Player } from "./player";
import { createRoundStepper, type RoundStepper } from "./roundStepper";

export interface TimeTravel {
  readonly history: History;
  readonly player: Player;
  readonly roundStepper: RoundStepper;
  readonly log: TraceLog;
  readonly meter: PoolMeter;
  close(): void;
}

/** A name that is unique among the pages of this browser. Plain http has no `crypto.randomUUID`. */
const pageName = (): string => toHex(crypto.getRandomValues(new Uint8Array(16)));

/** @param databases null: old events are not kept on disk */
export function createTimeTravel(
  session: Pick<Session, "store" | "node" | "onEvents">,
  displayed: DisplayedView,
  clock: DisplayClock,
  databases: IDBFactory | null,
  payments?: PaymentReader,
  visibility: Visibility = ALWAYS_VISIBLE,
): TimeTravel {
  const page = `${session.store.getState().roomCode}/${pageName()}`;
  const history = createHistory(createArchive(databases, page, clock.dateMs));
  let whenVisible: (() => void) | null = null;
  const atNextRender = (run: () => void) => void clock.after(untilRenderMs(clock.dateMs(), displayed.racingMs()), run);
  const log = createTraceLog((run) => {
    if (visibility.isVisible()) atNextRender(run);
    else whenVisible = run;
  });
  const meter = createPoolMeter();
  const player = createPlayer(history, displayed, clock, true);
  const roundStepper = createRoundStepper(history, player, payments);
  const backfill = createBackfill(history, BEFORE_ALL, inspect(session).trace, log.take);
  const stops = [
    visibility.onVisible(() => {
      whenVisible?.();
      whenVisible = null;
    }),
    session.onEvents(backfill.take),
    session.onEvents(meter.take),
    session.store.subscribe((state, before) => {
      if (state.self !== before.self && state.self !== null) {
        backfill.restart();
        log.restart();
        meter.restart();
        player.live();
      }
      if (state.view === before.view) return;
      backfill.reach(state.view.seq);
      history.offer(state.view);
      roundStepper.extend();
    }),
  ];
  return {
    history,
    player,
    roundStepper,
    log,
    meter,
    close() {
      for (const stop of stops) stop();
      player.close();
    },
  };
}
