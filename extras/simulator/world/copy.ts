/**
 * Copies a world. Disks grow with the chain, but their records are immutable (lib/validator/storage/tables). Copies
 * therefore share the records instead of cloning them.
 */
import { copyTables, type MemoryTables } from "@/lib/validator/storage/tables";
import type { Host, World } from "./world";

export function copyWorld(world: World): World {
  // A function cannot be cloned. The copy has no `afterEvent`, because that callback observes the original world.
  const { frontRunner, afterEvent: _, ...data } = world;
  const bare: World = { ...data, hosts: world.hosts.map((host) => ({ ...host, disk: NO_DISK, copies: [] })) };
  const copy = structuredClone(bare);
  if (frontRunner !== undefined) copy.frontRunner = frontRunner;
  for (const [at, host] of copy.hosts.entries()) {
    const { disk, copies } = world.hosts[at] as Host;
    host.disk = copyTables(disk);
    // Older copies of a disk are never written to.
    host.copies.push(...copies);
  }
  return copy;
}

/** A placeholder for a disk while the world is cloned. It is replaced immediately afterwards. */
const NO_DISK = {} as MemoryTables;
