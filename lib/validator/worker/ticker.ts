/** The worker's regular timer. It slows down while the page is hidden, the table is in idle mode, and the mesh is calm. */
import { IDLE_TICK_MS, TICK_MS } from "@/lib/network/meshPort";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { MeshMessage } from "./links";

export interface Ticker {
  start(): void;
  /** Call for every message of the mesh. */
  hear(message: MeshMessage): void;
  visible(isVisible: boolean): void;
  isSlow(): boolean;
  stop(): void;
}

export function createTicker(clock: Pick<Clock, "schedule">, beat: () => void, isIdle: () => boolean): Ticker {
  let [isVisible, isMeshIdle, isStirred, isSlow] = [true, false, false, false];
  let cancel = (): void => {};

  function run(): void {
    isSlow = false;
    beat();
    isSlow = isMeshIdle && !isVisible && !isStirred && isIdle();
    isStirred = false;
    cancel = clock.schedule(isSlow ? IDLE_TICK_MS : TICK_MS, run);
  }

  function stop(): void {
    isSlow = false;
    cancel();
  }

  function wake(): void {
    isStirred = true;
    if (!isSlow) return;
    stop();
    cancel = clock.schedule(0, run);
  }

  return {
    start: run,
    hear(message) {
      if (message.type === "calm") isMeshIdle = message.isIdle;
      if (message.type !== "stats") wake();
    },
    visible(next) {
      isVisible = next;
      wake();
    },
    isSlow: () => isSlow,
    stop,
  };
}
