/** Tells the user what a command is waiting for, so that it does not seem to hang, and when the server is back. */
import { RoundtableError } from "@/lib/client/error";

export interface WaitNotice {
  /** Call when a request or stream has failed and is being retried, or the gateway has no room yet. */
  wait(error: Error): void;
  /** Call when a response has arrived. */
  goOn(): void;
  /** Awaits a response. If it is slow and no failure has been reported, prints `Waiting for <what>`. */
  during<T>(what: string, response: Promise<T>): Promise<T>;
}

/** Failures shorter than this, such as a server restart or brief rate limiting, are not reported. */
const QUIET_MS = 2_000;
const SLOW_MS = 10_000;

export function createWaitNotice(say: (line: string) => void): WaitNotice {
  let failure: { reason: string; readonly timer: NodeJS.Timeout } | null = null;
  let hasTold = false;
  let noRoom: NodeJS.Timeout | undefined;
  let hasToldNoRoom = false;
  function emit(): void {
    hasTold = true;
    say(`Waiting for the server: ${failure?.reason}`);
  }
  /** Backpressure recurs throughout a long input, so it is explained once, and its end is not reported. */
  function reportNoRoom(): void {
    hasToldNoRoom = true;
    say("Waiting for earlier transactions to become final. The gateway accepts only a limited number at a time.");
  }
  function endFailure(): void {
    if (hasTold) say("The server is responding again.");
    clearTimeout(failure?.timer);
    [failure, hasTold] = [null, false];
  }
  function goOn(): void {
    endFailure();
    clearTimeout(noRoom);
    noRoom = undefined;
  }
  return {
    wait(error) {
      if (isNoRoom(error)) {
        if (!hasToldNoRoom) noRoom ??= setTimeout(reportNoRoom, QUIET_MS).unref();
        return endFailure();
      }
      failure ??= { reason: "", timer: setTimeout(emit, QUIET_MS).unref() };
      failure.reason = error instanceof RoundtableError ? error.detail : error.message;
    },
    goOn,
    async during(what, response) {
      const timer = setTimeout(() => hasTold || say(`Waiting for ${what}.`), SLOW_MS).unref();
      const value = await response.finally(() => clearTimeout(timer));
      goOn();
      return value;
    },
  };
}

const isNoRoom = (error: Error): boolean => error instanceof RoundtableError && error.code === "pool-full";
