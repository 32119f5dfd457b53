/** A new selector cannot escape the page oracle unnoticed. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { expect, test } from "vitest";
import { readSources } from "@/tools/testing/sources";
import { EXEMPT } from "./exempt";

const sourcesIn = (folder: string) =>
  readdirSync(resolve(import.meta.dirname, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => /(?<!\.test)\.ts$/.test(name))
    .map((name) => [basename(name, ".ts"), readFileSync(resolve(import.meta.dirname, folder, name), "utf8")] as const);

const inFile = (file: string, names: string) => (names.match(/\w+/g) ?? []).map((name) => `${file}: ${name}`);

/** Constants begin with a capital letter. */
const SELECTORS = readSources()
  .filter(({ path }) => /^(?!tools).*\/(selectors|notices)\/\w+\.ts$/.test(path))
  .map(({ path, text }) => [basename(path, ".ts"), text] as const)
  .flatMap(([file, text]) =>
    Array.from(
      text.matchAll(/^export (?:async )?(?:function\*?|const) ([a-z]\w*)/gm),
      ([, name]) => `${file}: ${name}`,
    ),
  );

/** The linter refuses an unused import. */
const CHECKED = sourcesIn(".").flatMap(([, text]) =>
  [...text.matchAll(/^import \{([^}]*)\} from "@\/[\w/]*\/(?:selectors|notices)\/(\w+)"/gm)].flatMap(
    ([, names = "", file = ""]) => inFile(file, names),
  ),
);

const LISTED = Object.values(EXEMPT).flatMap((files) => Object.entries(files).flatMap((it) => inFile(...it)));

test("every selector is called by the page oracle, or is listed with a reason in tools/sim/pages/exempt.ts", () => {
  expect(SELECTORS.filter((it) => CHECKED.includes(it))).toEqual(
    expect.arrayContaining(["seatNews: seatNews", "catchUp: describeCaughtUp", "notices: noticesOf"]),
  );
  expect(SELECTORS.filter((it) => !CHECKED.includes(it) && !LISTED.includes(it))).toEqual([]);
});

test("tools/sim/pages/exempt.ts lists no selector that is gone or checked", () => {
  expect(LISTED.filter((it) => !SELECTORS.includes(it) || CHECKED.includes(it))).toEqual([]);
});
