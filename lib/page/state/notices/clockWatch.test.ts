import { expect, test } from "vitest";
import { createClockWatch } from "./clockWatch";

/** A device whose clock is right at first, and a server that answers after 200 ms. */
function device() {
  const told: number[] = [];
  const world = { realMs: 0, setByMs: 0, sleptMs: 0, isServerGone: false, asked: 0 };
  const look = createClockWatch({
    dateMs: () => world.realMs + world.setByMs,
    nowMs: () => world.realMs - world.sleptMs,
    emit: (aheadMs) => told.push(aheadMs),
    async askServer() {
      world.asked++;
      const serverMs = world.realMs + 100;
      world.realMs += 200;
      return world.isServerGone ? null : serverMs;
    },
  });
  return { world, told, look };
}

test.each([3_600_000, -3_600_000])("a clock jump of %i ms is reported once, and so is its correction", async (byMs) => {
  const { world, told, look } = device();
  world.setByMs = byMs;
  await look();
  await look();
  world.setByMs = 0;
  await look();
  // The 200 ms round trip may account for part of the measured offset.
  expect(told).toEqual([byMs > 0 ? byMs - 100 : byMs + 100, 0]);
});

test("a clock that does not jump causes no server requests", async () => {
  const { world, told, look } = device();
  for (let at = 0; at < 100; at++) {
    world.realMs += 5_000;
    world.setByMs += 1;
    await look();
  }
  expect([told, world.asked]).toEqual([[], 0]);
});

test("waking from sleep is not mistaken for a clock offset", async () => {
  const { world, told, look } = device();
  world.realMs += 3_600_000;
  world.sleptMs += 3_600_000;
  await look();
  expect(told).toEqual([0]);
});

test("the clock check is retried until the server responds", async () => {
  const { world, told, look } = device();
  world.setByMs = 60_000;
  world.isServerGone = true;
  await look();
  expect(told).toEqual([]);
  world.isServerGone = false;
  await look();
  expect(told).toEqual([59_900]);
});
