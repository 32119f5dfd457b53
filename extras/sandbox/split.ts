/**
 * Splits a sandbox's table in two, with liars that sign for both halves. A liar runs the correct code twice with one key, as
 * in the simulator's planned fork (campaigns/fork.ts): its own validator stays in one half, and a twin joins the other.
 */

import { stop } from "@/extras/simulator/faults/failures";
import { boot } from "@/extras/simulator/hosts/host";
import { connect } from "@/extras/simulator/network/links";
import { mend } from "@/extras/simulator/network/network";
import { createHost } from "@/extras/simulator/world/build";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { createTampering } from "@/lib/validator/faults/tamper";
import { copyTables } from "@/lib/validator/storage/tables";

/** Cuts `apart` and a new twin of each liar off from all other hosts. The twins are appended to the world's hosts. */
export function splitTable(world: World, apart: readonly Host[], liars: readonly Host[]): void {
  joinHalves(world);
  world.keepsLinksAtHalt = true;
  const half = [...apart, ...liars.filter(({ node }) => node !== null).map((liar) => addTwin(world, liar))];
  for (const one of half)
    for (const other of world.hosts)
      if (half.includes(other)) connect(world, one, other);
      else world.cut.add(`${one.index}>${other.index}`).add(`${other.index}>${one.index}`);
}

/** Ends a split, if there is one. The twins stop for good. */
export function joinHalves(world: World): void {
  for (const twin of world.hosts.filter(({ role, gone }) => role === "twin" && !gone)) {
    stop(world, twin);
    twin.gone = true;
    twin.seat = null;
  }
  mend(world);
}

function addTwin(world: World, liar: Host): Host {
  const twin = createHost(world, world.hosts.length, present(liar.key, "the key of a liar"), "twin");
  twin.disk = copyTables(liar.disk);
  // Neither of the two gives up the seat when it sees the other's signature.
  for (const host of [liar, twin]) {
    host.tampering ??= createTampering();
    host.tampering.hasLied = true;
  }
  (world.hosts as Host[]).push(twin);
  boot(world, twin);
  return twin;
}
