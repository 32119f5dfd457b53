import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { licensesOf, pageFiles } from "./licenses";

const namesIn = (text: string) => Array.from(text.matchAll(/^===== (\S+) \d/gm), ([, name]) => name);

test("the web app's license list covers its bundled libraries and Rust crates, but not the test runner", async () => {
  const text = licensesOf(await pageFiles());
  const expected = ["lucide-react", "geist", "idb", "simple-peer", "readable-stream", "revm", "curve25519-dalek"];
  expect(namesIn(text)).toEqual(expect.arrayContaining(expected));
  expect(namesIn(text)).not.toContain("vitest");
  expect(text).toContain("===== The Rust standard library");
  expect(text).toContain(readFileSync(join(ROOT, "node_modules/uplot/LICENSE"), "utf8").trim());
  expect(text).toMatch(/^===== @sqlite\.org\/sqlite-wasm \d.*Apache-2\.0.*Emscripten.*disclaims copyright/ms);
  expect(text).toContain(readFileSync(join(ROOT, "node_modules/next/dist/compiled/buffer/LICENSE"), "utf8").trim());
  expect(text).toMatch(/^----- core-js -----\n\nLicense: MIT\nCopyright .* Denis Pushkarev$/m);
});

test("a bundle's license list covers only the bundled libraries, including a library whose license is in its README", () => {
  const text = licensesOf(["lib/base/bytes.ts", "node_modules/pg-types/index.js", "node_modules/pg-types/lib/a.js"]);
  expect(namesIn(text)).toEqual(["pg-types"]);
  expect(text).toMatch(/Copyright.*Carlson/);
});

test("the license list of a pre-bundled package includes the packages bundled inside it", () => {
  const names = namesIn(licensesOf(["node_modules/tar/dist/esm/index.min.js"]));
  expect(names).toEqual(expect.arrayContaining(["tar", "minipass", "minizlib", "yallist"]));
});

test("a package's entry has the notices of the subfolders that are bundled, and of the code that it has compiled in", () => {
  const notice = readFileSync(join(ROOT, "node_modules/undici/lib/web/fetch/LICENSE"), "utf8").trim();
  expect(licensesOf(["node_modules/undici/lib/web/fetch/body.js"])).toContain(notice);
  const parser = licensesOf(["node_modules/undici/lib/llhttp/llhttp-wasm.js"]);
  expect(parser).toMatch(/^----- llhttp -----\n\nLicense: MIT\nCopyright .* Fedor Indutny$/m);
  expect(parser).not.toContain(notice);
});
