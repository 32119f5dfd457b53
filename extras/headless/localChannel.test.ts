import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { openLocalChannel } from "./localChannel";

test("messages are queued until a handler is set, and are delivered asynchronously, in order and without copying", async () => {
  const { port1, port2 } = openLocalChannel();
  const [first, second, heard] = [{}, {}, [] as unknown[]];
  port1.postMessage(first, []);
  await nextTurn();
  port2.onmessage = ({ data }) => heard.push(data);
  port1.postMessage(second, []);
  expect(heard).toEqual([]);
  await nextTurn();
  expect(heard.map((message) => [first, second].indexOf(message as object))).toEqual([0, 1]);
});

test("closing one end stops both directions, after the messages that were posted before", async () => {
  const { port1, port2 } = openLocalChannel();
  const heard: unknown[] = [];
  for (const port of [port1, port2]) port.onmessage = ({ data }) => heard.push(data);
  port1.postMessage("before", []);
  port1.close();
  for (const port of [port1, port2]) port.postMessage("after", []);
  await nextTurn();
  expect(heard).toEqual(["before"]);
});
