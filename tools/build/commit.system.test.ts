import { expect, test } from "vitest";
import { testFolder } from "@/lib/files/testing/folders";
import { commitNow } from "./commit";

test("the current commit is reported as 'unknown' in a folder without Git history", () => {
  const folder = testFolder();
  expect(commitNow(folder)).toBe("unknown");
});
