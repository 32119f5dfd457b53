/** P12, P16–P22, P25: what every store keeps, on SQLite files of a real disk, and what a file adds to it. */
import * as fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Sqlite from "libsql";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { end } from "@/extras/headless/testing/end";
import { sqliteSubject } from "@/extras/headless/testing/sqliteSubject";
import { needsFormat, STORE_FORMAT } from "@/lib/validator/storage/format";
import { StorageError } from "@/lib/validator/storage/store";
import { CONTRACT } from "@/lib/validator/storage/testing/contract";
import { follow } from "@/lib/validator/storage/testing/histories";
import { randomHistory } from "@/lib/validator/storage/testing/randomHistory";
import { randomFrom } from "@/lib/validator/storage/testing/sampleHistory";
import {
  attestation,
  finalOf,
  sampleBlock,
  sampleIdentity,
  samplePoolEntry,
  sampleTx,
} from "@/lib/validator/storage/testing/samples";
import { openSqliteEngine } from "./sqliteEngine";
import { createSqliteSeat, openSqliteSeat, type SqliteStore } from "./sqliteSeat";

vi.mock("./sqliteEngine", { spy: true });

/** Runs of four ids: a log of a few dozen has runs of every level. */
const OPTIONS = { shape: { runIds: 4, bucketIds: 2, levels: 3 }, reservePauseMs: 0 };

let home: string;
let files = 0;
beforeAll(async () => {
  home = await fs.mkdtemp(join(tmpdir(), "roundtable-sqlite-"));
});
afterAll(() => fs.rm(home, { recursive: true }));

const pathFor = (): string => join(home, `${files++}.db`);
const subject = sqliteSubject(pathFor, OPTIONS);
const create = (path: string) => createSqliteSeat(path, sampleIdentity("ada"), OPTIONS);

/** At the second question: the first one keeps no room yet. */
async function isFull(store: SqliteStore): Promise<boolean> {
  await store.usage();
  const { usedBytes, quotaBytes } = await store.usage();
  return usedBytes === quotaBytes;
}

describe("a store in a SQLite file", () => {
  test.each(CONTRACT)("$sentence", (check) => check.run(subject));

  test.each([1, 2, 3, 4, 5, 6, 7, 8])(
    "holds the same data as a reference implementation after a random sequence of writes (seed %i)",
    async (seed) => {
      await follow(subject, `history/${seed}`, randomHistory(randomFrom(seed)));
    },
  );

  test("cannot be created twice, and fails to open with `lost` if its file or its key is missing", async () => {
    const path = pathFor();
    await expect(openSqliteSeat(path)).rejects.toMatchObject({ code: "lost" });
    await end(await create(path));
    await expect(create(path)).rejects.toMatchObject({ code: "conflict" });
    expect(await fs.readdir(home)).toContain(path.slice(home.length + 1));
    const file = new Sqlite(path);
    file.exec("delete from records where key = 'identity'");
    file.close();
    await expect(openSqliteSeat(path)).rejects.toMatchObject({ code: "lost" });
  });

  test("stores no part of a write that does not fit on the disk, and accepts the block once there is space", async () => {
    const path = pathFor();
    await end(await create(path));
    const store = await openSqliteSeat(path, { ...OPTIONS, pagesMax: 30 });
    await store.write({ slots: [attestation(1, 0, "a")] });
    const large = finalOf(sampleBlock(null, ["a"], "", 200_000));
    const refused = store.write({ slots: [attestation(2, 0, "a")], final: { blocks: [large], tiles: [] } });
    await expect(refused).rejects.toMatchObject({ code: "quota" });
    await store.write({ slots: [attestation(3, 0, "a")] });
    await end(store);
    const roomy = await openSqliteSeat(path, OPTIONS);
    await roomy.write({ final: { blocks: [large], tiles: [] } });
    const { slots, tip } = await roomy.boot();
    expect(slots).toEqual([attestation(1, 0, "a"), attestation(3, 0, "a")]);
    expect(tip?.blockId).toBe(large.blockId);
    await end(roomy);
  });

  test("P22: reports a full disk, still stores votes, and refuses new transactions until there is space", async () => {
    const path = pathFor();
    await end(await create(path));
    // 6 MiB, of which 4 are kept free.
    const store = await openSqliteSeat(path, { ...OPTIONS, pagesMax: 1_536 });
    expect(await isFull(store)).toBe(false);
    await store.write({ pool: [samplePoolEntry("early")] });
    let tip = null;
    while (!(await isFull(store))) {
      const block = sampleBlock(tip, [`${tip?.header.height}`], "", 200_000);
      await store.write({ final: { blocks: [finalOf(block)], tiles: [] } });
      tip = block;
    }
    await store.write({ slots: [attestation(99, 0, "a")] });
    await expect(store.write({ pool: [samplePoolEntry("late")] })).rejects.toMatchObject({ code: "quota" });
    await end(store);
    const roomy = await openSqliteSeat(path, OPTIONS);
    expect(await isFull(roomy)).toBe(false);
    await roomy.write({ pool: [samplePoolEntry("late")] });
    const image = await roomy.boot();
    expect([image.tip?.blockId, image.slots.length, image.pool.length]).toEqual([tip?.blockId, 1, 2]);
    await end(roomy);
  });

  test("P22: reports a full disk once a submitted transaction did not fit", async () => {
    const path = pathFor();
    await end(await create(path));
    const store = await openSqliteSeat(path, { ...OPTIONS, pagesMax: 1_536 });
    expect(await isFull(store)).toBe(false);
    const submit = (name: string) => store.write({ pool: [{ ...samplePoolEntry(name), tx: sampleTx(name, 200_000) }] });
    const submitAll = async (): Promise<void> => {
      for (let i = 0; i < 100; i++) await submit(`${i}`);
    };
    await expect(submitAll()).rejects.toMatchObject({ code: "quota" });
    expect(await isFull(store)).toBe(true);
    await expect(submit("small")).rejects.toMatchObject({ code: "quota" });
    await store.write({ slots: [attestation(1, 0, "a")] });
    await end(store);
  });

  test("reports the size of the whole disk as its quota", async () => {
    const store = await create(pathFor());
    const { usedBytes, quotaBytes } = await store.usage();
    const { blocks, bsize } = await fs.statfs(home);
    expect(quotaBytes).toBe(blocks * bsize);
    expect(usedBytes).toBeGreaterThan(0);
    expect(usedBytes).toBeLessThan(blocks * bsize);
    await end(store);
  });

  test("P17: reports lost votes if its write-ahead log is damaged, unless only the last write is torn", async () => {
    const path = pathFor();
    const store = await create(path);
    for (const height of [1, 2, 3]) await store.write({ slots: [attestation(height, 0, "a")] });
    const [file, log] = [await fs.readFile(path), await fs.readFile(`${path}-wal`)];
    await end(store);
    /** The votes that are left, and whether all are, if this byte of the log is damaged. */
    async function openWith(damagedAt: number): Promise<readonly [number, boolean]> {
      const spoiled = Buffer.from(log);
      spoiled[damagedAt] = (spoiled[damagedAt] ?? 0) ^ 1;
      await fs.writeFile(path, file);
      await fs.writeFile(`${path}-wal`, spoiled);
      const again = await openSqliteSeat(path, OPTIONS);
      const { slots, intact } = await again.boot();
      if (!intact) {
        await expect(again.write({ slots: [attestation(9, 0, "b")] })).rejects.toMatchObject({ code: "failed" });
        await again.write({ voteFloor: 4 });
        expect((await again.boot()).intact).toBe(true);
      }
      await end(again);
      return [slots.length, intact];
    }
    // The magic number, a salt in the head, and a salt in the first frame.
    for (const at of [0, 16, 40]) expect(await openWith(at)).toEqual([0, false]);
    expect(await openWith(log.length - 1)).toEqual([2, true]);
    const [left, isIntact] = await openWith(log.length / 2);
    expect(left).toBeLessThan(2);
    expect(isIntact).toBe(false);
  });

  test("P17: still reports lost votes after a full disk kept it from recording the loss", async () => {
    const path = pathFor();
    const store = await create(path);
    for (const height of [1, 2, 3]) await store.write({ slots: [attestation(height, 0, "a")] });
    const [file, log] = [await fs.readFile(path), await fs.readFile(`${path}-wal`)];
    await end(store);
    await fs.writeFile(path, file);
    await fs.writeFile(`${path}-wal`, log.fill(7, 100, 200));
    vi.mocked(openSqliteEngine).mockImplementationOnce(async () => ({
      ...(await openSqliteEngine(path)),
      write: () => Promise.reject(new StorageError("quota", "the disk is full")),
    }));
    await expect(openSqliteSeat(path, OPTIONS)).rejects.toMatchObject({ code: "quota" });
    const again = await openSqliteSeat(path, OPTIONS);
    expect(await again.boot()).toMatchObject({ slots: [], intact: false });
    await again.write({ voteFloor: 4 });
    await end(again);
    const last = await openSqliteSeat(path, OPTIONS);
    expect((await last.boot()).intact).toBe(true);
    await end(last);
  });

  test("recovers its secret key after one bit of the key has flipped", async () => {
    const path = pathFor();
    await end(await create(path));
    const identity = sampleIdentity("ada");
    const file = await fs.readFile(path);
    const at = file.indexOf(identity.vrfSecret);
    file.writeUInt8(file.readUInt8(at) ^ 1, at);
    await fs.writeFile(path, file);
    const store = await openSqliteSeat(path, OPTIONS);
    expect(await store.boot()).toMatchObject({ identity, intact: true });
    await end(store);
  });

  test.skipIf(process.platform !== "linux")(
    "leaves no file descriptor open after closing, so that Windows can rename the file",
    async () => {
      const path = pathFor();
      await end(await create(path));
      const targets = (await fs.readdir("/proc/self/fd")).map((fd) =>
        fs.readlink(`/proc/self/fd/${fd}`).catch(() => ""),
      );
      expect((await Promise.all(targets)).filter((target) => target.startsWith(path))).toEqual([]);
    },
  );

  test("cannot be opened a second time until it is closed", async () => {
    const path = join(home, "it's mine.db");
    const store = await create(path);
    await expect(openSqliteSeat(path, OPTIONS)).rejects.toMatchObject({ code: "blocked" });
    await end(store);
    await end(await openSqliteSeat(path, OPTIONS));
  });

  test("refuses to open if a newer release has raised its format version", async () => {
    const path = pathFor();
    await end(await create(path));
    const engine = await openSqliteEngine(path);
    const later = STORE_FORMAT + 1;
    for (const version of [later + 1, later])
      await engine.write(["marks"], "strict", async () => ({ changes: [needsFormat(version)], value: undefined }));
    engine.close();
    await engine.closed();
    await expect(openSqliteSeat(path, OPTIONS)).rejects.toThrow(`got storage format ${later + 1} from a newer release`);
    // A program that reads only the file's header finds the version too.
    const file = new Sqlite(path);
    expect(file.prepare("pragma user_version").all()).toEqual([{ user_version: later + 1 }]);
    file.close();
  });

  test("P32: erases the signing key when the validator leaves the validator set, and reopens as a non-validator's store", async () => {
    const path = pathFor();
    const store = await create(path);
    const { signingKey } = sampleIdentity("ada");
    const isThere = async (): Promise<boolean> => {
      const secret = signingKey.type === "raw" && Buffer.from(signingKey.secretKey);
      return secret !== false && (await fs.readFile(path)).includes(secret);
    };
    await end(store);
    expect(await isThere()).toBe(true);
    const again = await openSqliteSeat(path, OPTIONS);
    await again.retire();
    await end(again);
    expect(await isThere()).toBe(false);
    const observer = await openSqliteSeat(path, OPTIONS);
    expect(await observer.boot()).toMatchObject({ intact: true, identity: { purpose: "observer" } });
    await end(observer);
  });
});
