import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { RoomCode, SessionId, StreamId } from "./fields";
import { createCalls } from "./signalingCalls";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const SIGNAL = {
  stream: "a".repeat(32) as StreamId,
  messages: [{ type: "leave", session: "b".repeat(64) as SessionId }],
} as const;

test.each<readonly [string, typeof fetch]>([
  ["fetch", () => new Promise(() => undefined)],
  ["the body", async () => new Response(new ReadableStream())],
])("a request times out even if %s never settles and ignores the abort signal", async (_what, deaf) => {
  const response = createCalls("http://table.example", deaf).signal("7QK4MZ2X" as RoomCode, {
    ...SIGNAL,
    messages: [...SIGNAL.messages],
  });
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await response).toMatchObject({ ok: false, error: { code: "unreachable", retryable: true } });
});
