/** P17: on a disk that keeps what was flushed, crashes lose no acknowledged write and never mark a seat as forgetful. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { Reader, TableName } from "@/lib/validator/storage/engine";
import { numberKey } from "@/lib/validator/storage/keys";
import { readForgot } from "@/lib/validator/storage/readSet";
import { createMemoryFile, type MemoryFile } from "@/lib/validator/storage/testing/files";
import type { JournalFile } from "./journal";
import { type Closable, openJournaled } from "./journaled";
import { createPatch, type Patch } from "./patch";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

interface Disk {
  readonly rows: Patch;
  files: readonly [MemoryFile, MemoryFile];
  readonly acknowledged: (readonly [TableName, string])[];
}

const NOTHING: Reader = {
  get: async () => undefined,
  entries: async () => [],
  keys: async () => [],
  lastKey: async () => undefined,
};

/** More than one run takes: it opens, writes, rests, and writes again. */
const STEPS = 24;

test("no acknowledged write is lost, at whichever disk operations the store crashes repeatedly", async () => {
  for (let first = 0; first < STEPS; first += first < 8 ? 1 : 3)
    for (let second = 0; second < STEPS; second++) {
      const disk: Disk = { rows: createPatch(), files: [createMemoryFile(), createMemoryFile()], acknowledged: [] };
      for (const steps of [first, second, first, STEPS, 0]) await live(disk, steps, `crashes at ${first}, ${second}`);
    }
});

test.each([
  [1_000, 2_000],
  [100, 7_000, 0.5],
  [100, 7_500, 0.75],
])(
  "with a write every %i ms, the journal is first flushed to the database after %i ms",
  async (everyMs, afterMs, draw = 0.5) => {
    const random = vi.spyOn(Math, "random").mockReturnValue(draw);
    onTestFinished(() => random.mockRestore());
    const rows = createPatch();
    const engine = await openJournaled(
      databaseOn(rows, () => {}),
      [createMemoryFile(), createMemoryFile()],
    );
    const first = () => rows.over(NOTHING).get("slots", numberKey(0));
    for (let ms = 0; ms < afterMs; ms += everyMs) {
      const changes = [{ type: "put", table: "slots", key: numberKey(ms), value: new Uint8Array(1) }] as const;
      await engine.write(["slots"], "strict", async () => ({ changes, value: undefined }));
      expect(await first()).toBeUndefined();
      await vi.advanceTimersByTimeAsync(everyMs);
    }
    expect(await first()).toBeDefined();
  },
);

test.each([
  [0, 17],
  [0.5, 25],
])("with the random value %f, a busy journal is first flushed after %i writes of 63 KiB", async (draw, writes) => {
  const random = vi.spyOn(Math, "random").mockReturnValue(draw);
  onTestFinished(() => random.mockRestore());
  const rows = createPatch();
  const engine = await openJournaled(
    databaseOn(rows, () => {}),
    [createMemoryFile(), createMemoryFile()],
  );
  const first = () => rows.over(NOTHING).get("slots", numberKey(0));
  for (let at = 0; at < writes; at++) {
    expect(await first()).toBeUndefined();
    const changes = [{ type: "put", table: "slots", key: numberKey(at), value: new Uint8Array(63 * 1024) }] as const;
    await engine.write(["slots"], "strict", async () => ({ changes, value: undefined }));
    await vi.advanceTimersByTimeAsync(1);
  }
  expect(await first()).toBeDefined();
});

/** One run, which crashes after so many steps that touch the disk. */
async function live(disk: Disk, steps: number, story: string): Promise<void> {
  let left = steps;
  const crash = new Error("crashed");
  const step = (): void => {
    if (left-- <= 0) throw crash;
  };
  const [one, other] = disk.files;
  disk.files = [createMemoryFile(one.durable), createMemoryFile(other.durable)];
  try {
    const files = [crashing(disk.files[0], step), crashing(disk.files[1], step)] as const;
    const engine = await openJournaled(databaseOn(disk.rows, step), files);
    const found = await engine.read([], (reader) => Promise.all(disk.acknowledged.map((it) => reader.get(...it))));
    expect([found.includes(undefined), await engine.read(["marks"], readForgot)], story).toEqual([false, false]);
    for (const table of ["slots", "blocks", null, "slots", null, null, "slots"] as const) {
      if (table === null) {
        await vi.advanceTimersToNextTimerAsync();
        continue;
      }
      const key = numberKey(disk.acknowledged.length + 1);
      const changes = [{ type: "put", table, key, value: new Uint8Array(100) }] as const;
      await engine.write([table], "strict", async () => ({ changes, value: undefined }));
      disk.acknowledged.push([table, key]);
    }
  } catch (error) {
    if (error !== crash && !(error instanceof Error && error.cause === crash)) throw error;
  }
  left = 0;
  vi.clearAllTimers();
}

/** A write that the crash interrupts leaves its first half on the disk. */
const crashing = (file: MemoryFile, step: () => void): JournalFile => ({
  ...file,
  write(bytes, at) {
    step();
    file.write(bytes.subarray(0, bytes.length / 2), at);
    file.flush();
    return file.write(bytes, at);
  },
  flush() {
    step();
    file.flush();
  },
});

const databaseOn = (rows: Patch, step: () => void): Closable => ({
  read: (_tables, body) => body(rows.over(NOTHING)),
  async write(_tables, _durability, body) {
    const { changes, value } = await body(rows.over(NOTHING));
    step();
    for (const change of changes) rows.add(change);
    step();
    return value;
  },
  usage: async () => ({ usedBytes: 0, quotaBytes: null }),
  onClosed: () => undefined,
  close: () => undefined,
});
