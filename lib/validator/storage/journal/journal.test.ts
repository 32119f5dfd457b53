/** P17: what a journal keeps over crashes, and what it notices. */
import { describe, expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import type { Change } from "@/lib/validator/storage/engine";
import { createMemoryFile, type MemoryFile } from "@/lib/validator/storage/testing/files";
import { continueJournal, type JournalFile, readJournal } from "./journal";

const SECRET = 7;
const EMPTY = { number: 0, file: 1 };

const put = (key: string, length = 3): Change => ({
  type: "put",
  table: "slots",
  key,
  value: new Uint8Array(length).fill(key.length),
});
const removal: Change = { type: "remove", table: "pool", range: { from: "a", until: "b" } };

const crashed = (files: readonly MemoryFile[]) =>
  files.map((file) => createMemoryFile(file.durable)) as [MemoryFile, MemoryFile];

const numbersIn = (files: readonly [JournalFile, JournalFile], after = 0): number[] =>
  readJournal(files, SECRET, after).map(({ number }) => number);

describe("a journal", () => {
  test("has all records after a crash, in their order, in whichever file they are", () => {
    const files = [createMemoryFile(), createMemoryFile()] as const;
    const journal = continueJournal(files, SECRET, EMPTY);
    journal.append([put("a"), removal]);
    journal.append([put("bb", 100)]);
    journal.turn();
    journal.append([put("ccc")]);
    const records = readJournal(crashed(files), SECRET, 0);
    expect(records.map(({ number, file, changes }) => [number, file, changes])).toEqual([
      [1, 0, [put("a"), removal]],
      [2, 0, [put("bb", 100)]],
      [3, 1, [put("ccc")]],
    ]);
    expect(numbersIn(crashed(files), 2)).toEqual([3]);
  });

  test("in format version 1 can be read", () => {
    const version1 = fromHex(
      "000000200000000000000005fdd659cc00000002000100000003312f30000000030102030108000000016100000001625682b20d",
    );
    const files = [createMemoryFile(version1), createMemoryFile()] as const;
    const value = new Uint8Array([1, 2, 3]);
    expect(readJournal(files, SECRET, 0)).toEqual([
      { number: 5, file: 0, changes: [{ type: "put", table: "slots", key: "1/0", value }, removal] },
    ]);
  });

  test("reuses the space of records that were flushed to the database, but never overwrites its newest record", () => {
    const files = [createMemoryFile(), createMemoryFile()] as const;
    const journal = continueJournal(files, SECRET, EMPTY);
    for (let round = 0; round < 5; round++) {
      journal.append([put(`${round}`)]);
      journal.append([put(`${round}`, 1_000)]);
      const sizes = files.map((file) => file.getSize());
      journal.turn();
      expect(numbersIn(crashed(files), journal.last() - 1)).toEqual([journal.last()]);
      expect(Math.max(...sizes)).toBeLessThan(1_300);
    }
    const again = continueJournal(files, SECRET, readJournal(files, SECRET, 9).at(-1) ?? EMPTY);
    again.append([removal]);
    expect(numbersIn(files, 9)).toEqual([10, 11]);
  });

  test("ignores a torn last record, and still finds the records after a damaged one", () => {
    const files = [createMemoryFile(), createMemoryFile()] as const;
    const journal = continueJournal(files, SECRET, EMPTY);
    for (const key of ["a", "b", "c"]) journal.append([put(key, 200)]);
    const [file] = files;
    const whole = file.durable.slice();
    file.durable = whole.slice(0, whole.length - 70);
    expect(numbersIn(crashed(files))).toEqual([1, 2]);
    file.durable = whole.slice();
    file.durable.fill(0, whole.length / 3 + 100, whole.length / 3 + 101);
    expect(numbersIn(crashed(files))).toEqual([1, 3]);
  });

  test("does not mistake data that imitates a journal record for a real record", () => {
    const forged = [createMemoryFile(), createMemoryFile()] as const;
    continueJournal(forged, SECRET + 1, { number: 5, file: 1 }).append([put("forged")]);
    const files = [createMemoryFile(), createMemoryFile()] as const;
    files[0].write(forged[0].durable, { at: 64 });
    expect(numbersIn(files)).toEqual([]);
    expect(readJournal(files, SECRET + 1, 0)).toHaveLength(1);
  });

  test("stores no part of a record on a full disk, and appends again once there is space", () => {
    const files = [createMemoryFile(), createMemoryFile()] as const;
    const journal = continueJournal(files, SECRET, EMPTY);
    journal.append([put("a")]);
    files[0].bytesMax = 100;
    expect(() => journal.append([put("b")])).toThrow(/quota/);
    files[0].bytesMax = 1_000;
    journal.append([put("c")]);
    expect(readJournal(crashed(files), SECRET, 0).flatMap(({ changes }) => changes)).toEqual([put("a"), put("c")]);
  });

  test("takes the error code that a private window of Chromium returns from a write for a full disk", () => {
    const full: JournalFile = { ...createMemoryFile(), write: () => 2 ** 32 - 8 };
    const journal = continueJournal([full, full], SECRET, EMPTY);
    expect(() => journal.append([put("a")])).toThrow(/quota/);
    expect(journal.last()).toBe(0);
  });
});
