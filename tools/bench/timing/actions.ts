/** What the script of a situation does to a table. */
import { crash, resume } from "@/extras/simulator/faults/failures";
import { put } from "@/extras/simulator/world/heap";
import type { Host } from "@/extras/simulator/world/world";
import type { Fault } from "@/lib/trace/fault";
import { addFault, createTampering } from "@/lib/validator/faults/tamper";
import type { Table } from "./table";

/** A table that stalls must not keep its script running for ever. */
const STALL_MS = 600_000;

/** The sites of hosts that share none. */
export const apart = (seats: number): number[] => Array.from({ length: seats }, (_, seat) => seat);

export function pause({ world, host }: Table, index: number): void {
  Object.assign(host(index), { paused: [], pausedAtMs: world.nowMs });
}

export function inject(host: Host, fault: Fault): void {
  host.tampering ??= createTampering();
  addFault(host.tampering, host.index, fault, 0, Number.MAX_SAFE_INTEGER);
}

export function injectEverywhere({ world }: Table, ...faults: readonly Fault[]): void {
  for (const host of world.hosts) for (const fault of faults) inject(host, fault);
}

export function healEverywhere({ world }: Table): void {
  for (const host of world.hosts) host.tampering = null;
}

/** Even seeds pause the tabs, and odd seeds close them. */
export function takeAway(table: Table, ...indexes: readonly number[]): void {
  for (const index of indexes) {
    if (table.world.seed % 2 === 0) pause(table, index);
    else crash(table.world, table.host(index));
  }
}

export function bringBack({ world, host }: Table, index: number): void {
  if (host(index).node === null) put(world.heap, world.nowMs, { type: "restart", host: index });
  else resume(world, host(index));
}

/** Calls `each` at random moments, until `count` more blocks are final. */
export function loadForBlocks(table: Table, count: number, perSecond: number, each: () => void): void {
  const height = table.blocks.length + count;
  table.load(STALL_MS, perSecond, each, () => table.blocks.length >= height);
}
