/** A progress bar. It is drawn only if stderr is a terminal and stdout goes to a file or a pipe. */
export interface Progress {
  /** @param done from 0 to 1; null if the total is unknown */
  show(done: number | null, what: string): void;
  /** Prints a line, above the bar if there is one. */
  say(line: string): void;
  /** Clears the line. */
  end(): void;
}

interface Streams {
  readonly stdout: { readonly isTTY?: boolean };
  readonly stderr: { readonly isTTY?: boolean; write(text: string): unknown };
}

const BAR_CHARS = 30;
/** Minimum milliseconds between two redraws. */
const PACE_MS = 100;
const CLEAR = "\r\u001b[K";

export function createProgress({ stdout, stderr }: Streams, nowMs: () => number): Progress {
  const say = (line: string): void => void stderr.write(`${line}\n`);
  // If the results appear on the terminal, they already show the progress.
  if (stderr.isTTY !== true || stdout.isTTY === true) return { show: () => {}, say, end: () => {} };
  let shownMs = Number.NEGATIVE_INFINITY;
  return {
    show(done, what) {
      if (nowMs() - shownMs < PACE_MS) return;
      shownMs = nowMs();
      const filled = Math.round(BAR_CHARS * Math.min(1, Math.max(0, done ?? 0)));
      const bar = done === null ? "" : `[${"#".repeat(filled).padEnd(BAR_CHARS, ".")}] `;
      stderr.write(`${CLEAR}${bar}${what}`);
    },
    say: (line) => say(`${CLEAR}${line}`),
    end() {
      if (shownMs > Number.NEGATIVE_INFINITY) stderr.write(CLEAR);
    },
  };
}
