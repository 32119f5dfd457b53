import { expect, test } from "vitest";
import type { ExecutorStatus } from "@/lib/evm/executor/types";
import { createStateLog } from "@/lib/gateway/evm/signals";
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

test("the log reports a snapshot's download progress at intervals, and completion only when the chain has opened", () => {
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

test("E19: the log names a validator whose state differs, and the node's own divergence, once each", () => {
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

test("the log warns of stalled state certificates only if a node that has caught up gets none for a while", () => {
  const old = { certified: { ...CERTIFIED, timestampMs: CERTIFIED.timestampMs - 200_000 } };
  expect(linesFor(old, old, {}, ...Array(9).fill({ ...old, isReady: false }))).toEqual([]);
  expect(linesFor(...Array(9).fill(old), {}, {})).toEqual([
    expect.stringMatching(/certificates-stalled: .* last 200 s/),
    "state certificates have resumed at Ethereum block 7",
  ]);
});
