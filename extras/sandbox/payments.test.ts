import { expect, test } from "vitest";
import { SANDBOX_SEATS_MAX } from "@/lib/validator/port/sandbox";
import { formatInstant, parseInstant } from "@/lib/validator/port/sandboxLink";
import { advance, configOf, createSandbox, perform } from "./table";
import { openInstant, seek } from "./timeline";

const { settings } = parseInstant(new URLSearchParams()).instant;

test("the default sandbox finalizes five blocks in 15 seconds, each with one automatic payment", () => {
  const sandbox = createSandbox(settings);
  advance(sandbox, 15_000);
  expect(sandbox.views[0]?.blocks.map(({ txCount }) => txCount)).toEqual([1, 1, 1, 1, 1]);
});

test("a sandbox URL and a rewind reproduce the same blocks after automatic payments were switched off and on", () => {
  const sandbox = createSandbox(settings);
  advance(sandbox, 4_000);
  perform(sandbox, { type: "payments", isOn: false });
  advance(sandbox, 6_000);
  perform(sandbox, { type: "payments", isOn: true });
  advance(sandbox, 12_000);
  const blocks = sandbox.views[0]?.blocks;
  expect(blocks?.map(({ txCount }) => txCount)).toEqual([1, 0, 1, 1]);
  const { events } = sandbox.world;
  const link = formatInstant({ settings, commands: sandbox.commands, events });
  const opened = openInstant(parseInstant(new URLSearchParams(link ?? "")).instant);
  expect(seek(seek(opened, events - 50), events).sandbox.views[0]?.blocks).toEqual(blocks);
});

test("every seat of the largest sandbox has its own name", () => {
  expect(new Set(configOf({ ...settings, seats: SANDBOX_SEATS_MAX }).names).size).toBe(SANDBOX_SEATS_MAX);
});
