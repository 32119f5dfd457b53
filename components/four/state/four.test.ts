import { describe, expect, test, vi } from "vitest";
import { createStore } from "zustand/vanilla";
import { present } from "@/lib/base/assert";
import { storeNameOf } from "@/lib/base/storeNames";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { EDGE_CASES } from "@/lib/page/state/actions/edgeCases";
import type { Guest, Report } from "@/lib/page/state/four/quarter";
import { fourPath, isOwnFour, keyStartsIn } from "@/lib/page/state/joining/fourAddress";
import { EDGE_BUTTONS } from "@/lib/page/state/lab/edgeButtons";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { createHistory } from "@/lib/trace/history";
import { createFour, quarterName } from "./four";
import { type KeyPress, pressKey } from "./keys";
import { createSamples, UNASKED_MS } from "./samples";
import { isSplit } from "./split";
import type { HeldTogether, Stepper } from "./stepper";

const CODE = "7QK4MZ2X";
const keyOf = (index: number) => String(index).repeat(64) as PublicKey;
const STARTS = [0, 1, 2, 3].map((index) => keyOf(index).slice(0, 8));

function createClock() {
  let nowMs = 0;
  const timers = new Map<() => void, number>();
  return {
    timers,
    dateMs: () => nowMs,
    after(delayMs: number, run: () => void) {
      timers.set(run, nowMs + delayMs);
      return () => void timers.delete(run);
    },
    pass(seconds: number) {
      for (let second = 0; second < seconds; second++) {
        nowMs += 1_000;
        for (const [run, dueMs] of [...timers]) if (dueMs <= nowMs && timers.delete(run)) run();
      }
    },
  };
}

/** Four quarters whose frames have reported. The seats in `inTabs` answer as other tabs do. */
function open(reporting = [...STARTS.keys()]) {
  const clock = createClock();
  const inTabs = new Set<PublicKey>();
  let answer = (_key: PublicKey): void => undefined;
  const four = createFour(STARTS, {
    after: clock.after,
    samples: createSamples(CODE, null, clock),
    openTab: () => undefined,
    listen(onHeld) {
      answer = onHeld;
      return { ask: () => inTabs.forEach(onHeld), release: (key) => void inTabs.delete(key), close: () => undefined };
    },
  });
  const host = (index: number) => present(four.hosts[index], "a quarter");
  const emit = (index: number, changes: Partial<Report> = {}): void =>
    host(index).emit({
      ...{ signingKey: keyOf(index), name: "Ada", hasLeft: false, height: 8, shownHeight: 8, takesTransactions: true },
      ...{ validators: [], isPaused: false, hasRound: true, cuts: [] },
      ...{ table: { name: "Demo", identity: "" }, obstacle: null, playing: null, whyEnded: null, ...changes },
    });
  for (const index of reporting) emit(index);
  const places = () => four.store.getState().quarters.map(({ place }) => place);
  return { four, clock, inTabs, host, emit, places, answer: (key: PublicKey) => answer(key) };
}

const guestWith = (changes: Partial<Guest>): Guest => ({
  ...{ recording: { history: createHistory(null), payments: { typed: () => [], read: async () => undefined } } },
  ...{ show: () => undefined, newestRound: () => null, pay: () => undefined, row: () => [], play: () => null },
  ...{ isCutOff: () => false, split: async () => undefined, ...changes },
});

describe("an edge case that the upper left quarter plays", () => {
  const playing = { id: "committer-silent", wait: null, isPending: true };
  const PAUSED = { isPaused: true, obstacle: "Paused." };
  function begin() {
    const page = open([]);
    const started: string[] = [];
    for (const index of STARTS.keys()) {
      const play: Guest["play"] = (id, keepsPauses) => {
        if (id !== null) started.push(`${id} in ${index}${keepsPauses ? ", keeping pauses" : ""}`);
        return null;
      };
      page.host(index).attach(guestWith({ play }));
      page.emit(index);
    }
    page.four.play(playing.id);
    page.emit(0, { playing });
    return { ...page, started, error: () => page.four.store.getState().edgeError };
  }

  test.each<[string, (page: ReturnType<typeof begin>) => void]>([
    ["paused", ({ emit }) => emit(0, { playing, ...PAUSED })],
    ["closed", ({ host }) => host(0).close()],
    ["moved to a tab", ({ host }) => host(0).moveToTab()],
    ["reloaded", ({ host }) => host(0).attach(null)],
  ])("goes on in the next quarter if the first is %s", async (_, lose) => {
    const page = begin();
    lose(page);
    await vi.waitFor(() => expect(page.started).toHaveLength(2), { interval: 1 });
    expect(page.started).toEqual(["committer-silent in 0", "committer-silent in 1, keeping pauses"]);
    expect(page.error()).toBeNull();
  });

  test("is not played again after its round has failed", async () => {
    const { emit, host, started } = begin();
    emit(0, { playing: { ...playing, isPending: false } });
    host(0).close();
    await new Promise(setImmediate);
    expect(started).toHaveLength(1);
  });

  test("says why it has ended if no quarter can take over, until the next press", async () => {
    const { four, emit, host, error } = begin();
    for (const index of [1, 2, 3]) emit(index, PAUSED);
    host(0).close();
    await vi.waitFor(() => expect(error()).toMatch(/^“Fails to commit” has ended early\. It needs a/), { interval: 1 });
    four.play(null);
    expect(error()).toBeNull();
  });

  test("says why its scenario has given up", () => {
    const { emit, error } = begin();
    emit(0, { whyEnded: "its fault expired" });
    expect(error()).toBe("“Fails to commit” has ended early. Reason: its fault expired.");
  });
});

test("while every quarter has its seat, the page has no timer but the end of the payments", () => {
  const { four, clock } = open();
  four.samples.set(false);
  clock.pass(1);
  expect(clock.timers.size).toBe(0);
});

test("after a reload, a quarter whose seat runs in a tab has its validator's name", () => {
  const { four, emit, answer } = open([]);
  answer(keyOf(2));
  expect(quarterName(four.store.getState(), 2)).toBe("Quarter 3");
  emit(0, { validators: [{ keyStart: "22222222", name: "Vivid Vole" }] });
  expect(quarterName(four.store.getState(), 2)).toBe("Vivid Vole");
});

test("a quarter follows its seat into a tab, and is closed when that tab closes", () => {
  const { clock, inTabs, host, places } = open();
  host(1).moveToTab();
  clock.pass(10);
  expect(places(), "while the tab loads").toEqual(["here", "tab", "here", "here"]);
  inTabs.add(keyOf(1));
  clock.pass(60);
  expect(places()[1]).toBe("tab");
  inTabs.clear();
  clock.pass(4);
  expect(places()[1]).toBe("closed");
});

test("taking a seat back makes its tab leave, and a late answer of that tab changes nothing", () => {
  const { four, clock, inTabs, host, places, answer } = open();
  host(1).close();
  inTabs.add(keyOf(1));
  clock.pass(1);
  four.reopen(1);
  answer(keyOf(1));
  expect([inTabs.size, places()[1]]).toEqual([0, "here"]);
});

test("a frame that only watches is unloaded if a tab has its seat, and otherwise stays to say why", () => {
  const { clock, inTabs, emit, places } = open();
  for (const index of [0, 1]) emit(index, { signingKey: null });
  inTabs.add(keyOf(1));
  clock.pass(10);
  expect(places()).toEqual(["here", "tab", "here", "here"]);
});

test("an enlarged quarter whose validator leaves is closed, and gives the window back", () => {
  const { four, host, emit, places } = open();
  host(2).enlarge(true);
  emit(2, { hasLeft: true });
  expect([places()[2], four.store.getState().enlarged]).toEqual(["closed", null]);
});

test("one quarter pays after each height, in turns, and never one that is paused, closed or behind", () => {
  const { four, host, emit } = open();
  function payers(running: readonly number[], heights: readonly number[]): number[][] {
    return heights.map((height) => {
      for (const index of running) emit(index, { height });
      return four.hosts.flatMap(({ index, paysAfter }) => (paysAfter(height) ? [index] : []));
    });
  }
  expect(payers([0, 1, 2, 3], [20, 21, 22, 23, 23])).toEqual([[0], [1], [2], [3], []]);
  emit(0, { takesTransactions: false });
  host(1).close();
  emit(2, { height: 5 });
  expect(payers([3], [24, 25, 26, 27])).toEqual([[3], [3], [3], [3]]);
});

test("sample payments end ten minutes after the first load, whatever was reloaded meanwhile", () => {
  const [clock, memory] = [createClock(), memoryStorage()];
  createSamples(CODE, memory, clock).close();
  clock.pass(UNASKED_MS / 1_000 - 1);
  const { store } = createSamples(CODE, memory, clock);
  expect(store.getState()).toBe(true);
  clock.pass(1);
  expect([store.getState(), createSamples(CODE, memory, clock).store.getState()]).toEqual([false, false]);
});

test("sample payments give way to the person's transaction, unless the person has switched them on", () => {
  const [clock, memory] = [createClock(), memoryStorage()];
  const samples = createSamples(CODE, memory, clock);
  samples.giveWay();
  expect(samples.store.getState()).toBe(false);
  samples.set(true);
  samples.giveWay();
  clock.pass(UNASKED_MS / 1_000);
  expect([samples.store.getState(), createSamples(CODE, memory, clock).store.getState()]).toEqual([true, true]);
});

test("the address keeps each seat at its place, also before every quarter has a key", () => {
  for (const starts of [STARTS, [null, "11111111", null, null], [null, null, null, null]])
    expect(keyStartsIn(new URL(fourPath(CODE, starts), "http://table.invalid").search)).toEqual(starts);
  expect(keyStartsIn("?seats=x,AAAAAAAA,1,bbbbbbbb).,cccccccc")).toEqual([null, "aaaaaaaa", null, "bbbbbbbb"]);
});

test.each([
  ["the creator of a new table", [], [], true, true],
  ["a visitor of a new table", [], [], false, false],
  ["a browser with one of the seats", STARTS, [storeNameOf(CODE, keyOf(2))], false, true],
  ["a browser with another seat", STARTS, [storeNameOf(CODE, keyOf(7))], true, false],
  ["a browser that cannot list its databases", STARTS, null, false, true],
])("the address opens four frames or one page for %s", (_, starts, stored, isCreator, isOwn) => {
  expect(isOwnFour(CODE, starts, stored, isCreator)).toBe(isOwn);
});

test("the buttons of the edge cases name their scenarios", () => {
  expect(EDGE_CASES.map(({ scenario: { id }, label, sign }) => ({ id, label, sign }))).toEqual(EDGE_BUTTONS);
});

test("the table is split only while every link between the upper and the lower quarters is cut at one end", () => {
  const { four, emit } = open();
  // The quarters are not in seat order: the upper ones have the seats 3 and 1.
  const validators = [2, 1, 3, 0].map((index) => ({ keyStart: STARTS[index] ?? "", name: "" }));
  const splitBy = (...cuts: Report["cuts"]): boolean => {
    emit(0, { validators, cuts });
    return isSplit(four.store.getState());
  };
  expect(splitBy({ seat: 3, seats: [0, 2] }, { seat: 1, seats: [0, 2] })).toBe(true);
  expect(splitBy({ seat: 3, seats: [0, 2] }, { seat: 0, seats: [1] })).toBe(false);
  expect(splitBy({ seat: 0, seats: [2, 3] }, { seat: 1, seats: [2, 3] })).toBe(false);
});

test("a quarter that loads at a split table gets its cut, and the table counts as split meanwhile", () => {
  const { four, host, emit } = open();
  const validators = STARTS.map((keyStart) => ({ keyStart, name: "" }));
  const cut: number[] = [];
  const attach = (index: number, isCutOff: boolean): void =>
    host(index).attach(guestWith({ isCutOff: () => isCutOff, split: async () => void cut.push(index) }));
  attach(0, true);
  emit(0, {
    validators,
    cuts: [
      { seat: 0, seats: [2, 3] },
      { seat: 2, seats: [0, 1] },
    ],
  });
  cut.length = 0;
  for (const index of [1, 3]) host(index).close();
  expect(isSplit(four.store.getState())).toBe(true);
  four.reopen(3);
  attach(3, false);
  for (const height of [8, 9]) emit(3, { validators, height });
  expect(cut).toEqual([3]);
});

test.each([
  [" ", "button", false, ["freeze"]],
  [" ", "textarea", false, []],
  ["ArrowRight", "button", false, []],
  ["ArrowRight", "button", true, ["step 1"]],
  ["PageUp", "button", true, ["step -1"]],
  ["ArrowRight", "[role=dialog]", true, []],
  [" ", "[data-steps] button", true, []],
  ["Escape", "button", true, ["live"]],
])("the key “%s” in a %s, with a held round: %s, does %j once", (key, place, isHeld, wanted) => {
  const done: string[] = [];
  const stepper: Stepper = {
    store: createStore(() => (isHeld ? ({ at: 0 } as HeldTogether) : null)),
    freeze: () => done.push("freeze"),
    step: (step) => done.push(`step ${step}`),
    live: () => done.push("live"),
    hold: () => undefined,
    forget: () => undefined,
  };
  const target = Object.assign(new EventTarget(), { closest: (all: string) => all.split(", ").includes(place) });
  const keys = { shiftKey: false, altKey: false, ctrlKey: false, metaKey: false, repeat: false };
  const ignore = { preventDefault: () => undefined, stopPropagation: () => undefined };
  for (const type of ["keydown", "keyup"])
    pressKey({ type, key, target, ...keys, ...ignore } satisfies KeyPress, stepper);
  expect(done).toEqual(wanted);
});
