/** P19, S38: a table on thin uplinks, in virtual time. The gateway shares the uplink of the first validator. */
import { expect, test } from "vitest";
import { submitTo } from "@/extras/simulator/hosts/load";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import { present } from "@/lib/base/assert";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";

/** 10 Mbit/s, in bytes per millisecond. */
const UPLINK = 1_250;
const SITES = [0, 1, 2, 3];
const [START_MS, LOAD_MS] = [2_000, 5_000];

test.each([
  { bytes: 32_000, perSecond: 8, copies: 1.2 },
  { bytes: 32_000, perSecond: 20, copies: 1.3 },
  // The first blocks are too large for the uplink, so their proposer is asked too.
  { bytes: 2_000, perSecond: 280, copies: 1.45 },
])("$perSecond transactions of $bytes bytes a second cross each link about once", ({ bytes, perSecond, copies }) => {
  const calm = calmConfig(4, unboundedParams(PRESETS.fast));
  const sites = { ofHosts: [...SITES, 0], delaysMs: SITES.map((from) => SITES.map((to) => (from === to ? 1 : 25))) };
  const network = { ...calm.network, delay: { kind: "constant", meanMs: 25 }, sites, uplink: UPLINK } as const;
  const world = createWorld(
    1,
    { ...calm, observers: 1, network, chaosMs: Number.MAX_SAFE_INTEGER },
    { judging: false },
  );
  function passUntil(atMs: number): void {
    while (peekMs(world.heap) <= atMs) {
      const next = present(take(world.heap), "an event");
      world.nowMs = next.atMs;
      happen(world, next.event);
    }
    world.nowMs = atMs;
  }
  const [gateway, count] = [present(world.hosts[4], "the gateway"), (perSecond * LOAD_MS) / 1_000];
  for (let number = 0; number < count; number++) {
    passUntil(START_MS + Math.floor((1_000 * number) / perSecond));
    const payload = new Uint8Array(bytes);
    new DataView(payload.buffer).setUint32(0, number);
    submitTo(world, gateway, { version: 1, namespace: 0, salt: new Uint8Array(0), payload }, true);
  }
  const leastBytes = 3 * count * bytes;
  passUntil(START_MS + Math.max(LOAD_MS + 500, Math.ceil((copies * leastBytes) / UPLINK)));
  expect(gateway.node?.core.tip.logSize).toBe(count);
  expect(world.counts.get("bytes on uplinks")).toBeLessThan(copies * leastBytes);
});
