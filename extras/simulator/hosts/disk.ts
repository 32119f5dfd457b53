/**
 * Disks. Writes complete in order, some time after they were requested. A crash keeps completed writes and a prefix of
 * those under way. A disk that loses more, or is rolled back or wiped, makes its seat a faulty one (P17).
 */

import { injectFault } from "@/extras/simulator/faults/draws";
import { observe } from "@/extras/simulator/oracle/oracle";
import { releasePromises } from "@/extras/simulator/oracle/pool";
import { fail } from "@/extras/simulator/oracle/state";
import { EPOCH_MS } from "@/extras/simulator/world/clock";
import type { Weakness } from "@/extras/simulator/world/config";
import { integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { unreachable } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Slot } from "@/lib/protocol/chain/votes";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { type Identity, StorageError } from "@/lib/validator/storage/store";
import {
  copyTables,
  damageSlot,
  emptyTables,
  findIn,
  type MemoryTables,
  writeTo,
} from "@/lib/validator/storage/tables";
import { signedVote } from "./messageVerifier";

export type Write = Extract<NodeEffect, { type: "write" }>;

/** How a write ended: with the message that the slot holds now, or with the disk's error. */
export type WriteOutcome =
  | { readonly type: "written"; readonly slot: ReturnType<typeof signedVote> | null }
  | { readonly type: "quota" | "failed" };

/** Copies kept of a disk that will be rolled back, enough for several writes. */
const COPIES_MAX = 64;

export const emptyDisk = (roomCode: string): MemoryTables => {
  const identity: Identity = {
    roomCode,
    signingKey: { type: "raw", secretKey: new Uint8Array(32) },
    vrfSecret: new Uint8Array(32),
    purpose: "seat",
    createdAtMs: EPOCH_MS,
  };
  return emptyTables(identity);
};

/** A store learns the window from its signed genesis. */
export const genesisDisk = ({ signedGenesis }: World): MemoryTables => ({
  ...emptyDisk(signedGenesis.genesis.roomCode),
  signedGenesis,
});

/** P36: the store of a key file that took no part in the founding. The lobby sets this mark. */
export const markedDisk = (world: World): MemoryTables => ({ ...genesisDisk(world), forgot: true });

export function carryThrough(world: World, host: Host, write: Write): WriteOutcome {
  if (!world.healed && host.fullUntilMs > world.nowMs) return { type: "quota" };
  if (host.failNext) {
    host.failNext = false;
    // A failed write may still have reached the disk, so the validator must read the store again.
    if (integer(streamOf(world, `disk ${host.index}`), 0, 1) === 1) keep(world, host, write);
    return { type: "failed" };
  }
  return keep(world, host, write);
}

function keep(world: World, host: Host, { batch, vote }: Write): WriteOutcome {
  if (vote !== null && host.key === null) return { type: "written", slot: null };
  const slots = vote === null ? [] : [signedVote(world, host, vote)];
  try {
    const [slot = null] = writeTo(host.disk, { ...batch, slots }).slots;
    if (slot !== null) observe.stored(world, host, slot);
    observe.written(world, host);
    copyForLater(world, host);
    return { type: "written", slot };
  } catch (cause) {
    if (!(cause instanceof StorageError)) throw cause;
    // Only two tabs on one store may conflict.
    if (!sharesDisk(world, host) && host.disk.damaged.size === 0)
      fail("S11", `the disk of host ${host.index} says ${cause.message}`);
    return { type: "failed" };
  }
}

const sharesDisk = (world: World, host: Host): boolean =>
  host.liar || world.config.weak.some(({ seat, kind }) => seat === host.key && kind === "secondTab");

/**
 * The log positions of transactions, as this validator's store object knows them. Blocks that another tab wrote to the
 * same disk become visible only after the store is opened again (lib/validator/storage/store).
 */
export function placesOf({ disk, node }: Host, ids: readonly TxId[]): readonly (TxPlace | null)[] {
  const height = node?.core.tip.height ?? 0;
  return findIn(disk, ids).map((place) => (place !== null && place.height > height ? null : place));
}

/** On a crash, a prefix of the writes under way may have reached the disk. */
export function loseWrites(world: World, host: Host): void {
  const survivors = integer(streamOf(world, `disk ${host.index}`), 0, host.writes.length);
  if (host.writes.some(({ vote }) => vote !== null)) mark(world, "a crash came between persist and send");
  const underWay = host.writes.splice(0);
  for (const [i, write] of underWay.entries()) {
    const name = `host ${host.index} at ${world.nowMs}, write ${i}`;
    if (i >= survivors) {
      injectFault(world, "write in flight lost", name);
      if (write.purpose.type === "background") mark(world, "a crash took a block that was final");
    } else if (keep(world, host, write).type === "written") {
      injectFault(world, "write in flight survived", name);
      mark(world, "a write survived a crash unheard");
    }
  }
}

const weaknessOf = ({ config }: World, host: Host): Weakness | undefined =>
  host.role === "seat" || host.role === "newcomer" ? config.weak.find(({ seat }) => seat === host.index) : undefined;

function copyForLater(world: World, host: Host): void {
  const weakness = weaknessOf(world, host);
  if (host.damaged || (weakness?.kind !== "rollback" && weakness?.kind !== "relaxed")) return;
  host.copies.push({ atMs: world.nowMs, disk: copyTables(host.disk) });
  if (host.copies.length > COPIES_MAX) host.copies.shift();
}

/** Applies the memory fault of a weak seat to its disk, while it is down. */
export function tamper(world: World, host: Host): void {
  const weakness = weaknessOf(world, host);
  if (weakness === undefined || weakness.kind === "liar" || weakness.kind === "twin") return;
  const { kind, forMs } = weakness;
  const name = `host ${host.index}`;
  switch (kind) {
    case "wipe":
      if (!injectFault(world, "wipe", name)) return;
      replaceDisk(world, host, genesisDisk(world));
      host.key = null;
      host.seat = null;
      return mark(world, "a seat without its key went on watching");
    case "restore":
      if (!injectFault(world, "restore from a key file", name)) return;
      host.lostHeight = Math.max(
        host.disk.blocks.length,
        ...Array.from(host.disk.slots.values(), ({ height }) => height),
      );
      return replaceDisk(world, host, markedDisk(world));
    case "rollback": {
      const copy = host.copies.findLast(({ atMs }) => atMs <= world.nowMs - forMs) ?? host.copies[0];
      if (copy !== undefined && injectFault(world, "rollback", name)) replaceDisk(world, host, copy.disk);
      return;
    }
    case "relaxed": {
      const copy = host.copies.at(-integer(streamOf(world, `disk ${host.index}`), 2, 6));
      if (copy !== undefined && injectFault(world, "relaxed tail lost", name)) replaceDisk(world, host, copy.disk);
      return;
    }
    case "corrupt": {
      const slots = [...host.disk.slots.values()].filter(({ height }) => height >= host.disk.voteFloor);
      if (slots.length === 0 || !injectFault(world, "corrupt record", name)) return;
      const { height, round, type } = pick(streamOf(world, `disk ${host.index}`), slots);
      const slot: Slot = { height, round, kind: type === "nullify" || type === "finality" ? "resolve" : type };
      return damageSlot(host.disk, slot);
    }
    case "secondTab":
      return;
    default:
      return unreachable(kind);
  }
}

/** Replaces the disk; the seat counts as faulty from now on. */
function replaceDisk(world: World, host: Host, disk: MemoryTables): void {
  if (host.key !== null) world.oracle.faulty |= 1 << host.key;
  releasePromises(world, host);
  host.damaged = true;
  host.disk = disk;
  host.copies.length = 0;
}
