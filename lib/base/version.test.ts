import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { VERSION } from "./version";

test.each(["package.json", "package-lock.json"])("the VERSION constant equals the version in %s", (file) => {
  const { version } = JSON.parse(readFileSync(new URL(`../../${file}`, import.meta.url), "utf8")) as {
    version: string;
  };
  expect(VERSION).toBe(version);
});
