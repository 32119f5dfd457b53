/** Responses held back: each for a while, those of one address one by one, and none for the sake of another address. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createResponseDelay, type ResponseDelay } from "./responseDelay";

const PACE = { leastMs: 1_000, apartMs: 5 };

let responseDelay: ResponseDelay;
let answered: string[];
beforeEach(() => {
  vi.useFakeTimers();
  responseDelay = createResponseDelay(PACE);
  answered = [];
});
afterEach(() => {
  vi.useRealTimers();
});

const hold = (address: string, name: string): void => responseDelay.hold(address, () => answered.push(name));

test("a response is held for exactly the minimum delay", () => {
  hold("a", "a1");
  vi.advanceTimersByTime(PACE.leastMs - 1);
  expect(answered).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(answered).toEqual(["a1"]);
});

test("delayed responses to one address are sent in order, at a fixed interval", () => {
  for (let i = 0; i < 200; i++) hold("a", `${i}`);
  vi.advanceTimersByTime(PACE.leastMs + 99 * PACE.apartMs);
  expect(answered).toEqual(Array.from({ length: 100 }, (_, i) => `${i}`));
  vi.advanceTimersByTime(100 * PACE.apartMs);
  expect(answered).toHaveLength(200);
});

test("one address's backlog of responses delays no other address, and adds no delay once it has drained", () => {
  for (let i = 0; i < 400; i++) hold("a", `a${i}`);
  hold("b", "b1");
  vi.advanceTimersByTime(PACE.leastMs);
  expect(answered).toContain("b1");
  vi.advanceTimersByTime(400 * PACE.apartMs);
  answered.length = 0;
  hold("a", "later");
  vi.advanceTimersByTime(PACE.leastMs);
  expect(answered).toEqual(["later"]);
});
