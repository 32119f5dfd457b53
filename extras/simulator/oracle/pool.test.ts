/** S8: what the oracle demands of a host's disk when the host answers a submission. */
import { expect, test } from "vitest";
import { play } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { present } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { judgeResponses } from "./pool";

const played = createWorld(1, { ...calmConfig(2, PRESETS.fast), chaosMs: 1_000 });
play(played);

/** A host that is still writing its newest block accepts a transaction that is final, but not on the host's disk. */
function accept(blocksAboveTip: number, duplicate: boolean): void {
  const world = structuredClone(played);
  const host = present(world.hosts[0], "a host");
  const { height } = present(host.node, "a running host").core.tip;
  const id = hashOf<TxId>("a transaction");
  world.oracle.isOver = false;
  world.oracle.final.set(id, height + blocksAboveTip);
  host.disk.blocks.length = height - 1;
  judgeResponses(world, host, { type: "respond", request: 0, responses: [{ ok: true, id, duplicate }] });
}

test("P12: the invariant checker lets a node respond `duplicate` for a transaction in a final block that is still being written", () => {
  expect(() => accept(0, true)).not.toThrow();
});

test("the invariant checker reports a node that accepts a transaction without having stored it", () => {
  expect(() => accept(0, false)).toThrow(/^S8/);
  expect(() => accept(1, true)).toThrow(/^S8/);
  expect(() => accept(-1, true)).toThrow(/^S8/);
});

const FIRST_KEPT = 10;

/** A host refuses a transaction that it has accepted before. The transaction is final at `position`, or pending. */
function refuse(code: Rejection["code"], position: number | null, renewedBy?: number, isStored = false): void {
  const world = structuredClone(played);
  const host = present(world.hosts[0], "a host");
  const id = hashOf<TxId>("a transaction");
  world.oracle.accepted.set(id, host.index);
  if (position !== null) world.oracle.log.newest.set(id, position);
  if (isStored)
    host.disk.pool.set(id, { version: 1, namespace: 3, salt: new Uint8Array(0), payload: Uint8Array.of(1) });
  if (renewedBy !== undefined) world.oracle.log.renewed.set(id, renewedBy);
  host.disk.kept = { height: 2, logIndex: FIRST_KEPT };
  const responses = [{ ok: false, id, rejection: reject(code, "a refusal") }] as const;
  judgeResponses(world, host, { type: "respond", request: 0, responses });
}

test("P22: a node may refuse a resubmitted transaction with `pool-full` only after finalizing and pruning that transaction", () => {
  expect(() => refuse("pool-full", FIRST_KEPT - 1)).not.toThrow();
  expect(() => refuse("pool-full", FIRST_KEPT - 1, 1)).not.toThrow();
  expect(() => refuse("pool-full", FIRST_KEPT - 1, 0)).toThrow(/^S8/);
  expect(() => refuse("pool-full", FIRST_KEPT - 1, 1, true)).toThrow(/^S8/);
  expect(() => refuse("pool-full", FIRST_KEPT)).toThrow(/^S8/);
  expect(() => refuse("pool-full", null)).toThrow(/^S8/);
  expect(() => refuse("malformed", FIRST_KEPT - 1)).toThrow(/^S8/);
});
