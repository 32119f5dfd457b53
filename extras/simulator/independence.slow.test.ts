/** P19: on a whole table, a delivered transaction depends neither on its origin nor on another client's transaction. */
import { expect, test } from "vitest";
import { resume, stop } from "@/extras/simulator/faults/failures";
import { submitTo } from "@/extras/simulator/hosts/load";
import { kill } from "@/extras/simulator/network/links";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import type { Host } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { addFault, createTampering } from "@/lib/validator/faults/tamper";

const CENSORED = 7;
const NEVER_MS = Number.MAX_SAFE_INTEGER;
/** An origin sends the first size in full, and announces the second. */
const SIZES = [100, 17_000];

/** Four validators and two gateways. */
function createTable(bytes: number) {
  const config = { ...calmConfig(4, unboundedParams(PRESETS.fast)), observers: 2, chaosMs: NEVER_MS };
  const world = createWorld(1, config, { judging: false });
  const host = (index: number): Host => present(world.hosts[index], "a host");
  let count = 0;
  function pass(ms: number): void {
    const endMs = world.nowMs + ms;
    while (peekMs(world.heap) <= endMs) {
      const { atMs, event } = present(take(world.heap), "an event");
      world.nowMs = atMs;
      happen(world, event);
    }
    world.nowMs = endMs;
  }
  function submit(origins: readonly Host[], namespace = 0): TxId {
    const tx = { version: 1, namespace, salt: Uint8Array.of(count++), payload: new Uint8Array(bytes) };
    for (const origin of origins) {
      submitTo(world, origin, tx, false);
      pass(200);
    }
    return txIdOf(world.table.networkId, tx);
  }
  pass(1_000);
  const log = (): TxId[] => [...host(0).disk.places.keys()];
  return { world, validators: world.hosts.slice(0, 4), origin: host(4), second: host(5), pass, submit, log };
}

test.each(SIZES)(
  "transactions of %i bytes become final in order, although the gateway that accepted them reconnects and then stops",
  (bytes) => {
    const { world, validators, origin, pass, submit, log } = createTable(bytes);
    for (const host of validators.slice(2)) Object.assign(host, { paused: [], pausedAtMs: world.nowMs });
    const three = () => [submit([origin]), submit([origin]), submit([origin])];
    const before = three();
    for (const host of validators) kill(world, origin, host);
    pass(2_000);
    const after = three();
    stop(world, origin);
    expect(log()).toEqual([]);
    for (const host of validators.slice(2)) resume(world, host);
    pass(5_000);
    expect(log()).toEqual([...before, ...after]);
  },
);

test.each(SIZES)(
  "a censored transaction of %i bytes blocks no other transaction, even if it was submitted to two gateways",
  (bytes) => {
    const { world, validators, origin, second, pass, submit, log } = createTable(bytes);
    for (const host of validators) {
      host.tampering = createTampering();
      addFault(host.tampering, host.index, { type: "lie", how: "censor", namespace: CENSORED }, world.nowMs, NEVER_MS);
    }
    const others: TxId[] = [];
    for (const origins of [[origin], [second, origin]]) {
      submit(origins, CENSORED);
      for (let turn = 0; turn < 2; turn++) {
        others.push(submit([origin]));
        pass(300);
        expect(log()).toEqual(others);
      }
    }
  },
);
