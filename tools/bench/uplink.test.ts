import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createUplink } from "./uplink";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

test("two connections share the rate of an uplink equally, however long it was idle", () => {
  const uplink = createUplink(8);
  vi.advanceTimersByTime(5_000);
  const megabytes = { a: 0, b: 0 };
  for (const name of ["a", "b"] as const)
    uplink((packet) => {
      megabytes[name] += (packet?.length ?? 0) / 1e6;
    })(new Uint8Array(2e6));
  vi.advanceTimersByTime(2_000);
  expect(megabytes).toEqual({ a: expect.closeTo(1, 1), b: expect.closeTo(1, 1) });
});

test("an uplink delivers all bytes of a connection in order, and then its end", () => {
  const bytes = Uint8Array.from({ length: 9_000 }, (_, i) => i % 251);
  const received: (number | null)[] = [];
  const send = createUplink(1)((packet) => received.push(...(packet ?? [null])));
  for (const part of [bytes.subarray(0, 5_000), bytes.subarray(5_000), null]) send(part);
  vi.runAllTimers();
  expect(received).toEqual([...bytes, null]);
});
