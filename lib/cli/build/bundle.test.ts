/** When a build counts as stale. */
import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { sourcesFingerprint } from "./bundle";

let root: string;
const write = (name: string, text: string): void => writeFileSync(join(root, name), text);

beforeEach(() => {
  root = testFolder();
  mkdirSync(join(root, "lib/base"), { recursive: true });
  write("lib/base/bytes.ts", "one");
  write("next.config.ts", "config");
});

const CHANGES: readonly (readonly [string, () => void])[] = [
  ["an edited source", () => write("lib/base/bytes.ts", "two")],
  ["a new source", () => write("lib/base/brand.ts", "")],
  ["a renamed source", () => renameSync(join(root, "lib/base/bytes.ts"), join(root, "lib/base/hex.ts"))],
  ["a removed source", () => rmSync(join(root, "lib/base/bytes.ts"))],
  ["an edited configuration", () => write("next.config.ts", "")],
  ["a changed package-lock.json", () => write("package-lock.json", "{}")],
];

test.each(CHANGES)("%s makes the build stale", (_story, change) => {
  const before = sourcesFingerprint(root);
  change();
  expect(sourcesFingerprint(root)).not.toBe(before);
});

const INDIFFERENT: readonly (readonly [string, () => void])[] = [
  [
    "a newer modification time of an unchanged file",
    () => utimesSync(join(root, "lib/base/bytes.ts"), 2_000_000_000, 2_000_000_000),
  ],
  ["a new test file", () => write("lib/base/bytes.test.ts", "")],
  ["the cache of a type check", () => write("lib/tsconfig.core.tsbuildinfo", "{}")],
  ["a file outside the sources", () => write("README.md", "")],
];

test.each(INDIFFERENT)("%s does not make the build stale", (_story, change) => {
  const before = sourcesFingerprint(root);
  change();
  expect(sourcesFingerprint(root)).toBe(before);
});
