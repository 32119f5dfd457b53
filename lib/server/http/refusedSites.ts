/**
 * Tells the operator which sites the server has refused. A browser hides such a refusal from the page, so the log is the
 * only place that can name the cause.
 */
import { remember } from "@/lib/base/recent";
import { createBuckets } from "./buckets";

/** Any client can invent origins. After a burst, a process logs one more every ten minutes. */
const LINES = { burst: 10, perSecond: 1 / 600, keysMax: 1 };
/** At that rate, a line is remembered for at least a week. */
const REMEMBERED_MAX = 1_024;

/** Returns a function that writes each line once. A line that exceeds the rate is written when it recurs later. */
export function createRefusalLog(write: (line: string) => void, now: () => number): (line: string) => void {
  const written = new Map<string, true>();
  const rate = createBuckets(LINES);
  return (line) => {
    if (written.has(line) || rate.take("", 1, now()) > 0) return;
    remember(written, line, true, REMEMBERED_MAX);
    // The line quotes a header, which must not control the terminal.
    write(line.replace(/[^ -~]/g, "?"));
  };
}

/** Shared by all ports of the process. */
export const logRefusedSite = createRefusalLog(
  // biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
  (line) => console.warn(line),
  () => performance.now(),
);
