import { expect, test } from "vitest";
import { SETTINGS, type Settings } from "@/lib/validator/port/sandbox";
import { parseInstant } from "@/lib/validator/port/sandboxLink";
import { embedCode } from "./embed";

const srcOf = (code: string): URL => new URL(/src="([^"]*)"/.exec(code)?.[1]?.replaceAll("&amp;", "&") ?? "");

test.each<Settings>([
  SETTINGS,
  { ...SETTINGS, seats: 7, seed: 9, preset: "lecture", lossPercent: 5, sealing: true },
  { ...SETTINGS, sealing: true, ethereum: true },
])("the embed URL reproduces the sandbox's settings, and pins no version", (settings) => {
  const { searchParams } = srcOf(embedCode("https://a.example/", { settings, scenario: null, theme: "system" }));
  expect(parseInstant(searchParams)).toEqual({ instant: { settings, commands: [], events: 0 }, warnings: [] });
  expect(["x", "rules", "run", "theme"].filter((key) => searchParams.has(key))).toEqual([]);
});

test("the embed URL has the page's path, the scenario and the theme", () => {
  const page = "https://a.example/q&copy/index.html";
  const { href, searchParams } = srcOf(embedCode(page, { settings: SETTINGS, scenario: "partition", theme: "dark" }));
  expect(href.split("?")[0]).toBe(page);
  expect(Object.fromEntries(searchParams)).toMatchObject({ run: "partition", theme: "dark", compact: "1" });
});
