/** How a command that runs until it is stopped reacts to Ctrl+C, SIGTERM and SIGHUP. */
import { OWNED_VARIABLE } from "@/lib/base/owned";

/** A process gets SIGHUP when its terminal or SSH session closes. */
export const STOP_SIGNALS: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM", "SIGHUP"];
/** npm passes on a signal that the terminal has also sent to the whole process group, so one Ctrl+C can arrive twice. */
const ECHO_MS = 1_000;

/**
 * How long a gateway that stops waits for its pending transactions: several blocks of a working table. A program that owns
 * the process, such as a test, decides itself what to wait for.
 */
export const STOP_GRACE_MS = process.env[OWNED_VARIABLE] === undefined ? 3_000 : 0;

/** Calls `stop` at the first signal. A later signal ends the process at once. */
export function onStopSignal(stop: () => void): void {
  let timer: NodeJS.Timeout | undefined;
  function take(): void {
    if (timer !== undefined) return;
    timer = setTimeout(() => {
      for (const signal of STOP_SIGNALS) process.off(signal, take);
    }, ECHO_MS).unref();
    stop();
  }
  for (const signal of STOP_SIGNALS) process.on(signal, take);
}
