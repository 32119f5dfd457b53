import { expect, test } from "vitest";
import { IDLE_TICK_MS } from "@/lib/network/meshPort";
import {
  beat,
  createHeartbeat,
  health,
  heard,
  MEASURED_EVERY,
  PING_MS,
  probe,
  responded,
  SILENT_MS,
  STEADY_PING_MS,
  SUSPECT_MS,
  slownessOf,
  spoke,
} from "./heartbeat";

const TICK_MS = 500;

test("a new link sends a ping at once, and then every two seconds", () => {
  const heart = createHeartbeat(0);
  const pingedAtMs: number[] = [];
  for (let nowMs = 0; nowMs <= 3 * PING_MS; nowMs += TICK_MS) {
    if (beat(heart, nowMs) !== undefined) pingedAtMs.push(nowMs);
  }
  expect(pingedAtMs).toEqual([0, PING_MS, 2 * PING_MS, 3 * PING_MS]);
});

test.each([
  { seats: 4, rttMs: 1, everyMs: STEADY_PING_MS },
  { seats: 4, rttMs: 399, everyMs: PING_MS },
  { seats: 64, rttMs: 1, everyMs: STEADY_PING_MS },
])("a steady link with $seats seats and $rttMs ms pings every $everyMs ms", ({ seats, rttMs, everyMs }) => {
  const [heart, other] = [createHeartbeat(0), { ...createHeartbeat(0), slowness: slownessOf(seats) }];
  const pingedAtMs: number[] = [];
  for (let nowMs = 0; nowMs <= 2 * everyMs; nowMs += TICK_MS) {
    // The ping may come one slow pulse late.
    expect(health(other, nowMs + IDLE_TICK_MS, true)).toBe("well");
    const id = beat(heart, nowMs, slownessOf(seats), true);
    if (id === undefined) continue;
    pingedAtMs.push(nowMs);
    heard(other, nowMs);
    responded(heart, id, nowMs + rttMs);
  }
  expect(pingedAtMs).toEqual([0, everyMs, 2 * everyMs]);
});

test("outgoing messages replace pings, except those that measure RTT, and pings resume when idle", () => {
  const heart = createHeartbeat(0);
  const [measuredMs, lastMs] = [MEASURED_EVERY * PING_MS, (MEASURED_EVERY + 2) * PING_MS];
  const pingedAtMs: number[] = [];
  for (let nowMs = 0; nowMs <= lastMs + 2 * PING_MS; nowMs += TICK_MS) {
    if (nowMs <= lastMs) spoke(heart, nowMs);
    if (beat(heart, nowMs) !== undefined) pingedAtMs.push(nowMs);
  }
  expect(pingedAtMs).toEqual([0, measuredMs, lastMs + PING_MS, lastMs + 2 * PING_MS]);
});

test("a slow round trip is measured again with the next ping, however many messages go out", () => {
  const heart = createHeartbeat(0);
  responded(heart, beat(heart, 0) ?? -1, 399);
  spoke(heart, PING_MS);
  responded(heart, beat(heart, PING_MS) ?? -1, PING_MS + 3);
  expect(heart.rttMs).toBe(3);
  spoke(heart, 2 * PING_MS);
  expect(beat(heart, 2 * PING_MS)).toBeUndefined();
});

test.each([
  [0, "well"],
  [SUSPECT_MS - 1, "well"],
  [SUSPECT_MS, "suspect"],
  [SILENT_MS - 1, "suspect"],
  [SILENT_MS, "silent"],
] as const)("%i ms after a peer's last message, its health is rated '%s'", (silentMs, expected) => {
  const heart = createHeartbeat(0);
  heard(heart, 1_000);
  expect(health(heart, 1_000 + silentMs)).toBe(expected);
});

test("a pong updates the RTT, but does not reset the peer's liveness timeout", () => {
  const heart = createHeartbeat(0);
  const id = beat(heart, 1_000) ?? -1;
  responded(heart, id, 1_030);
  expect(heart.rttMs).toBe(30);
  expect(health(heart, SILENT_MS)).toBe("silent");
});

test("a pong for an outdated ping does not update the RTT", () => {
  const heart = createHeartbeat(0);
  const first = beat(heart, 0) ?? -1;
  beat(heart, PING_MS);
  responded(heart, first, PING_MS + 5);
  expect(heart.rttMs).toBeNull();
});

test("a node that wakes from sleep gives its peer time to respond instead of timing it out at once", () => {
  const heart = createHeartbeat(0);
  beat(heart, 0);
  beat(heart, 600_000);
  expect(health(heart, 600_000)).toBe("suspect");
  let nowMs = 600_000;
  for (; health(heart, nowMs) !== "silent"; nowMs += TICK_MS) beat(heart, nowMs);
  expect(nowMs).toBe(600_000 + SILENT_MS - SUSPECT_MS);
});

test("ping intervals and timeouts grow with the table's size, to four times as long at 64 seats", () => {
  expect([1, 8, 9, 32, 33, 64].map(slownessOf)).toEqual([1, 1, 2, 2, 3, 4]);
  const heart = { ...createHeartbeat(0), slowness: 4 };
  beat(heart, 0);
  expect([beat(heart, 4 * PING_MS - 1), beat(heart, 4 * PING_MS)]).toEqual([undefined, 2]);
  expect([SUSPECT_MS, SILENT_MS].map((ms) => health(heart, 4 * ms - 1))).toEqual(["well", "suspect"]);
  expect([SUSPECT_MS, SILENT_MS].map((ms) => health(heart, 4 * ms))).toEqual(["suspect", "silent"]);
});

test("a probe fails only on a link that delivers nothing, and allows for its round trip and for a stall of this side", () => {
  const hearts = [createHeartbeat(0), createHeartbeat(0), createHeartbeat(0), createHeartbeat(0)] as const;
  const [, busy, far, stalled] = hearts;
  for (const heart of hearts) probe(heart, 0);
  heard(busy, 1_400);
  far.rttMs = 400;
  beat(stalled, 2_000);
  expect(hearts.map((heart) => health(heart, 2_000))).toEqual(["suspect", "well", "well", "well"]);
  expect(hearts.map((heart) => health(heart, 3_500))).toEqual(["suspect", "well", "suspect", "suspect"]);
});
