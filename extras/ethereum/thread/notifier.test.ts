import { expect, test } from "vitest";
import type { FromThread } from "./messages";
import { createNotifier } from "./notifier";

test("a WebSocket that exceeds its own or the total notification limit is cut off permanently, and other sockets keep receiving", () => {
  const said: FromThread[] = [];
  const notifier = createNotifier((message) => said.push(message), { socket: 4, total: 6 });
  const [greedy, modest, late] = [notifier.senderFor(1), notifier.senderFor(2), notifier.senderFor(3)];
  greedy("1234");
  expect(() => greedy("5")).toThrow();
  modest("12");
  expect(() => late("1")).toThrow();
  notifier.reset();
  expect(() => greedy("6")).toThrow();
  modest("3456");
  expect(said).toEqual([
    { type: "notification", socket: 1, text: "1234" },
    { type: "overflow", socket: 1 },
    { type: "notification", socket: 2, text: "12" },
    { type: "overflow", socket: 3 },
    { type: "notification", socket: 2, text: "3456" },
  ]);
});
