/** Every server hears every browser, and knows when it may have missed one. */
import { beforeEach, expect, test } from "vitest";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { StreamKey } from "@/lib/server/rooms/entry";
import { createSigns, type Signs } from "./signs";

const key = (n: number): StreamKey => n.toString(16).padStart(32, "0") as StreamKey;
const session = (n: number): SessionId => n.toString(16).padEnd(64, "0") as SessionId;

let nowMs: number;
let isAway: boolean;
let servers: readonly Signs[];
let heard: string[];
let payloads: string[];

beforeEach(() => {
  [nowMs, isAway, heard, payloads] = [100_000, false, [], []];
  const server = (name: string): Signs =>
    createSigns({
      clock: { now: () => nowMs },
      monotonicMs: () => nowMs,
      async notify(told) {
        if (isAway) throw new Error("the database is away");
        payloads.push(...told);
        for (const payload of told) for (const other of servers) other.hear(payload);
      },
      onSign: (stream, isAlive) => {
        const alive = [1, 2, 3].filter((n) => isAlive(session(n)));
        heard.push(`${name} hears ${alive.join(" and ")} of ${Number(`0x${stream}`)}`);
      },
    });
  servers = [server("one"), server("two")];
});

test("a keep-alive sent to one server reaches every server once", async () => {
  const [one] = servers as readonly [Signs];
  one.say(key(7), [session(1)]);
  one.say(key(7), [session(3)]);
  await one.emit();
  await one.emit();
  expect(heard).toEqual(["one hears 1 and 3 of 7", "two hears 1 and 3 of 7"]);
});

test("keep-alives are published again after a database failure", async () => {
  const [one] = servers as readonly [Signs];
  isAway = true;
  one.say(key(7), [session(1)]);
  await one.emit();
  isAway = false;
  one.say(key(7), [session(2)]);
  await one.emit();
  expect(heard).toContain("two hears 1 and 2 of 7");
});

test("the keep-alives of 2,000 browsers are batched into notifications under 8,000 bytes", async () => {
  const [one] = servers as readonly [Signs];
  for (let n = 0; n < 2_000; n++) one.say(key(n), [session(1), session(2)]);
  await one.emit();
  expect(new Set(heard.filter((line) => line.startsWith("two"))).size).toBe(2_000);
  expect(Math.max(...payloads.map(({ length }) => length))).toBeLessThan(8_000);
  expect(payloads.length).toBeLessThan(20);
});

test("a server that missed database notifications treats its keep-alive history as complete only from the next notification", async () => {
  const [one, two] = servers as readonly [Signs, Signs];
  expect(one.sinceMs()).toBeUndefined();
  await two.emit();
  const atFirst = nowMs;
  for (let s = 0; s < 20; s++) {
    nowMs += 1_000;
    await two.emit();
  }
  expect(one.sinceMs()).toBe(atFirst);
  one.missed();
  expect(one.sinceMs()).toBeUndefined();
  await two.emit();
  expect([one.sinceMs(), two.sinceMs()]).toEqual([nowMs, atFirst]);
  nowMs += 6_000;
  expect(two.sinceMs()).toBeUndefined();
});
