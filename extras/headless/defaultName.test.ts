import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { openFolder } from "./folder";
import { defaultName } from "./headless";

async function nameIn(path: string): Promise<string> {
  const folder = await openFolder(path);
  const name = defaultName(folder.memory);
  await folder.release();
  return name;
}

test("a default name is random, and stays the same after a restart", async () => {
  const path = testFolder();
  const name = await nameIn(path);
  expect(name).toMatch(/^validator-[0-9a-f]{6}$/);
  expect(await nameIn(path)).toBe(name);
  expect(await nameIn(testFolder())).not.toBe(name);
});
