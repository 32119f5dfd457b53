import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import { createArchive } from "./archive";
import { createHistory, SEGMENT_EVENTS_MAX, SEGMENTS_IN_MEMORY_MAX } from "./history";
import { BEFORE_ALL, reduce } from "./reduce";
import { writeTrace } from "./traceExport";
import { readTraceFile, type TraceHeader } from "./traceFile";

/** Three pieces more than memory holds, and a part of one. */
const EVENTS = manyEvents((SEGMENTS_IN_MEMORY_MAX + 3) * SEGMENT_EVENTS_MAX + 321);
const HEADER: TraceHeader = { networkId: hexId(0xab), genesis: null, roomCode: "7QK4MZ2X", seat: 2, exportedAtMs: 5 };
const LINES = ['{"type":"state","seq":1}', '{"type":"step","seq":2,"to":"Zoë"}'];
const STEPS = { lines: LINES, until: EVENTS.length };
const NOTHING = { lines: [], until: 0 };

beforeAll(() => {
  vi.stubGlobal("IDBKeyRange", IDBKeyRange);
});

function historyOf(events = EVENTS, databases: IDBFactory | null = new IDBFactory()) {
  const history = createHistory(createArchive(databases, "page", () => 1));
  history.take(events);
  return history;
}

async function written(...of: Parameters<typeof writeTrace>) {
  const exported = await writeTrace(...of);
  const blob = new Blob([...exported.parts]);
  const read = await readTraceFile(await blob.text());
  if (!read.ok) throw new Error(`line ${read.error.line}: ${read.error.detail}`);
  const [seen] = read.value.perspectives;
  return { ...exported, bytes: blob.size, recording: read.value.recording, seen };
}

describe("a tab's exported event file", () => {
  test("contains the events from memory and from IndexedDB, and can be read back", async () => {
    const { events, steps, isWhole, seen, recording } = await written(HEADER, historyOf(), STEPS);
    expect({ events, steps, isWhole }).toEqual({ events: EVENTS.length, steps: 1, isWhole: true });
    expect(seen).toEqual({ name: "seat 2", base: BEFORE_ALL, events: EVENTS });
    expect(recording).toEqual(LINES);
  });

  test("keeps the newest events if it exceeds the size limit, and is marked incomplete", async () => {
    const bytesMax = 2_000_000;
    const { events, isWhole, seen, bytes } = await written(HEADER, historyOf(), STEPS, bytesMax);
    expect(isWhole).toBe(false);
    expect(bytes).toBeLessThanOrEqual(bytesMax);
    expect(events).toBeGreaterThan(SEGMENT_EVENTS_MAX);
    expect(seen?.events).toEqual(EVENTS.slice(-events));
    expect(seen?.base).toEqual(EVENTS.slice(0, -events).reduce(reduce, BEFORE_ALL));
  });

  test("ends at the last recorded consensus input, as later events could not be verified by re-execution", async () => {
    const until = EVENTS.length - SEGMENT_EVENTS_MAX - 500;
    const { events, seen, recording } = await written(HEADER, historyOf(), { lines: LINES, until });
    expect([events, recording]).toEqual([until, LINES]);
    expect(seen).toEqual({ name: "seat 2", base: BEFORE_ALL, events: EVENTS.slice(0, until) });
  });

  test("contains all events if no consensus inputs were recorded during those events", async () => {
    expect(await written(HEADER, historyOf(), NOTHING)).toMatchObject({ events: EVENTS.length, steps: 0 });
    const later = historyOf([]);
    later.restart({ ...BEFORE_ALL, seq: 50 });
    later.take(EVENTS.slice(50, 60));
    expect(await written(HEADER, later, { lines: LINES, until: 50 })).toMatchObject({ events: 10, steps: 0 });
    expect(await written(HEADER, later, { lines: LINES, until: 51 })).toMatchObject({ events: 1, steps: 1 });
  });

  test("omits the recorded consensus inputs if they would leave no room for events", async () => {
    const { steps, recording, events } = await written(
      HEADER,
      historyOf(),
      { ...STEPS, lines: ["x".repeat(900_000)] },
      1_000_000,
    );
    expect({ steps, recording }).toEqual({ steps: 0, recording: [] });
    expect(events).toBeGreaterThan(0);
  });

  test("contains only the events in memory if IndexedDB is unavailable", async () => {
    const { events, isWhole } = await written(HEADER, historyOf(EVENTS, null), STEPS);
    expect({ events, isWhole }).toEqual({ events: EVENTS.length - 3 * SEGMENT_EVENTS_MAX, isWhole: false });
  });

  test("can be read back even if it has no events", async () => {
    const { events, isWhole, seen } = await written(HEADER, historyOf([]), NOTHING);
    expect({ events, isWhole, base: seen?.base }).toEqual({ events: 0, isWhole: true, base: BEFORE_ALL });
  });
});
