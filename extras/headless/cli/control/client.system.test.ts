import { expect, onTestFinished, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { VERSION } from "@/lib/base/version";
import { move } from "./client";
import { serveControl } from "./socket";

const stateOf = (isInEffect: boolean, isHeld: boolean) => ({
  motion: { id: "a", isInEffect },
  motions: [],
  releases: [VERSION],
  requests: isHeld ? [{ id: "a" }] : [],
});

const AT_RISK = { ...stateOf(true, true), motion: { id: "a", isInEffect: true, canBeUndone: true } };

test.each([
  [
    "exits with 0 once a pending amendment to other values has expired",
    [AT_RISK, AT_RISK, stateOf(true, true), stateOf(true, true)],
    0,
  ],
  ["exits with 0 at once if there is no pending amendment to undo", [stateOf(true, false)], 0],
  [
    "waits until a mistaken amendment has been undone, and exits with 0",
    [AT_RISK, AT_RISK, AT_RISK, stateOf(true, false), stateOf(true, false)],
    0,
  ],
  [
    "exits with 1 if a mistaken amendment takes effect and is not undone",
    [stateOf(true, true), stateOf(false, false), stateOf(false, false)],
    1,
  ],
])("P41: `amend --wait`, when asked to keep the current parameter values, %s", async (_, states, exitCode) => {
  const folder = testFolder();
  const unread = [...states];
  const close = await serveControl(folder, async () => unread.shift());
  onTestFinished(() => void close());
  const request = { action: "amend", changes: { params: { maxBlockTxs: "900" } } } as const;
  expect(await move({ folder, json: true, mustAsk: false }, request, true)).toBe(exitCode);
  expect(unread).toEqual([]);
});
