import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { discardBody } from "./body";

test("discarding a refused request's body times out if the client pauses, but not if the server itself stalls", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const request = new IncomingMessage(new Socket());
  request.headers = { "content-length": "100" };
  const ended = vi.fn();
  void discardBody(request).then(ended);
  await nextTurn();
  // After a stall Node runs the timers that are due before it reads the sockets.
  vi.advanceTimersByTime(2_000);
  request.push("x");
  await nextTurn();
  expect(ended).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2_000);
  await nextTurn();
  expect(ended).toHaveBeenCalled();
});
