/** The folder of a headless validator on a real disk: whose it is, which seats lie in it, which of them it was. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import { PROCESSES } from "@/lib/base/files/processes";
import { vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { generateSigningKey } from "@/lib/protocol/crypto/signer";
import type { Identity } from "@/lib/validator/storage/store";
import { openFolder, type SeatFolder } from "./folder";

/** Above what any system gives out (Linux: 2²²). */
const NO_PROCESS = 4_194_305;

let path: string;
let folder: SeatFolder;
beforeEach(async () => {
  path = join(mkdtempSync(join(tmpdir(), "roundtable-folder-")), "seat");
  folder = await openFolder(path);
});
afterEach(async () => {
  await folder.release();
  rmSync(join(path, ".."), { recursive: true });
});

async function identity(roomCode: string): Promise<[Identity, Bytes]> {
  const key = await generateSigningKey();
  const signingKey = key.stored;
  return [{ roomCode, signingKey, vrfSecret: vrfKeygen(), purpose: "seat", createdAtMs: 1 }, key.publicKey];
}

test("a data folder cannot be opened while it is locked, but opens if the process that locked it has ended", async () => {
  await expect(openFolder(path)).rejects.toMatchObject({ code: "blocked" });
  await folder.release();
  writeFileSync(join(path, "lock"), `${NO_PROCESS} word`);
  folder = await openFolder(path);
  expect(readFileSync(join(path, "lock"), "utf8")).toBe(`${process.pid}`);
});

test.skipIf(!existsSync("/proc/self"))(
  "opening a data folder that cannot be created fails with the mkdir error",
  async () => {
    await expect(openFolder("/proc/nope/seat")).rejects.toThrow(/mkdir '\/proc\/nope'/);
  },
);

test("opening a data folder creates its missing parent folders", async () => {
  const deep = join(path, "..", "a", "b", "c");
  const other = await openFolder(deep);
  expect(existsSync(join(deep, "lock"))).toBe(true);
  await other.release();
});

test("a data folder lists validator stores by room code, and a closed store reopens with its data", async () => {
  const [mine, key] = await identity("ABCD2345");
  const [other, otherKey] = await identity("ZZZZ2345");
  const store = await folder.seats.create(mine, key);
  (await folder.seats.create(other, otherKey)).close();
  const name = folder.seats.nameOf("ABCD2345", key);
  expect(await folder.seats.list("ABCD2345")).toEqual([name]);
  // P17: the very seat, with all it promised.
  await store.write({ promisedAttempt: 3 });
  store.close();
  const again = await folder.seats.open(name);
  expect(await again.boot()).toMatchObject({ promisedAttempt: 3, intact: true, identity: { roomCode: "ABCD2345" } });
  again.close();
});

test("a data folder keeps its key-value file (memory.json) when it is reopened, and treats a corrupt file as empty", async () => {
  folder.memory.setItem("a", "1");
  folder.memory.setItem("b", "2");
  folder.memory.removeItem("a");
  await folder.release();
  folder = await openFolder(path);
  expect([folder.memory.getItem("a"), folder.memory.getItem("b")]).toEqual([null, "2"]);
  await folder.release();
  writeFileSync(join(path, "memory.json"), '[["b",2],"c"');
  folder = await openFolder(path);
  expect(folder.memory.getItem("b")).toBe(null);
});

test.skipIf(process.platform !== "linux")(
  "a killed process counts as ended, even while it is a zombie that its parent has not reaped",
  async () => {
    // The shell becomes a program that never asks for its children.
    const shell = spawn("sh", ["-c", "sleep 9 & echo $!; exec sleep 9"]);
    const [said] = (await once(shell.stdout, "data")) as [Buffer];
    const pid = Number(said.toString());
    expect(PROCESSES.isRunning(pid)).toBe(true);
    process.kill(pid, "SIGKILL");
    await expect.poll(() => PROCESSES.isRunning(pid)).toBe(false);
    shell.kill("SIGKILL");
  },
);

test.skipIf(process.platform !== "linux")("the id of a thread does not count as a running process", () => {
  const ids = readdirSync("/proc/self/task").map(Number);
  expect(ids.filter(PROCESSES.isRunning)).toEqual([process.pid]);
});

const modeOf = (...parts: readonly string[]): string => (statSync(join(...parts)).mode & 0o777).toString(8);
const fileModes = (): readonly string[] => readdirSync(path).map((name) => modeOf(path, name));

test.skipIf(process.platform === "win32")(
  "only the owner has access to a data folder and its files, and opening tightens the modes of an earlier release",
  async () => {
    const store = await folder.seats.create(...(await identity("ABCD2345")));
    folder.memory.setItem("a", "1");
    // The seat, its log, the lock, its guard and the session storage.
    expect([modeOf(path), ...fileModes()]).toEqual(["700", "600", "600", "600", "600", "600"]);
    store.close();
    await folder.release();
    chmodSync(path, 0o755);
    for (const name of readdirSync(path)) chmodSync(join(path, name), 0o644);
    folder = await openFolder(path);
    expect([modeOf(path), ...fileModes()]).toEqual(["700", "600", "600", "600", "600"]);
  },
);

test.skipIf(process.platform === "win32")("a folder that also holds other files keeps its mode", async () => {
  await folder.release();
  writeFileSync(join(path, "notes.txt"), "");
  for (const entry of [path, join(path, "notes.txt")]) chmodSync(entry, 0o755);
  folder = await openFolder(path);
  expect([modeOf(path), modeOf(path, "notes.txt")]).toEqual(["755", "755"]);
});

test.each([
  ["the validator closes its store late", 60_000],
  ["the validator never closes its store", 0],
])("releasing a data folder leaves no database file open if %s", async (_, graceMs) => {
  const store = await folder.seats.create(...(await identity("7QK4MZ2X")));
  const released = folder.release(graceMs);
  if (graceMs > 0) setTimeout(store.close, 50);
  await released;
  expect(readdirSync(path)).toEqual([expect.stringMatching(/\.db$/), "lock-guard"]);
});
