import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { MANUAL_PATHS, PUBLIC_PATHS } from "@/lib/server/published/files";
import { trackedForPublishing } from "./published";

test.runIf(existsSync(join(ROOT, ".git")))("a server publishes every page, example and picture that Git tracks", () => {
  const listed = [...MANUAL_PATHS, ...PUBLIC_PATHS].toSorted();
  expect(listed, "run `git add` for new files, and then `npm run docs`").toEqual(trackedForPublishing(ROOT).toSorted());
});
