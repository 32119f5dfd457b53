/** A sender that fills its window as the mux does, over a path with a bottleneck, in steps of one millisecond. */
import { expect, test } from "vitest";
import {
  ACKNOWLEDGE_BYTES,
  createSendWindow,
  noteRead,
  noteSent,
  queuedBytes,
  TRANSIT_BYTES_MAX,
  unreadBytes,
} from "./encryptedLink";
import { BUFFER_HIGH_BYTES } from "./frames";

const FRAME_BYTES = ACKNOWLEDGE_BYTES;
const TRIP_MS = 100;

function createPath() {
  const window = createSendWindow();
  const acknowledgedAtMs: number[] = [];
  let [nowMs, freeAtMs] = [0, 0];

  /** Returns the rate of acknowledged bytes, and the longest queue at the bottleneck. */
  function send(durationMs: number, bytesPerMs: number, framesMax = Number.POSITIVE_INFINITY) {
    let [readBytes, queueBytes, frames] = [0, 0, 0];
    for (const endMs = nowMs + durationMs; nowMs < endMs; nowMs++) {
      for (; (acknowledgedAtMs[0] ?? endMs) <= nowMs; acknowledgedAtMs.shift()) {
        noteRead(window, FRAME_BYTES, nowMs);
        readBytes += FRAME_BYTES;
      }
      for (; frames < framesMax && queuedBytes(window) < BUFFER_HIGH_BYTES; frames++) {
        noteSent(window, FRAME_BYTES, () => nowMs);
        freeAtMs = Math.max(freeAtMs, nowMs) + FRAME_BYTES / bytesPerMs;
        acknowledgedAtMs.push(freeAtMs + TRIP_MS);
      }
      queueBytes = Math.max(queueBytes, (freeAtMs - nowMs) * bytesPerMs);
    }
    return { bytesPerMs: readBytes / durationMs, queueBytes };
  }
  return { window, send };
}

test.each([100, 1_000, 10_000])("the send window saturates a path of %i kB/s with a short queue", (rate) => {
  const { send } = createPath();
  send(5_000, rate);
  const { bytesPerMs, queueBytes } = send(5_000, rate);
  expect(bytesPerMs).toBeGreaterThan(0.95 * rate);
  expect(queueBytes).toBeLessThan(2 * BUFFER_HIGH_BYTES);
});

test("the send window shortens the queue when the path becomes slower", () => {
  const { send } = createPath();
  send(5_000, 10_000);
  send(5_000, 500);
  expect(send(5_000, 500).queueBytes).toBeLessThan(2 * BUFFER_HIGH_BYTES);
});

test("the send window keeps its estimate while there is little to send", () => {
  const { window, send } = createPath();
  send(5_000, 10_000);
  for (let i = 0; i < 10; i++) send(1_000, 10_000, 1);
  expect(window.transitBytes).toBeGreaterThan(0.9 * 10_000 * TRIP_MS);
});

test("the send window bounds the unacknowledged bytes on a path of any speed", () => {
  const { window, send } = createPath();
  send(20_000, 1e9);
  expect(unreadBytes(window)).toBe(TRANSIT_BYTES_MAX + BUFFER_HIGH_BYTES);
});

test("the send window gives no credit for bytes that were never sent", () => {
  const window = createSendWindow();
  noteSent(window, 10, () => 0);
  noteRead(window, 2 ** 32 - 1, 1);
  noteSent(window, BUFFER_HIGH_BYTES, () => 2);
  expect(queuedBytes(window)).toBe(BUFFER_HIGH_BYTES);
});
