/** P19, P20, P22: the oracle of the runs of `--windows`, checked against a log that is known to be wrong. */
import { expect, test } from "vitest";
import { windowsOf } from "@/extras/simulator/faults/seatingSwarm";
import { judgeExpired, judgeStore } from "@/extras/simulator/oracle/pruning";
import { judgeEntries, noteSubmission } from "@/extras/simulator/oracle/window";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import type { World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { play } from "./run";

const WINDOW = 4;
const played = createWorld(1, {
  ...calmConfig(2, unboundedParams({ ...PRESETS.fast, awayMs: 0, dedupWindow: WINDOW })),
  observers: 1,
  chaosMs: 5_000,
  window: {
    ...present(windowsOf(1).window, "the dials"),
    keep: [WINDOW],
    keepForMs: 0,
    burstMax: 3,
    faultEveryMs: 1e9,
  },
});
play(played);

const hostOf = ({ hosts }: World) => present(hosts[0], "a host");

/** Lets the oracle judge a further block that repeats the entry of this age. */
function repeat(age: number, isResubmitted: boolean): void {
  const world = structuredClone(played);
  const id = present(world.oracle.log.ids.at(-age), "an entry");
  if (isResubmitted) world.oracle.log.repeatable.add(id);
  judgeEntries(world, present(hostOf(world).disk.blocks.at(-1), "the tip").header, [id]);
}

test("a node of a fault-free table prunes more than two deduplication windows of old transactions", () => {
  expect(hostOf(played).disk.kept.logIndex).toBeGreaterThan(2 * WINDOW);
});

test("the invariant checker lets a transaction ID repeat only outside the deduplication window, and only after a resubmission", () => {
  expect(() => repeat(WINDOW, true)).toThrow(/^S18/);
  expect(() => repeat(WINDOW + 1, false)).toThrow(/^S8/);
  expect(() => repeat(WINDOW + 1, true)).not.toThrow();
});

test("the invariant checker judges a resubmitted transaction by the receiving node's deduplication window, even if that node is ahead", () => {
  function repeatAfter(entries: number): void {
    const world = structuredClone(played);
    const host = hostOf(world);
    const { header } = present(host.disk.blocks.at(-1), "the tip");
    const id = present(world.oracle.log.ids.at(-1), "an entry");
    const height = world.oracle.chain.size + 1;
    const fresh = (count: number, name: string) => Array.from({ length: count }, (_, at) => `${name} ${at}` as TxId);
    Object.assign(present(host.node, "a node").core.tip, { height });
    const purpose = { type: "submitted", taken: [{ request: 0, at: 0, id, duplicate: false }] } as const;
    noteSubmission(world, host, { type: "write", batch: {}, vote: null, purpose });
    judgeEntries(world, { ...header, height }, fresh(entries, "ahead"));
    judgeEntries(world, { ...header, height: height + 1 }, fresh(WINDOW, "later"));
    judgeEntries(world, { ...header, height: height + 2 }, [id]);
  }
  expect(() => repeatAfter(WINDOW - 1)).toThrow(/^S8/);
  expect(() => repeatAfter(WINDOW)).not.toThrow();
});

test("the invariant checker lets a node delete a transaction ID only once the ID has left the deduplication window", () => {
  const world = structuredClone(played);
  const host = hostOf(world);
  const judgeWithout = (age: number): void => {
    host.disk.places.delete(present(host.disk.ids.at(-age), "an entry"));
    judgeStore(world, host);
  };
  expect(() => judgeWithout(WINDOW + 1)).not.toThrow();
  expect(() => judgeWithout(WINDOW)).toThrow(/^S19/);
});

test("the invariant checker reports missing old blocks at a non-pruning node, unless the node shares storage with a pruning node", () => {
  const copy = structuredClone(played);
  const window = { ...present(copy.config.window, "the dials"), keep: [null, WINDOW] };
  const world = { ...copy, config: { ...copy.config, window } };
  const host = hostOf(world);
  expect(() => judgeStore(world, host)).toThrow(/^S19.*want all/);
  present(world.hosts[1], "a pruning host").disk = host.disk;
  expect(() => judgeStore(world, host)).not.toThrow();
});

test("the invariant checker fails if a node that never fell behind reports a transaction as expired", () => {
  expect(() => judgeExpired(played, hostOf(played), played.oracle.log.ids)).toThrow(/^S20/);
});
