/** Only root can mount a small or read-only disk, so these tests replace the system's responses. */
import { accessSync, mkdirSync, readdirSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { diskState } from "./disk";
import type { GatewayTable } from "./table";

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  return { ...fs, accessSync: vi.fn(fs.accessSync), statfsSync: vi.fn(fs.statfsSync) };
});

const home = suiteFolder();

test.each([
  ["a tenth of its space left", "full", { blocks: 1_000, bavail: 100 }],
  ["more than a tenth left", "ok", { blocks: 1_000, bavail: 101 }],
  ["more than 256 MiB left", "ok", { blocks: 100_000, bavail: 257 }],
  ["no free inode", "full", { files: 10, ffree: 0 }],
  ["no limit on inodes", "ok", { files: 0, ffree: 0 }],
])("a disk with %s is %s", (_, state, counts) => {
  const reported = { ...statfsSync(home), bsize: 2 ** 20, ...counts };
  vi.mocked(statfsSync).mockReturnValueOnce(reported);
  expect([diskState(home), diskState(home)]).toEqual([state, "ok"]);
});

test("a folder that is removed while the gateway serves a table is unwritable", () => {
  const tables = [{ observer: { isInRoom: () => false } } as GatewayTable];
  expect([diskState(home, tables), diskState(join(home, "removed"), tables)]).toEqual(["ok", "unwritable"]);
});

test("a missing folder has the state of its nearest parent, and is not created", () => {
  const volume = join(home, "volume");
  mkdirSync(volume);
  vi.mocked(accessSync).mockImplementationOnce((path) => {
    if (path === volume) throw new Error("EACCES");
  });
  const folder = join(volume, ".data", "gateway");
  expect([diskState(folder), diskState(folder)]).toEqual(["unwritable", "ok"]);
  expect(readdirSync(volume)).toEqual([]);
});
