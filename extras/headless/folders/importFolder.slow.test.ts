/** P16, P17: seats that earlier versions kept in folders go on in a file, whole and as one signer. */
import * as fs from "node:fs/promises";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { openSqliteSeat, type SqliteStore } from "@/extras/headless/seats/sqliteSeat";
import { end } from "@/extras/headless/testing/end";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { differs, sampleHistory } from "@/lib/validator/storage/testing/sampleHistory";
import { attestation } from "@/lib/validator/storage/testing/samples";
import folderWithIndexPages from "./folderWithIndexPages.json";
import folderWithKeyLists from "./folderWithKeyLists.json";
import { importFolder } from "./importFolder";

/** Each with all of {@link sampleHistory} but its last write. */
const FOLDERS = [
  ["whose log file has a flat list of record keys", folderWithKeyLists],
  ["whose log file has a paged index", folderWithIndexPages],
] as const;
const SHAPE = { runIds: 4, bucketIds: 2, levels: 3 };
const STORY = sampleHistory();

/** Called before every step that changes names on the disk, and between the parts of a copy. */
const hook = vi.hoisted(() => ({ cut: async (): Promise<void> => {} }));
vi.mock("node:fs/promises", async (original) => {
  const real = await original<typeof fs>();
  const first =
    <A extends readonly unknown[], T>(act: (...args: A) => Promise<T>) =>
    async (...args: A): Promise<T> => {
      await hook.cut();
      return act(...args);
    };
  return { ...real, rename: first(real.rename), rm: first(real.rm), unlink: first(real.unlink) };
});
vi.mock("./segments", async (original) => {
  const { readLog } = await original<typeof import("./segments")>();
  return {
    readLog: ((folder, secret, take) =>
      readLog(folder, secret, async (changes) => {
        await take(changes);
        await hook.cut();
      })) satisfies typeof readLog,
  };
});

let home: string;
let seat: string;
beforeEach(() => {
  home = testFolder();
  seat = join(home, "data", "seat");
});

async function restore(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await fs.mkdir(dirname(join(seat, name)), { recursive: true });
    await fs.writeFile(join(seat, name), Buffer.from(content, "base64"));
  }
}

const open = (path = seat): Promise<SqliteStore> => openSqliteSeat(`${path}.db`, { shape: SHAPE });

describe.each(FOLDERS)("a store in the old folder format %s", (_which, files) => {
  test("is imported into SQLite with all its data, refuses a conflicting vote, and accepts new writes", async () => {
    await restore(files);
    await importFolder(seat);
    const store = await open();
    expect(await differs(store, STORY.slice(0, -1))).toBeUndefined();
    const { slots } = await store.write({ slots: [attestation(6, 0, "b")] });
    expect(slots).toEqual([attestation(6, 0, "a")]);
    await store.write(STORY.at(-1) as WriteBatch);
    expect(await differs(store, STORY)).toBeUndefined();
    await end(store);
  });

  test("ends up as exactly one complete store, at whichever step its import into SQLite is interrupted", async () => {
    await restore(files);
    const cuts: string[] = [];
    /** What a process that is killed now would leave. */
    hook.cut = async () => {
      const left = join(home, `cut ${cuts.length}`);
      await fs.cp(join(home, "data"), left, { recursive: true, preserveTimestamps: true });
      cuts.push(left);
    };
    await importFolder(seat);
    await hook.cut();
    hook.cut = async () => {};
    expect(cuts.length).toBeGreaterThan(8);
    const states = new Set<string>();
    for (const left of cuts) {
      const there = (await fs.readdir(left)).filter((name) => !name.includes("-")).sort();
      states.add(there.join(" ")); // Without SQLite's own files.
      // A program that knows only folders finds a seat only as long as no file has its name.
      expect(there.includes("seat") && there.includes("seat.db")).toBe(false);
      const again = join(left, "seat");
      await importFolder(again);
      await importFolder(again);
      const store = await open(again);
      expect(await differs(store, STORY.slice(0, -1)), left).toBeUndefined();
      await end(store);
      expect((await fs.readdir(left)).sort()).toEqual(["seat.db"]);
    }
    expect([...states]).toEqual(["seat", "seat seat.db.new", "seat.db.new seat.imported", "seat.db seat.imported"]);
  });
});

describe("a damaged store in the old folder format", () => {
  const VOTE = "slots/00000000000006-00000000000000-attest";
  const LAST = "log2/17";

  async function spoil(name: string, change: (bytes: Buffer) => Buffer): Promise<void> {
    await fs.writeFile(join(seat, name), change(await fs.readFile(join(seat, name))));
  }
  const flip = (at: (bytes: Buffer) => number) => (bytes: Buffer) => {
    bytes[at(bytes)] = (bytes[at(bytes)] ?? 0) ^ 1;
    return bytes;
  };
  /** Where the nth frame begins. */
  const frame = (n: number) => (bytes: Buffer) => {
    let at = 0;
    for (let i = 0; i < n; i++) at = bytes.indexOf("RTF1", at + 1);
    return at;
  };

  test.each<[string, () => Promise<void>, { readonly intact: boolean; readonly votes: number }]>([
    ["lost the file of a vote", () => fs.rm(join(seat, VOTE)), { intact: true, votes: 2 }],
    [
      "kept only half of a vote's file",
      () => spoil(VOTE, (bytes) => bytes.subarray(0, 20)),
      { intact: true, votes: 2 },
    ],
    ["is damaged in the middle of its log", () => spoil(LAST, flip(frame(1))), { intact: false, votes: 2 }],
    [
      "lost the end of its log",
      () => spoil(LAST, (bytes) => bytes.subarray(0, frame(1)(bytes))),
      { intact: false, votes: 2 },
    ],
    [
      "is damaged in its index",
      () =>
        spoil(
          LAST,
          flip(() => 200),
        ),
      { intact: false, votes: 2 },
    ],
  ])("that %s is imported with its votes, and reports whether any may be missing", async (_what, damage, want) => {
    await restore(folderWithIndexPages);
    await damage();
    await importFolder(seat);
    const store = await open();
    const { intact, slots, tip } = await store.boot();
    expect({ intact, votes: slots.length }).toEqual(want);
    expect(tip?.header.height).toBeGreaterThan(3);
    await end(store);
  });

  test("is not imported if its key is unreadable", async () => {
    await restore(folderWithIndexPages);
    await spoil(
      "identity",
      flip(() => 40),
    );
    await importFolder(seat);
    expect(await fs.readdir(dirname(seat))).toEqual(["seat"]);
  });
});
