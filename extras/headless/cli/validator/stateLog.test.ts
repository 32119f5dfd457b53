import { expect, test } from "vitest";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { createStateLog } from "@/extras/headless/ethereum/signals";
import { tableOf } from "@/lib/trace/testing/samples";
import { lineOf } from "./lines";
import { CERTIFIED, STATUS, vitalsAfter } from "./testing";

/** The log of an executor that has one of these statuses every three seconds. */
function linesFor(...statuses: readonly Partial<ExecutorStatus>[]): readonly string[] {
  const lines: string[] = [];
  const look = createStateLog((event) => lines.push(lineOf(event)));
  for (const [at, status] of statuses.entries()) look({ ...STATUS, ...status }, vitalsAfter([]).view, 3_000 * at);
  return lines;
}

test("a node logs a snapshot's download progress at intervals, and logs completion only once the Ethereum chain is running", () => {
  const waiting = "it loads a snapshot";
  const steps = [1, 2, 3].map((pieces) => ({
    waiting,
    snapshot: { blockNumber: 9, pieces, bytes: 2 ** 19, missing: 4 },
  }));
  expect(linesFor(...steps, { waiting })).toHaveLength(2);
  expect(linesFor(...steps, { waiting }, {}, {})).toEqual([
    "loading the snapshot of Ethereum block 9: 1 piece (0.5 MiB) received, at least 4 left",
    "loading the snapshot of Ethereum block 9: 3 pieces (0.5 MiB) received, at least 4 left",
    "loaded the snapshot of Ethereum block 9",
  ]);
});

test("E19: a node logs one warning when a validator signs a different Ethereum state, and one when its own state diverges", () => {
  const differing = tableOf()
    .validators.slice(3)
    .map((each) => ({ ...each, tableHeight: 5 }));
  expect(linesFor({ differing }, {}, { differing }, { divergedAt: 6 }, { divergedAt: 6 })).toEqual([
    expect.stringContaining(
      `state-differs: ${differing[0]?.name} (seat 3) has signed another Ethereum state at height 5`,
    ),
    expect.stringMatching(/state-diverged: .* at height 6/),
  ]);
});

test("a node warns that no quorum has signed a recent Ethereum state only if the node is synced and the stall persists", () => {
  const old = { certified: { ...CERTIFIED, timestampMs: CERTIFIED.timestampMs - 200_000 } };
  expect(linesFor(old, old, {}, ...Array(9).fill({ ...old, isReady: false }))).toEqual([]);
  expect(linesFor(...Array(9).fill(old), {}, {})).toEqual([
    expect.stringMatching(/certificates-stalled: .* last 200 s/),
    "state certificates have resumed at Ethereum block 7",
  ]);
});
