/** Every planted bug still fits the sources. `npm run sim -- mutants` takes an hour, too long to find that out there. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { PROMISES } from "@/tools/testing/promises";
import { MUTANTS } from "./mutantList";

/** Raised when bugs are added, so that none is removed by mistake. */
const MUTANTS_MIN = 163;

test("the list of planted bugs has not shrunk, and has no duplicate name", () => {
  expect(MUTANTS.length).toBeGreaterThanOrEqual(MUTANTS_MIN);
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
});

test.each([...MUTANTS, ...PROMISES])("a planted bug's patch still applies to the source code: $name", ({ edits }) => {
  const texts = new Map<string, string>();
  for (const { file, find, replace } of edits) {
    const before = texts.get(file) ?? readFileSync(resolve(ROOT, file), "utf8");
    expect(before.split(find), `${file}: ${find}`).toHaveLength(2);
    texts.set(
      file,
      before.replace(find, () => replace),
    );
    expect(texts.get(file)).not.toBe(before);
  }
});
