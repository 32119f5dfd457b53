/**
 * The load generator: submits transactions at a set rate for a limited time. It slows down when the page cannot keep
 * up, and stops automatically.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { NodeError } from "@/lib/client/nodeError";

/** Range of the rate, in transactions per second. */
export const RATE_MIN = 0.1;
export const RATE_MAX = 1_000;
export const BURST = 200;
/** The generator stops after this time. */
export const LOAD_MS = 60_000;

const TICK_MS = 50;
/** If ticks are later than this on average, the page is overloaded. */
const LAG_MAX_MS = 50;
/** Weight of the newest tick in that average: a single late tick does not count as overload. */
const NEWEST = 0.25;
/**
 * The share of the requested rate follows additive increase and multiplicative decrease, as in TCP, and never reaches
 * 0.
 */
const SHARE_MIN = 0.05;
const SLOW_DOWN = 0.7;
const SPEED_UP = 0.02;
/** Maximum number of submissions in flight. */
const OUT_MAX = 2_000;

export interface LoadState {
  readonly running: boolean;
  /** Requested rate, in transactions per second. */
  readonly rate: number;
  /** Share of the rate that is generated: 1 unless the page is overloaded. */
  readonly share: number;
  readonly lagMs: number;
  /** When the run ends, on the generator's clock. */
  readonly endsAtMs: number | null;
  readonly sent: number;
  readonly accepted: number;
  /** Refused submissions, and the code of the last refusal. */
  readonly refused: number;
  readonly code: string | null;
}

export interface Load {
  readonly store: StoreApi<LoadState>;
  /** The generator's clock in milliseconds. It is real time, even in a sandbox. */
  nowMs(): number;
  start(): void;
  stop(): void;
  setRate(rate: number): void;
  burst(): void;
}

export interface LoadDeps {
  /** Resolves when the validator has accepted the transaction. */
  submit(payload: Uint8Array<ArrayBuffer>): Promise<void>;
  nowMs(): number;
  every(periodMs: number, run: () => void): () => void;
}

export function createLoad({ submit, nowMs, every }: LoadDeps): Load {
  const store = createStore<LoadState>(() => IDLE);
  let cancel: (() => void) | null = null;
  let lastMs = 0;
  /** Transactions that are due and not yet submitted; a fraction at low rates. */
  let due = 0;
  let out = 0;
  /** Counts over all runs, because in a sandbox equal texts are the same transaction. */
  let made = 0;
  /** Run counter, used to ignore late responses from an earlier run. */
  let run = 0;

  function make(count: number): void {
    const room = Math.min(count, OUT_MAX - out);
    out += room;
    store.setState(({ sent }) => ({ sent: sent + room }));
    for (let i = 0; i < room; i++) void send(made++, run);
  }

  async function send(number: number, of: number): Promise<void> {
    try {
      await submit(new TextEncoder().encode(`load ${number}`));
      if (of === run) store.setState(({ accepted }) => ({ accepted: accepted + 1 }));
    } catch (error) {
      if (of !== run) return;
      const code = error instanceof NodeError ? error.code : "crash";
      store.setState(({ refused }) => ({ refused: refused + 1, code }));
      if (FINAL_CODES.has(code)) stop();
    } finally {
      out--;
    }
  }

  function tick(): void {
    const now = nowMs();
    const { share, rate, endsAtMs, lagMs: before } = store.getState();
    const passedMs = now - lastMs;
    const lagMs = (1 - NEWEST) * before + NEWEST * Math.max(0, passedMs - TICK_MS);
    lastMs = now;
    if (endsAtMs !== null && now >= endsAtMs) return stop();
    const slowed = lagMs > LAG_MAX_MS || out >= OUT_MAX;
    const next = slowed ? Math.max(SHARE_MIN, share * SLOW_DOWN) : Math.min(1, share + SPEED_UP);
    // Transactions missed while the page was blocked are skipped, because catching up would block it again.
    due += (rate * next * Math.min(passedMs, TICK_MS + LAG_MAX_MS)) / 1_000;
    const count = Math.floor(due);
    due -= count;
    store.setState({ share: next, lagMs });
    if (count > 0) make(count);
  }

  function stop(): void {
    cancel?.();
    cancel = null;
    store.setState({ running: false, endsAtMs: null });
  }

  return {
    store,
    nowMs,
    start() {
      cancel?.();
      run++;
      [lastMs, due] = [nowMs(), 0];
      store.setState(({ rate }) => ({ ...IDLE, rate, running: true, endsAtMs: lastMs + LOAD_MS }));
      cancel = every(TICK_MS, tick);
    },
    stop,
    setRate: (rate) => store.setState({ rate: Math.min(RATE_MAX, Math.max(RATE_MIN, rate)) }),
    burst: () => make(BURST),
  };
}

/**
 * The clock is aligned with the wall clock, so that the countdown shares the page's frames. It is monotonic, so that
 * the end time cannot jump.
 */
export const loadClock = (page: Window & typeof globalThis): Pick<LoadDeps, "nowMs" | "every"> => ({
  nowMs: () => page.performance.timeOrigin + page.performance.now(),
  every(periodMs, run) {
    const timer = page.setInterval(run, periodMs);
    return () => page.clearInterval(timer);
  },
});

const IDLE: LoadState = {
  running: false,
  rate: 10,
  share: 1,
  lagMs: 0,
  endsAtMs: null,
  sent: 0,
  accepted: 0,
  refused: 0,
  code: null,
};

export const isLoadText = (text: string): boolean => /^load \d+$/.test(text);

/** After these refusals all further submissions would be refused too. */
const FINAL_CODES: ReadonlySet<string> = new Set([
  "left",
  "paused",
  "not-started",
  "storage-full",
  "log-full",
  "not-submitter",
  "crash",
]);
