import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { RELEASE_FILES } from "./release";

test("every file in the list of release tests exists, and is listed only once", () => {
  const files = Object.values(RELEASE_FILES).flat();
  expect(files.filter((file) => !existsSync(resolve(ROOT, file)))).toEqual([]);
  expect(files).toEqual([...new Set(files)]);
});
