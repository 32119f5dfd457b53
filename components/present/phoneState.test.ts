/** Tests the phone's state when the screen responds, ends the presentation, or disappears. */
import { expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import type { Screen } from "@/lib/network/signaling/remote";
import { ENDED } from "./lesson";
import { openPhone, type PhoneState } from "./phoneState";

const RUNNING: Screen = { title: "Happy path", said: "A block is proposed.", state: "running", next: null, taps: 1 };

/** A server that is always reachable, and a manual clock. */
function openPairing() {
  let nowMs = 0;
  let number = 0;
  const timers = new Set<{ readonly dueMs: number; readonly run: () => void }>();
  const taps: string[] = [];
  let answer: (response: Response) => void = () => undefined;
  const states: PhoneState[] = [];
  const fetch = (_url: string, { method, body }: RequestInit = {}) => {
    if (method !== "POST") return new Promise<Response>((resolve) => (answer = resolve));
    taps.push(JSON.parse(JSON.parse(String(body)).word).tap);
    return Promise.resolve(Response.json({}));
  };
  const phone = openPhone(
    {
      fetch: fetch as typeof globalThis.fetch,
      after(delayMs, run) {
        const timer = { dueMs: nowMs + delayMs, run };
        timers.add(timer);
        return () => void timers.delete(timer);
      },
    },
    "id",
    (state) => states.push(state),
  );
  const settle = () => sleep(0);
  return {
    phone,
    taps,
    state: () => states.at(-1),
    async say(word: Screen) {
      answer(Response.json({ number: ++number, word: JSON.stringify(word) }));
      await settle();
    },
    async pass(ms: number) {
      for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 500) {
        for (const timer of [...timers].filter(({ dueMs }) => dueMs <= nowMs)) {
          timers.delete(timer);
          timer.run();
        }
      }
      await settle();
    },
  };
}

test("the phone pings a silent presenting page, and reports when the page does not respond", async () => {
  const { say, pass, state, taps } = openPairing();
  await say(RUNNING);
  await pass(11_000);
  expect(taps).toEqual(["here", "here"]);
  expect(state()?.isUnheard).toBe(false);
  await say({ ...RUNNING, taps: 2 });
  await pass(9_000);
  expect(state()?.isUnheard).toBe(false);
  await pass(8_000);
  expect(state()).toMatchObject({ isUnheard: true, screen: { state: "running" } });
  // The phone keeps polling, and notices when the screen is back.
  await pass(11_000);
  expect(taps).toHaveLength(4);
  await say({ ...RUNNING, taps: 3 });
  expect(state()?.isUnheard).toBe(false);
});

test("the phone stops pinging once the presentation has ended", async () => {
  const { say, pass, state, taps } = openPairing();
  await say(RUNNING);
  await say(ENDED);
  await pass(60_000);
  expect(state()).toEqual({ screen: ENDED, isReached: true, isUnheard: false });
  expect(taps).toEqual(["here"]);
});
