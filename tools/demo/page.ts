/**
 * The part of the demo that runs inside a tab. Playwright sends the source text of these functions to the page, so each
 * may use only the page's globals, `window.roundtable` and `window.demo`.
 */
import type { BlockSummary } from "@/lib/trace/trace";
import type { RoundtableApi } from "@/lib/validator/session/api";

export interface PageReport {
  readonly submitted: number;
  readonly accepted: readonly string[];
  readonly refused: Readonly<Record<string, number>>;
  /** The number of final transactions that this tab submitted before its last load. They are not timed. */
  readonly untimed: number;
  readonly finalityMs: readonly number[];
  /** When each block became final in this tab, in milliseconds since the page's time origin. */
  readonly blockTimesMs: readonly number[];
  readonly roundsNullified: number;
  /** The longest main-thread task since the load started. `bench ui` measures the page's startup. */
  readonly longestTaskMs: number;
  readonly navigatedAtMs: number;
  readonly validatingAtMs: number;
  /**
   * The Unix times in milliseconds of this tab's first submission and of the finalization of its last one, or 0 if
   * there was none.
   */
  readonly loadStartedAtMs: number;
  readonly lastFinalAtMs: number;
  /** The ID of the block at the requested height. */
  readonly tip: string;
  /**
   * The SHA-256 of all transaction IDs in order. The next fields count the final, duplicated and missing transactions.
   */
  readonly order: string;
  readonly final: number;
  readonly repeated: number;
  readonly missing: number;
}

export interface DemoPage {
  /** The submission time of each accepted transaction, by ID. */
  readonly submittedAt: Map<string, number>;
  readonly refused: Record<string, number>;
  /** The time at which each block became final in this tab, by height. */
  readonly finalAt: Map<number, number>;
  /** The height of this tab's newest final block, and the size of the log at that height. */
  height: number;
  logSize: number;
  submitted: number;
  roundsNullified: number;
  longestTaskMs: number;
  validatingAtMs: number;
  loadStartedAtMs: number;
  /**
   * @param clockUrl the URL of a worker that provides ticks, because a hidden page's timers fire only once per second
   */
  load(clockUrl: string, rate: number, bytes: number, seconds: number): Promise<void>;
  /** Returns this tab's measurements, and a summary of its chain up to that height. */
  report(height: number): Promise<PageReport>;
}

declare global {
  interface Window {
    demo: DemoPage;
    demoBlock?: (height: number, txCount: number, signers: string) => void;
  }
}

/** Records blocks, rounds and long tasks from the start. Runs before the page's own scripts. */
export function installWatch(): void {
  const kept: Omit<DemoPage, "load" | "report"> = {
    submittedAt: new Map(),
    refused: {},
    finalAt: new Map(),
    height: 0,
    logSize: 0,
    submitted: 0,
    roundsNullified: 0,
    longestTaskMs: 0,
    validatingAtMs: 0,
    loadStartedAtMs: 0,
  };
  const demo = kept as DemoPage; // The next two functions add the rest.
  window.demo = demo;
  new PerformanceObserver((list) => {
    if (demo.loadStartedAtMs === 0) return;
    const loadedMs = demo.loadStartedAtMs - performance.timeOrigin;
    for (const { startTime, duration } of list.getEntries())
      if (startTime >= loadedMs) demo.longestTaskMs = Math.max(demo.longestTaskMs, duration);
  }).observe({ type: "longtask" });

  // A block's transactions are read only after the load, because reading them now would affect the measurement.
  function onFinal({ height, txCount, logSize, signers }: BlockSummary): void {
    demo.finalAt.set(height, performance.now());
    demo.height = height;
    demo.logSize = logSize;
    window.demoBlock?.(height, txCount, signers === null ? "?" : String(signers.length));
  }

  const waiting = setInterval(() => {
    const api = window.roundtable;
    if (api === undefined) return;
    clearInterval(waiting);
    api.on("final", ({ block }) => onFinal(block));
    api.on("entered", ({ cause }) => {
      if (cause === "nullified") demo.roundsNullified++;
    });
    api.on("mode", ({ mode }) => {
      if (mode.type === "validating" && demo.validatingAtMs === 0)
        demo.validatingAtMs = performance.timeOrigin + performance.now();
    });
  }, 5);
}

/** Submits random transactions at a constant rate. Each tick submits all transactions that are due. */
export function installLoad(): void {
  const { demo } = window;

  async function submitOne(bytes: number): Promise<void> {
    const payload = crypto.getRandomValues(new Uint8Array(bytes));
    const atMs = performance.now();
    demo.submitted++;
    try {
      const { id } = await (window.roundtable as RoundtableApi).submit(payload);
      demo.submittedAt.set(id, atMs);
    } catch (error) {
      const code = (error as { code?: string }).code ?? "unknown";
      demo.refused[code] = (demo.refused[code] ?? 0) + 1;
    }
  }

  demo.load = (clockUrl, rate, bytes, seconds) => {
    const startMs = performance.now();
    demo.loadStartedAtMs = performance.timeOrigin + startMs;
    demo.longestTaskMs = 0;
    const earlier = demo.submitted;
    return new Promise((resolve, reject) => {
      const clock = new Worker(clockUrl);
      // Ticks about once per transaction and no more often, because each tick takes CPU time from the validators.
      clock.postMessage(Math.min(500, Math.max(10, 1_000 / rate)));
      clock.onerror = () => reject(new Error("The load generator's tick worker did not start."));
      clock.onmessage = () => {
        const elapsed = Math.min(seconds, (performance.now() - startMs) / 1_000);
        while (demo.submitted - earlier < elapsed * rate) void submitOne(bytes);
        if (elapsed < seconds) return;
        clock.terminate();
        resolve();
      };
    });
  };
}

/** Reads the whole chain from the validator, and compares it with the accepted transactions. */
export function installReport(): void {
  const { demo } = window;
  const api = (): RoundtableApi => window.roundtable as RoundtableApi;
  demo.report = async (height) => {
    const ids: string[] = [];
    const finalityMs: number[] = [];
    const { submitted, submittedAt, refused, finalAt } = demo;
    const { roundsNullified, longestTaskMs, validatingAtMs, loadStartedAtMs } = demo;
    let lastFinalAtMs = 0;
    let untimed = 0;
    for (let at = 1; at <= height; at++) {
      const { txIds } = (await api().block(at)) ?? { txIds: [] };
      ids.push(...txIds);
      const finalMs = finalAt.get(at) ?? performance.now();
      for (const id of txIds) {
        const submittedMs = submittedAt.get(id);
        if (submittedMs === undefined) continue;
        if (performance.timeOrigin + submittedMs < loadStartedAtMs) untimed++;
        else finalityMs.push(finalMs - submittedMs);
        lastFinalAtMs = performance.timeOrigin + finalMs;
      }
    }
    const tip = (await api().block(height))?.blockId ?? "";
    const distinct = new Set(ids);
    const accepted = [...submittedAt.keys()];
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(ids.join())));
    return {
      submitted,
      accepted,
      refused,
      untimed,
      finalityMs,
      blockTimesMs: [...finalAt.values()],
      tip,
      roundsNullified,
      longestTaskMs,
      validatingAtMs,
      loadStartedAtMs,
      lastFinalAtMs,
      navigatedAtMs: performance.timeOrigin,
      order: Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join(""),
      final: ids.length,
      repeated: ids.length - distinct.size,
      missing: accepted.filter((id) => !distinct.has(id)).length,
    };
  };
}
