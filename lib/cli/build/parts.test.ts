/** Pages of earlier builds find their parts after a build. */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { addEarlierParts, BUILDS_MAX, keepParts, ownParts } from "./bundle";

let next: string;
beforeEach(() => {
  next = testFolder();
});

/** As Next does it: everything but its cache is deleted first. */
function build(id: string): void {
  for (const name of readdirSync(next)) if (name !== "cache") rmSync(join(next, name), { recursive: true });
  mkdirSync(join(next, "static/chunks"), { recursive: true });
  writeFileSync(join(next, "BUILD_ID"), id);
  writeFileSync(join(next, `static/chunks/${id}.js`), id);
}

function upgradeTo(id: string): void {
  keepParts(next);
  build(id);
  addEarlierParts(next);
}

const served = (): readonly string[] => readdirSync(join(next, "static/chunks")).toSorted();

test("after an upgrade the previous build's static files are still served, even if that build never cached them", () => {
  build("first");
  upgradeTo("second");
  expect(served()).toEqual(["first.js", "second.js"]);
});

test("the current build's static files can be listed apart from those of earlier builds", () => {
  for (const id of ["a", "b", "c"]) upgradeTo(id);
  expect(readdirSync(join(ownParts(next), "chunks"))).toEqual(["c.js"]);
});

test("only the static files of the newest BUILDS_MAX builds are kept", () => {
  const ids = Array.from({ length: BUILDS_MAX + 8 }, (_, at) => `build${String(at).padStart(2, "0")}`);
  for (const id of ids) upgradeTo(id);
  expect(served()).toEqual(ids.slice(-BUILDS_MAX).map((id) => `${id}.js`));
});

test("if there is no build yet, no cache of static files is created", () => {
  keepParts(next);
  expect(existsSync(join(next, "cache"))).toBe(false);
});
