/**
 * Detects when this device's clock is changed while the tab is at a table. In some browsers the monotonic clock stops
 * while the device sleeps, which also looks like a jump, so the offset is then measured against the server's clock.
 */
import { clockOff } from "@/lib/base/clockOff";

export interface ClockDeps {
  /** The wall clock, which the user or the system can change. */
  dateMs(): number;
  /** The monotonic clock. */
  nowMs(): number;
  /** The server's time; null if it cannot be reached. */
  askServer(): Promise<number | null>;
  /** Called after every jump with the milliseconds by which this clock is ahead of the server's. */
  emit(aheadMs: number): void;
}

/** Far more than the two clocks drift apart between two checks. */
const JUMP_MS = 1_000;

/** Returns a function that checks once per call. */
export function createClockWatch({ dateMs, nowMs, askServer, emit }: ClockDeps): () => Promise<void> {
  const apart = () => dateMs() - nowMs();
  let knownMs = apart();
  let isAsking = false;
  return async () => {
    const seenMs = apart();
    if (isAsking || Math.abs(seenMs - knownMs) < JUMP_MS) return;
    isAsking = true;
    const askedMs = nowMs();
    const serverMs = await askServer();
    isAsking = false;
    if (serverMs === null) return; // Tried again at the next check.
    knownMs = seenMs;
    emit(clockOff(seenMs + nowMs() - serverMs, nowMs() - askedMs));
  };
}

const POLL_MS = 5_000;

/**
 * Watches the clock of a page. Returns a function that stops watching.
 * @param emit called with the milliseconds by which the clock is ahead of the server's
 */
export function watchClock(page: Window, roomCode: string, emit: (aheadMs: number) => void): () => void {
  const poll = createClockWatch({
    dateMs: () => Date.now(),
    nowMs: () => page.performance.now(),
    emit,
    async askServer() {
      try {
        const room: unknown = await (await page.fetch(`/api/rooms/${roomCode}`)).json();
        const nowMs = typeof room === "object" && room !== null && "nowMs" in room ? room.nowMs : null;
        return typeof nowMs === "number" ? nowMs : null;
      } catch {
        return null;
      }
    },
  });
  const timer = page.setInterval(() => void poll(), POLL_MS);
  return () => page.clearInterval(timer);
}
