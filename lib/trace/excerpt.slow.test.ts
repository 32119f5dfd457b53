import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import { createArchive } from "./archive";
import { EXCERPT_EVENTS_MAX, excerptAround, excerptUntil } from "./excerpt";
import { createHistory, SEGMENT_EVENTS_MAX, SEGMENTS_IN_MEMORY_MAX } from "./history";

const IN_MEMORY = SEGMENT_EVENTS_MAX * SEGMENTS_IN_MEMORY_MAX;
/** Twelve pieces more than memory holds, and a part of one. */
const EVENTS = manyEvents(IN_MEMORY + 12 * SEGMENT_EVENTS_MAX + 321);

beforeAll(() => {
  vi.stubGlobal("IDBKeyRange", IDBKeyRange);
});

function historyOf(databases: IDBFactory | null = new IDBFactory()) {
  const history = createHistory(createArchive(databases, "page", () => 1));
  history.take(EVENTS);
  return history;
}

describe("an excerpt of a tab's event history", () => {
  test.each([
    ["read from IndexedDB", 9_500],
    ["read partly from IndexedDB and partly from memory", 14_000],
    ["read from memory", EVENTS.length],
  ])("%s has no gaps", async (_, until) => {
    const excerpt = await excerptUntil(historyOf(), until);
    expect(excerpt).toEqual(EVENTS.slice(until - excerpt.length, until));
    expect(excerpt.length).toBeGreaterThanOrEqual(EXCERPT_EVENTS_MAX);
    expect(excerpt.length).toBeLessThan(EXCERPT_EVENTS_MAX + SEGMENT_EVENTS_MAX);
  });

  test("is clamped to the first and last events of the history", async () => {
    const history = historyOf();
    expect((await excerptUntil(history, 2_500)).map(({ seq }) => seq)).toEqual(
      Array.from({ length: 2_500 }, (_, i) => i + 1),
    );
    expect((await excerptUntil(history, 10 * EVENTS.length)).at(-1)).toEqual(EVENTS.at(-1));
  });

  test("is empty if its events are too old for memory and IndexedDB is unavailable", async () => {
    expect(await excerptUntil(historyOf(null), 5_000)).toEqual([]);
  });

  test("surrounds the selected event, and stays the same for nearby selections", async () => {
    const seqs = Array.from({ length: 3_000 }, (_, i) => 5_001 + i);
    expect(new Set(seqs.map(excerptAround)).size).toBe(3);
    for (const seq of seqs) {
      const end = excerptAround(seq);
      expect(end - seq).toBeGreaterThanOrEqual(EXCERPT_EVENTS_MAX / 2);
      expect(end - EXCERPT_EVENTS_MAX).toBeLessThan(seq);
    }
  });
});
