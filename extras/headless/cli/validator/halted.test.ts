import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import { testFolder } from "@/lib/base/files/testing/folders";
import { haltRefusal, notingHalt } from "./seat";

const HALT = { event: "failed", code: "halted", detail: "two final blocks at height 7" } as const;

test("P24: a new halt ends the process, and the same halt after a restart is a warning", () => {
  const folder = testFolder();
  const told: HeadlessEvent[] = [];
  for (const _run of [1, 2]) notingHalt(folder, (event) => told.push(event))(HALT);
  expect(told).toMatchObject([{ event: "failed" }, { event: "warning", detail: expect.stringContaining("fork.json") }]);
  expect(haltRefusal(folder)).toBeNull();
});

test("P24: a validator that an earlier release has halted does not start", () => {
  const folder = testFolder();
  expect(haltRefusal(folder)).toBeNull();
  writeFileSync(join(folder, "halted"), `${HALT.detail}\n`);
  expect(haltRefusal(folder)).toContain("must not vote again");
});
