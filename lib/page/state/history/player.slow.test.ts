import { IDBFactory, IDBKeyRange, IDBObjectStore } from "fake-indexeddb";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { createArchive } from "@/lib/trace/archive";
import { createHistory, SEGMENT_EVENTS_MAX, SEGMENTS_IN_MEMORY_MAX } from "@/lib/trace/history";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { counted, drawn, entered, peerUp, tableOf } from "@/lib/trace/testing/samples";
import { manyEvents, numbered } from "@/lib/trace/testing/testFacts";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import { createTabStore } from "@/lib/validator/session/store";
import { createPlayer } from "./player";

const LINKS: TraceFact = { type: "links", links: [] };
const STORY: readonly TraceFact[] = [
  entered(0),
  drawn(2),
  LINKS,
  counted("nullify", 1),
  entered(1, "nullified"),
  drawn(3, 1),
  entered(0, "decided", 2),
  counted("attest", 2),
];

/** A tab that has recorded the events of `STORY`, with a manual clock. */
function stage(hasLive = true, events: readonly TraceEvent[] = numbered(STORY)) {
  const history = createHistory(createArchive(new IDBFactory(), "page", () => 0));
  history.take(events);
  const last = history.range().last;
  const view = history.stateAt(last);
  const tab = createTabStore({ ...initialPageState("7QK4MZ2X", "Ada", null), ...(view && { view }) });
  let nowMs = 50_000;
  let due: (() => void)[] = [];
  const clock = {
    dateMs: () => nowMs,
    after(_ms: number, run: () => void) {
      due.push(run);
      return () => {
        due = due.filter((it) => it !== run);
      };
    },
  };
  const displayed = createDisplayedView(tab, clock);
  const player = createPlayer(history, displayed, clock, hasLive);
  return {
    player,
    displayed,
    at: () => displayed.store.getState().view.seq,
    mode: () => player.store.getState().mode,
    settle: () => new Promise<void>((resolve) => setImmediate(resolve)),
    async pass(ms: number) {
      nowMs += ms;
      const now = due;
      due = [];
      for (const run of now) run();
      await new Promise<void>((resolve) => setImmediate(resolve));
    },
  };
}

beforeAll(() => {
  vi.stubGlobal("IDBKeyRange", IDBKeyRange);
});

describe("the history player", () => {
  test("steps by event, by round and by failure, and skips link statistics", async () => {
    const { player, at, settle } = stage();
    const steps: [() => void, number][] = [
      [() => player.stepEvent(-1), 7],
      [() => player.stepRound(-1), 5],
      [() => player.stepEvent(-1), 4],
      [() => player.stepEvent(-1), 2],
      [() => player.stepRound(-1), 1],
      [() => player.stepFailure(1), 5],
      [() => player.stepRound(1), 7],
      [() => player.stepFailure(-1), 5],
    ];
    for (const [step, want] of steps) {
      step();
      await settle();
      expect(at()).toBe(want);
    }
  });

  test("pauses, plays at the chosen speed, and goes live after the newest event", async () => {
    const { player, at, mode, pass, displayed } = stage();
    await player.seek(1);
    expect([mode(), at(), displayed.nowMs()]).toEqual(["held", 1, 1_000]);
    player.setSpeed(0.1);
    player.toggle();
    expect(mode()).toBe("playing");
    await pass(25);
    expect([at(), displayed.nowMs()]).toEqual([3, 1_002.5]);
    player.toggle();
    await pass(1_000);
    expect([mode(), at()]).toEqual(["held", 3]);
    player.toggle();
    await pass(1_000);
    expect([mode(), displayed.store.getState().held]).toEqual(["live", false]);
  });

  test("plays across the boundaries of archived segments", async () => {
    const events = manyEvents((SEGMENTS_IN_MEMORY_MAX + 3) * SEGMENT_EVENTS_MAX);
    const { player, at, mode, pass } = stage(true, events);
    await player.seek(SEGMENT_EVENTS_MAX - 10);
    player.toggle();
    for (let step = 0; step < 200 && at() < 2 * SEGMENT_EVENTS_MAX + 500; step++) await pass(50);
    expect(mode()).toBe("playing");
    expect(at()).toBeGreaterThanOrEqual(2 * SEGMENT_EVENTS_MAX + 500);
  });

  test("pauses when a segment is missing from the archive", async () => {
    const { player, mode, pass } = stage(true, manyEvents((SEGMENTS_IN_MEMORY_MAX + 3) * SEGMENT_EVENTS_MAX));
    await player.seek(SEGMENT_EVENTS_MAX - 10);
    const gone = vi.spyOn(IDBObjectStore.prototype, "get").mockImplementation(() => {
      throw new DOMException("gone", "NotFoundError");
    });
    player.toggle();
    for (let step = 0; step < 10; step++) await pass(50);
    gone.mockRestore();
    expect(mode()).toBe("held");
  });

  test("goes back to the beginning of the table, not into the lobby", async () => {
    const tip = { height: 0, id: BEFORE_ALL.tip.id };
    const began: TraceFact = { type: "began", table: tableOf(), seat: 0, tip, logSize: 0, blocks: [] };
    const { player, at, displayed, settle } = stage(true, numbered([peerUp(1), peerUp(2), began, ...STORY]));
    expect(await player.seek(1)).toBe(true);
    expect(at()).toBe(3);
    player.stepEvent(-1);
    await settle();
    expect(at()).toBe(3);
    expect(displayed.store.getState().view.table).toEqual(tableOf());
  });

  test("refuses to seek to an event that was not recorded", async () => {
    const { player, mode } = stage();
    expect(await player.seek(9)).toBe(false);
    expect(mode()).toBe("live");
  });

  test("pauses at the last event of a saved history instead of going live", async () => {
    const { player, at, mode, settle } = stage(false);
    player.live();
    await settle();
    expect([mode(), at()]).toEqual(["held", 8]);
  });
});
