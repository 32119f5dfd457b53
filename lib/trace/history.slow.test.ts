import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import { createArchive } from "./archive";
import { createBackfill, type Kept } from "./backfill";
import { createHistory, SEGMENT_EVENTS_MAX, SEGMENTS_ARCHIVED_MAX, SEGMENTS_IN_MEMORY_MAX } from "./history";
import { BEFORE_ALL, reduce } from "./reduce";
import type { TraceEvent } from "./trace";

const IN_MEMORY = SEGMENT_EVENTS_MAX * SEGMENTS_IN_MEMORY_MAX;
/** One piece more than memory holds. */
const EVENTS = manyEvents(IN_MEMORY + SEGMENT_EVENTS_MAX + 1);
const folded = (seq: number) => EVENTS.slice(0, seq).reduce(reduce, BEFORE_ALL);

const raise = (error: DOMException): never => {
  throw error;
};

beforeAll(() => {
  vi.stubGlobal("IDBKeyRange", IDBKeyRange);
});

describe("a tab's history of events and UI states", () => {
  test("returns recent states from memory synchronously, and loads older states from IndexedDB", async () => {
    const history = createHistory(createArchive(new IDBFactory(), "page", () => 1));
    history.take(EVENTS);
    expect(history.range()).toEqual({ first: 1, last: EVENTS.length });
    expect(history.stateAt(EVENTS.length)).toEqual(folded(EVENTS.length));
    expect(history.stateAt(400)).toBeUndefined();
    expect(await history.load(400)).toEqual(folded(400));
    expect(history.eventAt(399)).toEqual(EVENTS[398]);
    expect(await history.pieceBefore(401)).toEqual({ base: BEFORE_ALL, events: EVENTS.slice(0, 400) });
    expect(await history.pieceBefore(1)).toBeNull();
    expect(history.marks().map(({ seq }) => seq)).toEqual(
      EVENTS.filter(({ type }) => type === "entered").map(({ seq }) => seq),
    );
  });

  test("caches a state that the page supplies only if that state is for the latest event", () => {
    const history = createHistory(null);
    const marked = (seq: number) => ({ ...folded(seq), storageFull: true });
    history.take(EVENTS.slice(0, SEGMENT_EVENTS_MAX - 10));
    history.offer(marked(SEGMENT_EVENTS_MAX - 5));
    history.offer(folded(SEGMENT_EVENTS_MAX - 10));
    history.take(EVENTS.slice(SEGMENT_EVENTS_MAX - 10, 2 * SEGMENT_EVENTS_MAX));
    expect(history.stateAt(SEGMENT_EVENTS_MAX + 1)).toEqual(folded(SEGMENT_EVENTS_MAX + 1));
    history.offer(marked(2 * SEGMENT_EVENTS_MAX));
    history.take(EVENTS.slice(2 * SEGMENT_EVENTS_MAX, 2 * SEGMENT_EVENTS_MAX + 1));
    expect(history.stateAt(2 * SEGMENT_EVENTS_MAX + 1)?.storageFull).toBe(true);
  });

  test("discards the cached state when the node restarts", () => {
    const history = createHistory(null);
    history.take(EVENTS.slice(0, 500));
    history.offer({ ...folded(500), storageFull: true });
    history.restart(BEFORE_ALL);
    history.take(EVENTS.slice(0, SEGMENT_EVENTS_MAX + 1));
    expect(history.stateAt(SEGMENT_EVENTS_MAX + 1)).toEqual(folded(SEGMENT_EVENTS_MAX + 1));
  });

  test.each([
    ["without IndexedDB", null],
    ["if opening IndexedDB throws", { open: () => raise(new DOMException("denied", "SecurityError")) }],
  ])("%s, loading an old state returns null", async (_where, databases) => {
    const history = createHistory(createArchive(databases as IDBFactory | null, "page", () => 1));
    history.take(EVENTS);
    expect(await history.load(400)).toBeNull();
    expect(await history.pieceBefore(401)).toBeNull();
  });

  test("P23: keeps a bounded amount in IndexedDB, and deletes other tabs' events after a day", async () => {
    const databases = new IDBFactory();
    const archive = createArchive(databases, "old", () => 1);
    for (let piece = 0; piece <= SEGMENTS_ARCHIVED_MAX; piece++) archive.put(piece, { base: BEFORE_ALL, events: [] });
    expect(await archive.get(0)).toBeNull();
    expect(await archive.get(1)).not.toBeNull();
    const later = createArchive(databases, "new", () => 25 * 60 * 60 * 1_000);
    later.put(1, { base: BEFORE_ALL, events: [] });
    expect(await later.get(1)).not.toBeNull();
    expect(await archive.get(1)).toBeNull();
  });

  test("is empty after a restart", () => {
    const history = createHistory(createArchive(null, "page", () => 1));
    history.take(EVENTS.slice(0, 10));
    history.restart(BEFORE_ALL);
    expect(history.range()).toEqual({ first: 1, last: 0 });
    history.take(EVENTS.slice(0, 1));
    expect(history.stateAt(1)).toEqual(folded(1));
  });
});

describe("the backfill of events that the page missed", () => {
  /** A worker that keeps events from `first` on. */
  function stage(first = 1) {
    const history = createHistory(createArchive(null, "page", () => 1));
    const asked: number[] = [];
    const listed: number[] = [];
    const ask = (fromSeq: number): Promise<Kept> => {
      asked.push(fromSeq);
      return Promise.resolve({ events: EVENTS.slice(Math.max(fromSeq, first) - 1, 60), base: folded(first - 1) });
    };
    const backfill = createBackfill(history, BEFORE_ALL, ask, (events: readonly TraceEvent[]) =>
      listed.push(...events.map(({ seq }) => seq)),
    );
    return { history, backfill, asked, listed };
  }
  const settle = () => new Promise((resolve) => setImmediate(resolve));

  test("requests the missing events from the worker once", async () => {
    const { history, backfill, asked, listed } = stage();
    backfill.take(EVENTS.slice(0, 5));
    backfill.reach(40);
    backfill.take(EVENTS.slice(50, 55));
    await settle();
    backfill.take(EVENTS.slice(55, 62));
    expect(asked).toEqual([6]);
    expect(history.range()).toEqual({ first: 1, last: 62 });
    expect(listed).toEqual(EVENTS.slice(0, 62).map(({ seq }) => seq));
    expect(history.stateAt(62)).toEqual(folded(62));
  });

  test("starts the history at the worker's oldest event if the worker has dropped earlier events", async () => {
    const { history, backfill } = stage(30);
    backfill.reach(60);
    await settle();
    expect(history.range()).toEqual({ first: 30, last: 60 });
    expect(history.stateAt(60)).toEqual(folded(60));
  });

  test("ignores a response to a request from before a restart", async () => {
    const { history, backfill } = stage();
    backfill.reach(60);
    backfill.restart();
    await settle();
    expect(history.range().last).toBe(0);
  });
});
