import { expect, test } from "vitest";
import { createRefusalLog } from "./refusedSites";

test("a flood of invented origins writes ten lines, and hides a real origin only until the rate allows another line", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const log = createRefusalLog(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (let at = 0; at < 5_000; at++) log(`site ${at}`);
  log("app");
  expect(lines).toHaveLength(10);
  nowMs += 3_600_000;
  for (const line of ["site 0", "app", "app"]) log(line);
  expect(lines.slice(10)).toEqual(["app"]);
});

test("a header cannot put control characters into the log", () => {
  const lines: string[] = [];
  createRefusalLog(
    (line) => lines.push(line),
    () => 0,
  )("a\u009b2J\tb");
  expect(lines).toEqual(["a?2J?b"]);
});
