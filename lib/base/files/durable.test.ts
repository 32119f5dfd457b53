import * as fs from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { writeAndFlushLater, writeDurably, writeDurablySync } from "./durable";
import { testFolder } from "./testing/folders";

let folder: string;
let path: string;
const read = () => fs.readFileSync(path, "utf8");
beforeEach(() => {
  folder = testFolder();
  path = join(folder, "data");
  fs.writeFileSync(path, "old", { mode: 0o600 });
});

test("a write flushes once before the rename, and once after it where folders can be flushed", async () => {
  const file = await open(path);
  await file.close();
  const seen: string[] = [];
  const sync = vi.spyOn(Object.getPrototypeOf(file), "sync").mockImplementation(async () => seen.push(read()));
  await writeDurably(path, "new").finally(() => sync.mockRestore());
  expect(seen).toEqual(process.platform === "win32" ? ["old"] : ["old", "new"]);
});

describe.each(Object.entries({ writeDurably, writeDurablySync, writeAndFlushLater }))("%s", (_, write) => {
  test("replaces a file and keeps its mode, even if a killed process left a draft", async () => {
    const { mode } = fs.statSync(path);
    fs.writeFileSync(`${path}.new`, "half", { mode: 0o644 });
    await write(path, "new");
    expect([read(), fs.statSync(path).mode, fs.readdirSync(folder)]).toEqual(["new", mode, ["data"]]);
  });

  test("removes its draft if the rename fails", async () => {
    fs.mkdirSync(join(folder, "taken"));
    await expect(async () => write(join(folder, "taken"), "new")).rejects.toThrow("rename");
    expect(fs.readdirSync(folder).sort()).toEqual(["data", "taken"]);
  });
});
