/** A node that starts on a full disk. Only root can fill a real one, so writes fail here as they do there. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { ok } from "@/lib/base/result";
import { openHeadless } from "./headless";

const disk = vi.hoisted(() => ({ isFull: true }));

vi.mock("node:fs/promises", async (original) => {
  const real = await original<typeof import("node:fs/promises")>();
  const writeFile: typeof real.writeFile = async (path, data, options) => {
    await real.writeFile(path, disk.isFull ? "" : data, options);
    if (disk.isFull) throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  };
  return { ...real, writeFile };
});

function open(awaitSpace?: () => Promise<boolean>) {
  disk.isFull = true;
  const folder = testFolder();
  writeFileSync(join(folder, "lock"), "");
  const table = { origin: "http://127.0.0.1:1", roomCode: "7QK4MZ2X", networkId: null };
  const own = { folder, name: "ada", watch: false, addresses: { isTcpOnly: true }, awaitSpace };
  return { folder, opening: openHeadless({ ...table, ...own }, undefined, async () => ok(null)) };
}

test("a node that starts on a full disk tells the operator to free space, and leaves no store file behind", async () => {
  const { folder, opening } = open();
  expect(await opening).toEqual({ ok: false, error: expect.stringContaining("the disk is full. Free some space.") });
  expect(readdirSync(folder)).toEqual(["lock", "lock-guard"]);
});

test("a node that starts on a full disk can retry until there is space, and then opens its store", async () => {
  let waits = 0;
  const opened = await open(async () => {
    disk.isFull = ++waits < 3;
    return true;
  }).opening;
  if (opened.ok) await opened.value.close();
  expect([opened.ok, waits]).toEqual([true, 3]);
});
