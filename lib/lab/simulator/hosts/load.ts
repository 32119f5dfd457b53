/** Submits a transaction to a random running host. One in ten may repeat the bytes of an earlier transaction (P19). */

import { chance, integer, pick } from "@/lib/lab/simulator/world/random";
import { streamOf } from "@/lib/lab/simulator/world/streams";
import type { Host, World } from "@/lib/lab/simulator/world/world";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { dispatch } from "./host";

export function submit(world: World, number: number): void {
  const random = streamOf(world, "load");
  const able = world.hosts.filter(
    ({ node, paused, role }) => node !== null && paused === null && role !== "faultyObserver",
  );
  if (able.length === 0) return;
  const host = pick(random, able);
  const repeats = chance(random, 0.1);
  const size = integer(random, 4, world.dials.load.sizeMax);
  // Repeated transactions all have the same size, so that their bytes are equal.
  const payload = new Uint8Array(repeats ? 12 : size);
  new DataView(payload.buffer).setUint32(0, repeats ? number - (number % 4) : number);
  const tx = { version: 1, namespace: repeats ? 1 : 0, salt: new Uint8Array(0), payload };
  submitTo(world, host, tx, !repeats);
}

/** @param isUnique whether no other submission has the same bytes, so that the order of submission must hold (S16) */
export function submitTo(world: World, host: Host, tx: Transaction, isUnique: boolean): void {
  const submitted = world.oracle.submitted.get(host.index) ?? [];
  submitted.push(isUnique ? txIdOf(world.table.networkId, tx) : null);
  world.oracle.submitted.set(host.index, submitted);
  dispatch(world, host, { type: "submit", request: host.nextRequest++, tx });
}
