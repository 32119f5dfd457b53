/** The page of a slow validator that returns says nothing false, and "Catching up" neither sticks nor flickers. */
import { expect, test } from "vitest";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { PRESETS } from "@/lib/protocol/chain/params";
import { presentUnknown } from "@/lib/trace/phase";
import { BRISK, type Return, returnWithPages } from "./returns";
import { runWithPages } from "./runs";

const SLOW: Return = { params: PRESETS.steady, seats: 4, how: "pause", absentMs: 100_000, cpuMs: 30 };

test.each([1, 2, 3, 4, 5, 6, 7, 8])("no page makes a false claim in the return of seed %d", (seed) => {
  expect(returnWithPages(seed).violation).toBeNull();
});

test.each([
  ["outlines and backfill", "history", 2],
  ["a restart right after the founding", "envelope", 740852491],
  ["blocks in the last moments of a pause", "swarm", 740852445],
  ["an observer that restarts during a pause", "envelope", 740853002],
  ["a paused validator whose last votes came after the quorum", "envelope", 740852648],
  ["old votes that are sent again after a pause", "window", 5],
  ["an observer whose first peer is behind", "envelope", 16],
  ["a founder that starts three blocks late", "envelope", 183],
  ["a first link that opens long after the return", "swarm", 740852937],
  ["a validator that waits for its vote floor in idle mode", "swarm", 740852991],
  ["links that close at once after a restart", "window", 734623021],
  ["a lost response before a change of the validator set", "history", 734623523],
  ["a checkpoint before a change of the validator set", "envelope", 734623578],
] as const)("no page makes a false claim in a run with %s", (_, kind, seed) => {
  expect(runWithPages(seed, configFor(kind, seed, null)).violation).toBeNull();
});

test.each<[string, Partial<Return>, ReturnType<typeof presentUnknown>]>([
  ["after a long pause", {}, null],
  ["after a freeze", { how: "freeze", absentMs: 30_000 }, null],
  ["after a freeze in idle mode", { how: "freeze", isIdle: true }, null],
  [
    "as an observer of seven seats, two of them paused",
    { seats: 7, isObserver: true, absentMs: 20_000, cpuMs: 2, stopping: ["pause", "pause"] },
    null,
  ],
  ["after a long backlog", { params: BRISK, absentMs: 12_000, cpuMs: 2 }, null],
  ["as an observer", { how: "close", isObserver: true }, null],
  ["in idle mode", { how: "close", absentMs: 200_000, isIdle: true }, null],
  ["as the only validator", { seats: 1, absentMs: 10_000 }, null],
  ["at a table without a quorum", { absentMs: 30_000, stopping: ["pause", "close"] }, null],
  ["among paused validators", { how: "close", absentMs: 30_000, stopping: ["pause", "pause", "pause"] }, null],
  ["without any peer", { how: "close", absentMs: 30_000, stopping: ["close", "close", "close"] }, "connecting"],
])("a node that returns %s stops catching up", (_, plan, unknown) => {
  const { violation, views } = returnWithPages(1, { ...SLOW, ...plan });
  expect(violation).toBeNull();
  expect(views.map(presentUnknown).at(-1)).toBe(unknown);
});
