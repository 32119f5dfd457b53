import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createSender, HELD_MS_MAX, type Sender, STREAM_MS } from "./sender";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] }));
afterEach(() => void vi.useRealTimers());

const question = { type: "submit", namespace: 0, salt: new Uint8Array(0), payload: new Uint8Array(1) } as const;

function submitLater(sender: Sender): void {
  vi.advanceTimersByTime(STREAM_MS);
  sender.ask({ id: 4, question });
}

test.each<readonly [string, (sender: Sender) => unknown, readonly string[]]>([
  ["when the response arrives", (sender) => sender.answered(1), ["2,3"]],
  ["when a later submission arrives", submitLater, ["2,3,4"]],
  [
    "when another kind of request is made",
    (sender) => sender.ask({ id: 4, question: { type: "trace", fromSeq: 1 } }),
    ["2,3,4"],
  ],
  ["before a command is sent", (sender) => sender.post({ type: "close" }), ["2,3", "close"]],
  ["after a timeout if no response arrives", () => vi.advanceTimersByTime(HELD_MS_MAX), ["2,3"]],
])("submissions queued behind an unanswered submission go to the worker in one batch %s", async (_, act, expected) => {
  const sent: string[] = [];
  const sender = createSender(
    (it) => sent.push(it.type === "ask" ? it.asked.map(({ id }) => id).join() : it.type),
    Date.now,
  );
  for (const id of [1, 2, 3]) {
    sender.ask({ id, question });
    await Promise.resolve();
  }
  expect(sent.splice(0)).toEqual(["1"]);
  await act(sender);
  expect([sent, vi.getTimerCount()]).toEqual([expected, 0]);
});
