/**
 * A virtual clock and a seeded random generator for tests. The clock jumps from event to event. Promises settle between
 * events, so asynchronous code runs unchanged as long as it waits for promises only.
 */
import { assert } from "@/lib/base/assert";
import type { World } from "@/lib/network/links/ports";

export interface VirtualTime extends World {
  after(delayMs: number, run: () => void): void;
  every(periodMs: number, run: () => void): void;
  /** 0 ≤ x < 1. */
  random(): number;
  /** Uniform, both bounds included. */
  between(low: number, high: number): number;
  /** Runs everything due until then; resolves with the clock at `untilMs`. */
  runUntil(untilMs: number): Promise<void>;
  /** The same, but stops as soon as `isDone`. @returns whether it was. */
  runUntilDone(isDone: () => boolean, untilMs: number): Promise<boolean>;
}

interface Event {
  readonly atMs: number;
  readonly run: () => void;
}

export function createVirtualTime(seed: number): VirtualTime {
  /** The next event is the last. Events of one moment run in the order in which they were made. */
  const queue: Event[] = [];
  const random = mulberry32(seed);
  let nowMs = 0;

  const after = (delayMs: number, run: () => void): void => {
    assert(delayMs >= 0, "nothing happens in the past");
    const atMs = nowMs + delayMs;
    queue.splice(queue.findLastIndex((event) => event.atMs > atMs) + 1, 0, { atMs, run });
  };
  const every = (periodMs: number, run: () => void): void =>
    after(periodMs, () => {
      run();
      every(periodMs, run);
    });
  async function runUntilDone(isDone: () => boolean, untilMs: number): Promise<boolean> {
    await settled();
    while (!isDone()) {
      const next = queue.at(-1);
      if (next === undefined || next.atMs > untilMs) {
        nowMs = Math.max(nowMs, untilMs);
        return isDone();
      }
      queue.pop();
      nowMs = next.atMs;
      next.run();
      await settled();
    }
    return true;
  }
  return {
    nowMs: () => nowMs,
    randomBytes(length) {
      const bytes = new Uint8Array(length);
      for (let at = 0; at < length; at++) bytes[at] = 256 * random();
      return bytes;
    },
    after,
    every,
    random,
    between: (low, high) => low + Math.floor((high - low + 1) * random()),
    runUntilDone,
    runUntil: async (untilMs) => void (await runUntilDone(() => false, untilMs)),
  };
}

/** Resolves when all pending promise callbacks have run: a macrotask runs after all microtasks. */
const settled = (): Promise<void> => new Promise((done) => setImmediate(done));

/** Tommy Ettinger's mulberry32: 32 bits of state, good enough to pick delays. */
function mulberry32(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
