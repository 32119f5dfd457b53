/**
 * The page, its workers and the SDK run in Safari 16.4. TypeScript's ES2023 library keeps newer JavaScript out. The types of
 * the DOM have no versions, so the likeliest newer APIs are listed here. Look up any other on MDN before using it.
 */
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { BROWSER_CHECK } from "@/lib/server/http/browserCheck";
import { readSources } from "@/tools/testing/sources";

const NODE_ONLY =
  /^(tools|e2e|app\/api|lib\/(base\/files|playwright|server)|extras\/(bridge\/relayer|gateway|headless|postgres))\/|\/(cli|commands|testing)\/|\.test\./;
const sources = readSources().filter(({ path }) => !NODE_ONLY.test(path));

test.each([
  /\b(URL\.(canParse|parse)|AbortSignal\.any|Response\.json|ReadableStream\.from|scheduler\.(yield|postTask))\(/,
  /\b(checkVisibility|requestIdleCallback|startViewTransition|requestFullscreen|createWritable|showSaveFilePicker)\(/,
  /\b((show|hide|toggle)Popover\(|popoverTarget|onScrollEnd|searchParams\.size)/,
  /\b(response|blob|file)\.bytes\(\)/,
  /for await \(.* of .*\.(body|readable|stream\(\))\)/,
])("browser code uses none of these APIs, which are too new for Safari 16.4: %s", (api) => {
  expect(sources.filter(({ text }) => api.test(text)).map(({ path }) => path)).toEqual([]);
});

test("the notice for older browsers has no syntax newer than ES5", () => {
  const compiled = (target: string) => transformSync(BROWSER_CHECK, { target }).code;
  expect(compiled("es5")).toBe(compiled("esnext"));
});
