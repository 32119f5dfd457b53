/** Every program in the manual is run by a test that extracts the program from its page. */
import { expect, test } from "vitest";
import { PAGES, read } from "./docPages";
import { blocksIn } from "./markdown";

/** Each of these tests runs all `js` blocks of the pages whose paths it quotes, and fails on a block that it does not know. */
const RUNNERS = [
  "tools/build/sdk.system.test.ts",
  "e2e/program/usingPrograms.spec.ts",
  "e2e/program/libraryExamples.spec.ts",
  "e2e/package/ownTests.ts",
  "e2e/package/ownDevnets.ts",
  "extras/devnet/cli/evm.system.test.ts",
];
/** The runners would miss a program that is marked with one of these languages. */
const OTHER_NAMES = ["javascript", "mjs", "cjs", "jsx", "ts", "typescript", "mts", "tsx"];

test("every docs page with a JavaScript example is named in a test that runs examples", () => {
  const runners = RUNNERS.map(read);
  const withPrograms = PAGES.filter((path) => blocksIn(read(path), "js").length > 0);
  expect(withPrograms).not.toEqual([]);
  expect(withPrograms.filter((path) => !runners.some((runner) => runner.includes(`"${path}"`)))).toEqual([]);
});

test.each(PAGES)("%s has no JavaScript or TypeScript block in a form that the tests of examples would skip", (path) => {
  expect(blocksIn(read(path), ...OTHER_NAMES)).toEqual([]);
  expect(read(path)).not.toMatch(/^ +```js|^ *~~~|^```js[^\no]/m);
});
