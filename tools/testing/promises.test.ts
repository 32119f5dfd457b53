import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { PROMISES } from "./promises";
import { tierOf } from "./tiers";

test.each(PROMISES)("npm test includes the test file for the documented guarantee $name", (promise) => {
  expect(existsSync(resolve(ROOT, promise.test)), promise.test).toBe(true);
  expect(tierOf(promise.test)).toBeOneOf(["fast", "story"]);
});
