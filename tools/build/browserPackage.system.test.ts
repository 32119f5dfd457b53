/** `roundtable/browser` as a project installs it. e2e/program/library*.spec.ts run it in browsers. */
import { execFile } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { buildBrowser } from "./browserPackage";

const run = promisify(execFile);
const cwd = suiteFolder();
const installed = join(cwd, "node_modules/roundtable");
let bundled: readonly string[];

beforeAll(async () => {
  bundled = await buildBrowser(join(installed, "dist/browser"));
  copyFileSync(join(ROOT, "package.json"), join(installed, "package.json"));
  writeFileSync(join(installed, "dist/package.json"), '{"type":"module"}');
});

test("the code before joining is at most 250 kB gzipped, and has no lies, market, recorder, dashboard or second curve", () => {
  const sizes = ["index.js", "validator.js", "stream.js"].map(
    (name) => gzipSync(readFileSync(join(installed, "dist/browser", name))).length,
  );
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(250_000);
  const foreign = /validator\/faults\/|market|recording\/(recorder|replay)|lib\/page\/|^extras\/|wasmCurve/;
  expect(bundled.filter((path) => foreign.test(path))).toEqual([]);
});

test.each([["import"], ["require"]])("on a server, %s loads the module, and a call names the cause", async (load) => {
  const program = `Promise.resolve(${load}("roundtable/browser")).then((it) => it.joinTable("")).catch(({ message }) => console.log(message));`;
  const { stdout } = await run(process.execPath, ["--no-experimental-require-module", "-e", program], { cwd });
  expect(stdout).toBe("not-loaded: a validator runs only in a browser's page\n");
});

test("in a page whose bundle has no import.meta, a call says what the bundler must do", async () => {
  const program = `globalThis.document = {}; require("roundtable/browser").joinTable("").catch(({ message }) => console.log(message));`;
  const { stdout } = await run(process.execPath, ["--no-experimental-require-module", "-e", program], { cwd });
  expect(stdout).toMatch(/^not-loaded: .* build an ES module/);
});

test("its types compile without other packages", async () => {
  writeFileSync(
    join(cwd, "app.mts"),
    `import { joinTable } from "roundtable/browser";
    const table = await joinTable("");
    const sum = table.replicate<number, number>({ initial: 0, apply: (state, { move }) => state + move });
    // @ts-expect-error A move is a number.
    await sum.send("1");`,
  );
  const flags = ["--ignoreConfig", "--strict", "--noEmit", "--types", "", "--module", "nodenext"];
  const findings = await run(process.execPath, [toolEntry("typescript"), ...flags, "app.mts"], { cwd }).catch(
    (error) => error,
  );
  expect(findings.stdout).toBe("");
});
