import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RoundtableError } from "@/lib/client/error";
import { createWaitNotice } from "./waitNotice";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const away = new RoundtableError("unreachable", "got no response from http://x", true);

test("a command reports the start and the end of a server outage once each, and does not report a short outage", () => {
  const told: string[] = [];
  const waitNotice = createWaitNotice((line) => told.push(line));
  waitNotice.wait(away);
  vi.advanceTimersByTime(1_000);
  waitNotice.goOn();
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual([]);
  waitNotice.wait(away);
  vi.advanceTimersByTime(3_000);
  expect(told).toHaveLength(1);
  waitNotice.wait(away);
  vi.advanceTimersByTime(60_000);
  waitNotice.goOn();
  waitNotice.goOn();
  expect(told).toEqual(["Waiting for the server: got no response from http://x", "The server is responding again."]);
});

test("if the mempool stays full, a command says once that it is waiting, and does not treat this as a server outage", () => {
  const told: string[] = [];
  const waitNotice = createWaitNotice((line) => told.push(line));
  const full = new RoundtableError("pool-full", "got an envelope while 256 are pending", true);
  function refuseFor(ms: number): void {
    waitNotice.wait(full);
    vi.advanceTimersByTime(ms);
    waitNotice.goOn();
  }
  refuseFor(1_000);
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual([]);
  refuseFor(3_000);
  refuseFor(3_000);
  expect(told.splice(0)).toEqual([expect.stringMatching(/^Waiting for earlier transactions to become final\./)]);
  waitNotice.wait(away);
  vi.advanceTimersByTime(3_000);
  waitNotice.wait(full);
  expect(told).toEqual(["Waiting for the server: got no response from http://x", "The server is responding again."]);
});

test("if a response is slow, a command says what it is waiting for, even though no request has failed", async () => {
  const told: string[] = [];
  const waitNotice = createWaitNotice((line) => told.push(line));
  expect(await waitNotice.during("a quick response", Promise.resolve(1))).toBe(1);
  void waitNotice.during("a silent server", new Promise(() => {}));
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual(["Waiting for a silent server."]);
});
