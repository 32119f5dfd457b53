import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { fillOnce } from "./cache";
import { withWorkspace } from "./workspace";

const writing = (name: string) => async (draft: string) => writeFileSync(join(draft, name), "");

test("a failed build leaves no files in the cache, and a successful build is not repeated", () =>
  withWorkspace("cache", async ({ folder: root }) => {
    const folder = join(root, "tool-1");
    const failing = (draft: string) => writing("half")(draft).then(() => Promise.reject(new Error("no network")));
    await expect(fillOnce(folder, "a tool", failing)).rejects.toThrow("no network");
    expect(readdirSync(root)).toEqual([]);
    await fillOnce(folder, "a tool", writing("whole"));
    const again = vi.fn(writing("again"));
    await fillOnce(folder, "a tool", again);
    expect(again).not.toHaveBeenCalled();
    expect(readdirSync(folder)).toEqual(["whole"]);
  }));

test("of two concurrent builds, the first to finish is kept", () =>
  withWorkspace("cache", async ({ folder: root }) => {
    const folder = join(root, "tool-1");
    await fillOnce(folder, "a tool", async (draft) => {
      await writing("slow")(draft);
      expect(existsSync(folder)).toBe(false);
      await fillOnce(folder, "a tool", writing("fast"));
    });
    expect(readdirSync(root, { recursive: true })).toEqual(["tool-1", join("tool-1", "fast")]);
  }));
