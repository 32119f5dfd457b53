import { expect, test } from "vitest";
import { holdByChannel } from "./browserSeats";

test("exactly one of several tabs that request a lock together gets it, and the other requests fail at once or time out", async () => {
  const releases = await Promise.all(Array.from({ length: 5 }, () => holdByChannel("crowd", 0)));
  const held = releases.filter((release) => release !== null);
  expect(held).toHaveLength(1);
  expect(await holdByChannel("crowd", 700)).toBeNull();
  held[0]?.();
});

test("a waiting tab gets the lock when it is released, and a tab that stalls does not get it before", async () => {
  const first = await holdByChannel("waited for", 0);
  const second = holdByChannel("waited for", Number.POSITIVE_INFINITY);
  await new Promise(setImmediate);
  const third = holdByChannel("waited for", 0);
  // This thread stalls for longer than the time to answer, so its timers are due before any message is delivered.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 550);
  expect(await third).toBeNull();
  first?.();
  const release = await second;
  expect(release).not.toBeNull();
  release?.();
});

test("locks with different names can be held at the same time", async () => {
  const [one, other] = await Promise.all([holdByChannel("one", 0), holdByChannel("other", 0)]);
  expect(one).not.toBeNull();
  expect(other).not.toBeNull();
  one?.();
  other?.();
});
