/** Ends child processes when this process exits, so that no orphan keeps running and holds its port. */
import type { ChildProcess } from "node:child_process";
import { constants } from "node:os";
import { STOP_SIGNALS } from "./stopSignals";

/** @returns `child`, which must have just been spawned */
export function endWithUs<T extends ChildProcess>(child: T, signal: NodeJS.Signals = "SIGTERM"): T {
  const end = (): boolean => child.kill(signal);
  whenWeEnd(end);
  child.once("exit", () => process.off("exit", end));
  return child;
}

/** Calls `run` when this process exits. `run` must be synchronous. */
export function whenWeEnd(run: () => void): void {
  process.once("exit", run);
  exitAtSignals();
}

/** Linux drops a signal for a container's process 1 unless it has a handler, which a command lacks while it starts or waits. */
export function obeySignalsAsInit(): void {
  if (process.pid === 1) exitAtSignals();
}

function exitAtSignals(): void {
  for (const signal of STOP_SIGNALS)
    if (!process.listeners(signal).includes(exitIfAlone)) process.on(signal, exitIfAlone);
}

/**
 * A process killed by a signal runs no exit handlers, so exit explicitly, unless the command handles the signal itself.
 */
function exitIfAlone(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
}
