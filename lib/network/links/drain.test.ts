/** What is known of a channel's buffer, and how often the channel is asked for it. */
import { expect, test } from "vitest";
import type { DataChannel } from "@/lib/network/meshPort";
import { watchBuffer } from "./drain";
import { BUFFER_LOW_BYTES } from "./frames";
import { createVirtualTime } from "./testing/virtualTime";

/** A channel as in Node, without an event for a buffer that has drained. */
function createChannel() {
  const about = { waiting: 0, asked: 0 };
  const channel = {
    get bufferedAmount() {
      about.asked++;
      return about.waiting;
    },
  } as DataChannel;
  return { about, channel };
}

test("a data channel's bufferedAmount is polled only while the unsent bytes may exceed the low-water mark", async () => {
  const time = createVirtualTime(1);
  const { about, channel } = createChannel();
  let drained = 0;
  const buffer = watchBuffer(
    channel,
    time.after,
    () => false,
    () => drained++,
  );
  for (let sent = 0; sent < BUFFER_LOW_BYTES; sent += 1_024) {
    buffer.sent(1_024);
    expect(buffer.bytes).toBe(sent + 1_024);
  }
  expect(about.asked).toBe(0);
  about.waiting = BUFFER_LOW_BYTES + 1;
  buffer.sent(1);
  expect(buffer.bytes).toBe(BUFFER_LOW_BYTES + 1);
  await time.runUntil(100);
  expect(drained).toBe(0);
  about.waiting = 7;
  await time.runUntil(200);
  expect([drained, buffer.bytes]).toEqual([1, 7]);
});
