/** A lesson: what one press of the presenter's button does, and what the phone shows. */
import { expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import { createLab } from "@/lib/page/state/lab/lab";
import { tabAt } from "@/lib/page/state/testing/testTab";
import type { Sight } from "@/lib/scenarios/play";
import { entered, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { moveOn, readScreen, screenOf, tapOf } from "./lesson";

const { roundStepper } = tabAt({ view: viewOf([]) });

/** A table with one seat, which can run only the first scenario. Calling `look` advances time. */
function createStage() {
  const facts: TraceFact[] = [entered()];
  let run: (() => void) | null = null;
  const sight = (): Sight => {
    const view = viewOf(facts);
    return { nowMs: view.at, view, cast: [0], liars: [], views: new Map([[0, view]]) };
  };
  const lab = createLab({ sight, perform: async () => null, exitIdle: () => undefined }, (_delayMs, next) => {
    run = next;
    return () => undefined;
  });
  const look = async () => {
    run?.();
    await sleep(0);
  };
  return { lab, facts, look };
}

test("one press of the presenter's button starts the first scenario, and the phone shows its status", async () => {
  const { lab, look } = createStage();
  expect(screenOf(lab, roundStepper)).toEqual({ title: null, said: "", state: "waiting", next: "Happy path" });
  moveOn(lab, roundStepper);
  await look();
  expect(screenOf(lab, roundStepper)).toMatchObject({
    title: "Happy path",
    state: "running",
    said: expect.stringMatching(/./),
  });
  expect(lab.store.getState().isAuto).toBe(false);
  // Pressing the button too early changes nothing.
  const before = lab.store.getState().play?.at;
  moveOn(lab, roundStepper);
  expect(lab.store.getState().play?.at).toBe(before);
  lab.clear();
});

test("the presenter's button continues a waiting step, or starts the next scenario after the end", () => {
  const { lab } = createStage();
  moveOn(lab, roundStepper);
  lab.store.setState({ isWaiting: true });
  expect(screenOf(lab, roundStepper).state).toBe("reading");
  moveOn(lab, roundStepper);
  expect(lab.store.getState().isWaiting).toBe(false);
  const { play } = lab.store.getState();
  if (play === null) return expect.fail("no scenario runs");
  lab.store.setState({ play: { ...play, state: "passed" } });
  expect(screenOf(lab, roundStepper)).toMatchObject({ title: "Happy path", state: "over" });
  const { next } = screenOf(lab, roundStepper);
  moveOn(lab, roundStepper);
  expect(screenOf(lab, roundStepper).title).toBe(next);
  lab.clear();
});

test("malformed messages between the phone and the presenting page are rejected", () => {
  expect(tapOf({ tap: "on", count: 3 })).toBe("on");
  expect(tapOf({ tap: "off", count: 3 })).toBeNull();
  expect(tapOf(null)).toBeNull();
  const screen = { title: "Happy path", said: "Block 1", state: "over", next: null };
  expect(readScreen(screen)).toEqual(screen);
  expect(readScreen({ ...screen, said: 7 })).toBeNull();
});
