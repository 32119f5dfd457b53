import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";

const read = (name: string): string => readFileSync(join(ROOT, name), "utf8");
const YARN = /^yarn-path "(.+)"$/m.exec(read(".yarnrc"))?.[1] ?? "";
const PNPM: string = JSON.parse(read("package.json")).scripts["pnpm:devPreinstall"].replace("node ", "");

test("package.json names no package manager, so that Corepack starts the installed npm", () => {
  const { devEngines, packageManager } = JSON.parse(read("package.json"));
  expect([devEngines?.packageManager, packageManager]).toEqual([undefined, undefined]);
});

test.each([
  ["pnpm install", true, PNPM, [], "."],
  ["yarn --frozen-lockfile", true, YARN, ["--frozen-lockfile"], "."],
  ["yarn --version", false, YARN, ["--version"], "."],
  ["yarn install in an example", false, YARN, ["install"], "examples"],
])("%s is refused before any download: %s", (_, isRefused, hook, args, folder) => {
  // With an empty PATH, the hook finds no Yarn to start.
  const options = { cwd: join(ROOT, folder), env: { ...process.env, PATH: "" }, encoding: "utf8" } as const;
  const { status, stderr } = spawnSync(process.execPath, [join(ROOT, hook), ...args], options);
  expect(stderr).toMatch(isRefused ? "Run `npm ci`" : "Cannot start Yarn");
  expect(status).toBe(1);
});
