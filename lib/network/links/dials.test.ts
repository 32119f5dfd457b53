import { describe, expect, test } from "vitest";
import { createDials, failed, held, isBanned, isDue, spend } from "./dials";
import type { PeerClass } from "./topology";

const MINUTE_MS = 60_000;

describe("rate limits for dialing peers (P23)", () => {
  test("allow 126 dials to validators at once and then one a second, but fewer dials to non-voting peers", () => {
    const dials = createDials();
    const made = (peerClass: PeerClass, nowMs: number): number =>
      Array.from({ length: 200 }, (_, at) => spend(dials, `${peerClass}${at}`, peerClass, nowMs)).filter(Boolean)
        .length;
    expect(made("observer", 0)).toBe(40);
    expect(made("seat", 0)).toBe(2 * 63);
    expect(made("seat", 999)).toBe(0);
    expect(made("seat", 1_000)).toBe(1);
    expect(made("seat", 1_000 + MINUTE_MS)).toBe(60);
    expect(made("observer", 14_999)).toBe(0);
    expect(made("observer", 10 * MINUTE_MS)).toBe(40);
    expect(made("seat", 1_000 * MINUTE_MS)).toBe(2 * 63);
  });

  test("allow each peer a burst of six dials and six a minute, and a refused dial is not charged", () => {
    const dials = createDials();
    const made = (nowMs: number) =>
      Array.from({ length: 20 }, () => spend(dials, "ada", "seat", nowMs)).filter(Boolean).length;
    expect(made(0)).toBe(6);
    expect(made(9_999)).toBe(0);
    expect(made(10_000)).toBe(1);
    expect(made(30_000)).toBe(2);
    expect(Array.from({ length: 14 }, (_, at) => spend(dials, `other${at}`, "seat", 30_000))).not.toContain(false);
  });

  test("let one neighbour reload eight times in twenty seconds", () => {
    const dials = createDials();
    const reloads = Array.from({ length: 8 }, (_, at) => spend(dials, "ada", "seat", at * 2_900));
    expect(reloads).not.toContain(false);
  });
});

describe("the backoff for an unreachable peer", () => {
  test("doubles after each failure, up to 30 s", () => {
    const dials = createDials();
    const pausesMs: number[] = [];
    for (let attempt = 0, nowMs = 0; attempt < 9; attempt++) {
      failed(dials, "ada", false, 1, nowMs);
      const failedAtMs = nowMs;
      while (!isDue(dials, "ada", nowMs)) nowMs += 100;
      pausesMs.push(nowMs - failedAtMs);
    }
    expect(pausesMs).toEqual([500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000]);
  });

  test("is jittered between half and all of its length", () => {
    for (const [chance, pauseMs] of [
      [0, 250],
      [0.5, 375],
      [1, 500],
    ] as const) {
      const dials = createDials();
      failed(dials, "ada", false, chance, 0);
      expect(isDue(dials, "ada", pauseMs - 1)).toBe(false);
      expect(isDue(dials, "ada", pauseMs)).toBe(true);
    }
  });

  test("is reset after a stable link", () => {
    const dials = createDials();
    for (let attempt = 0; attempt < 5; attempt++) failed(dials, "ada", false, 1, 0);
    held(dials, "ada");
    failed(dials, "ada", false, 1, 100_000);
    expect(isDue(dials, "ada", 100_500)).toBe(true);
  });
});

test("a misbehaving peer is banned for a minute, and for longer the next time, even if its link was stable in between", () => {
  const dials = createDials();
  failed(dials, "eve", true, 1, 0);
  expect(isBanned(dials, "eve", MINUTE_MS - 1)).toBe(true);
  expect(isBanned(dials, "eve", MINUTE_MS)).toBe(false);
  held(dials, "eve");
  failed(dials, "eve", true, 1, MINUTE_MS);
  expect(isBanned(dials, "eve", 3 * MINUTE_MS - 1)).toBe(true);
  for (let error = 0; error < 20; error++) failed(dials, "eve", true, 1, 3 * MINUTE_MS);
  expect(isBanned(dials, "eve", 13 * MINUTE_MS)).toBe(false);
});

test("a peer is never banned for failed dials alone", () => {
  const dials = createDials();
  for (let attempt = 0; attempt < 50; attempt++) failed(dials, "ada", false, 1, 0);
  expect(isBanned(dials, "ada", 1)).toBe(false);
});

test("dial state is kept for at most 256 peers", () => {
  const dials = createDials();
  for (let at = 0; at < 10_000; at++) failed(dials, `session${at}`, false, 1, 0);
  expect(dials.neighbours.size).toBe(256);
});
