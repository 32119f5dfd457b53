/** The worker's regular timer. It slows down while the page is hidden, the table is in idle mode, and the mesh is calm. */
import { CALM_PULSE_MS, PULSE_MS } from "@/lib/network/meshPort";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { MeshMessage } from "./links";

export interface Pulse {
  start(): void;
  /** Call for every message of the mesh. */
  hear(message: MeshMessage): void;
  visible(isVisible: boolean): void;
  isSlow(): boolean;
  stop(): void;
}

export function createPulse(clock: Pick<Clock, "schedule">, beat: () => void, isIdle: () => boolean): Pulse {
  let [isVisible, isCalm, isStirred, isSlow] = [true, false, false, false];
  let cancel = (): void => {};

  function run(): void {
    isSlow = false;
    beat();
    isSlow = isCalm && !isVisible && !isStirred && isIdle();
    isStirred = false;
    cancel = clock.schedule(isSlow ? CALM_PULSE_MS : PULSE_MS, run);
  }

  function stop(): void {
    isSlow = false;
    cancel();
  }

  function stir(): void {
    isStirred = true;
    if (!isSlow) return;
    stop();
    cancel = clock.schedule(0, run);
  }

  return {
    start: run,
    hear(message) {
      if (message.type === "calm") isCalm = message.isCalm;
      if (message.type !== "stats") stir();
    },
    visible(next) {
      isVisible = next;
      stir();
    },
    isSlow: () => isSlow,
    stop,
  };
}
