import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RoundtableError } from "@/extras/sdk/error";
import { createPatience } from "./patience";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const away = new RoundtableError("unreachable", "got no response from http://x", true);

test("a command reports the start and the end of a server outage once each, and does not report a short outage", () => {
  const told: string[] = [];
  const patience = createPatience((line) => told.push(line));
  patience.wait(away);
  vi.advanceTimersByTime(1_000);
  patience.goOn();
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual([]);
  patience.wait(away);
  vi.advanceTimersByTime(3_000);
  expect(told).toHaveLength(1);
  patience.wait(away);
  vi.advanceTimersByTime(60_000);
  patience.goOn();
  patience.goOn();
  expect(told).toEqual(["Waiting for the server: got no response from http://x", "The server is responding again."]);
});

test("if the mempool stays full, a command says once that it is waiting, and does not treat this as a server outage", () => {
  const told: string[] = [];
  const patience = createPatience((line) => told.push(line));
  const full = new RoundtableError("pool-full", "got an envelope while 256 are pending", true);
  function refuseFor(ms: number): void {
    patience.wait(full);
    vi.advanceTimersByTime(ms);
    patience.goOn();
  }
  refuseFor(1_000);
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual([]);
  refuseFor(3_000);
  refuseFor(3_000);
  expect(told.splice(0)).toEqual([expect.stringMatching(/^Waiting for earlier transactions to become final\./)]);
  patience.wait(away);
  vi.advanceTimersByTime(3_000);
  patience.wait(full);
  expect(told).toEqual(["Waiting for the server: got no response from http://x", "The server is responding again."]);
});

test("if a response is slow, a command says what it is waiting for, even though no request has failed", async () => {
  const told: string[] = [];
  const patience = createPatience((line) => told.push(line));
  expect(await patience.during("a quick response", Promise.resolve(1))).toBe(1);
  void patience.during("a silent server", new Promise(() => {}));
  vi.advanceTimersByTime(60_000);
  expect(told).toEqual(["Waiting for a silent server."]);
});
