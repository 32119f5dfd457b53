import { expect, test } from "vitest";
import { overviewText } from "./helpOverview";
import { SCRIPTS } from "./testing/help";

const listed: readonly string[] = overviewText().match(/(?<=^ {2})\S+(?= +[A-Z].*\.$)/gm) ?? [];

test("npm run help lists every script of package.json once, with a summary", () => {
  expect(listed.toSorted()).toEqual(Object.keys(SCRIPTS).sort());
});

test("npm run help begins with the five scripts that a newcomer needs", () => {
  expect(listed.slice(0, 5)).toEqual(["start", "test", "dev", "check", "devnet"]);
});
