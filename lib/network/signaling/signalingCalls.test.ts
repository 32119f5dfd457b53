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

test("a response is dropped at its limit in bytes", async () => {
  const cancel = vi.fn();
  const spaces = new Uint8Array(2 ** 20).fill(0x20);
  let left = 32;
  const body = new ReadableStream({ pull: (to) => (left-- > 0 ? to.enqueue(spaces) : to.close()), cancel });
  const calls = createCalls("http://table.example", async () => new Response(body));
  const response = await calls.signal("7QK4MZ2X" as RoomCode, { ...SIGNAL, messages: [...SIGNAL.messages] });
  expect(response).toMatchObject({ error: { code: "unreachable", detail: "the body exceeds 16777216 bytes" } });
  expect(cancel).toHaveBeenCalled();
});
