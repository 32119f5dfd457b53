import { expect, test, vi } from "vitest";
import { createListeners } from "@/lib/base/listeners";
import type { Mode } from "@/lib/trace/trace";
import { followSeatClaim } from "./activeSession";
import { initialState } from "./state";
import { createTabStore } from "./store";

function open() {
  const store = createTabStore(initialState("7QK4MZ2X", "Ada", null));
  const rivals = createListeners<void>(vi.fn());
  const announced: boolean[] = [];
  const claim = followSeatClaim(store, { onRival: rivals.add }, () => announced.push(claim.isReleased()));
  const enter = (mode: Mode) => store.setState({ view: { ...store.getState().view, mode } });
  return { store, claim, announced, enter, meetRival: rivals.emit };
}

test.each<readonly [Mode, boolean, boolean]>([
  [{ type: "observing", why: "another-signer" }, true, true],
  [{ type: "observing", why: "memory-lost" }, false, true],
  [{ type: "halted" }, false, true],
  [{ type: "stopped", code: "crash", detail: "" }, false, true],
  [{ type: "observing", why: "replaced" }, false, false],
  [{ type: "validating" }, false, false],
])("P26: in the mode %j, the seat is released without a rival: %s, and with one: %s", (mode, alone, withRival) => {
  const { claim, enter, meetRival } = open();
  enter(mode);
  expect(claim.isReleased()).toBe(alone);
  meetRival();
  expect(claim.isReleased()).toBe(withRival);
});

test("P26: a validator reports a rival, answers it once, and claims its seat again when it votes again", () => {
  const { store, announced, enter, meetRival } = open();
  meetRival();
  meetRival();
  expect(store.getState().trouble?.detail).toContain("another process");
  enter({ type: "observing", why: "memory-lost" });
  enter({ type: "paused" });
  expect(announced).toEqual([false, true]);
  enter({ type: "validating" });
  expect(announced).toEqual([false, true, false]);
});
