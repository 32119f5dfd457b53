/** Faults of hosts: crashes, restarts, pauses, failing and full disks, and lost stored state. */

import { loseWrites, tamper } from "@/extras/simulator/hosts/disk";
import { disconnectAll } from "@/extras/simulator/network/links";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { releasePromises } from "@/extras/simulator/oracle/pool";
import { noteWaking } from "@/extras/simulator/oracle/seating";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { recordMode } from "@/extras/simulator/traces/recording";
import { put } from "@/extras/simulator/world/heap";
import { chance, exponential, integer, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { forkIn } from "@/lib/protocol/consensus/state";
import { isPaused } from "@/lib/validator/faults/tamper";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { injectFault } from "./draws";

/** A crash between effects comes within this many effects. */
const CRASH_AFTER_MAX = 60;
const CRASH_AROUND_WRITE_MAX = 6;
const TAMPERED_MS_MAX = 2_000;

/** Discards all state except the disk. The peers notice a little later. */
export function crash(world: World, host: Host): void {
  disconnectAll(world, host);
  host.fork = undefined;
  world.executors?.crashed(host);
  if (host.node !== null) stopNode(world, host);
}

function stopNode(world: World, host: Host): void {
  loseWrites(world, host);
  host.node = null;
  // A pause that was injected lasts until it is healed.
  host.paused = host.tampering !== null && isPaused(host.tampering) ? [] : null;
  host.backlog.length = 0;
  host.crashAfter = null;
}

export function crashAndReturn(world: World, host: Host): void {
  crash(world, host);
  comeBack(world, host);
}

/**
 * Restarts the validator in a tab that stays open. The links stay up, so the peers do not notice
 * (lib/validator/worker/supervisor).
 */
export function restartNode(world: World, host: Host): void {
  if (host.node !== null) host.fork = forkIn(host.node.core);
  stopNode(world, host);
  comeBack(world, host);
}

function comeBack(world: World, host: Host): void {
  const random = streamOf(world, `crash ${host.index}`);
  const downMs = world.healed ? 0 : Math.ceil(exponential(random, world.config.node.downMs));
  put(world.heap, world.nowMs + 1 + downMs, { type: "restart", host: host.index });
}

/** Crashes a random host, either immediately or between two of its next effects. */
export function crashSome(world: World, number: number): void {
  const random = streamOf(world, "crash");
  const host = world.hosts[integer(random, 0, world.hosts.length - 1)] as Host;
  const later = chance(random, world.config.node.crashAtEffect);
  const effects = integer(random, 0, CRASH_AFTER_MAX);
  if (host.node === null) return;
  if (!injectFault(world, later ? "crash between effects" : "crash", `${number}`)) return;
  if (later) host.crashAfter = effects;
  else crashAndReturn(world, host);
}

/** Lets the host crash soon after it has requested a write that prunes or adopts an anchor. */
export function crashAroundWrite(world: World, host: Host, { final, pruneBefore }: WriteBatch): void {
  const { window } = world.config;
  if (window === undefined || world.healed || (!final?.anchor && pruneBefore === undefined)) return;
  const random = streamOf(world, "crash at write");
  // A host prunes far more often than it adopts an anchor.
  if (!chance(random, final?.anchor ? window.crashAtWrite : window.crashAtWrite / 20)) return;
  const effects = integer(random, 0, CRASH_AROUND_WRITE_MAX);
  const fault = final?.anchor ? "crash around an anchor" : "crash around pruning";
  if (injectFault(world, fault, `host ${host.index} at ${world.nowMs}`)) host.crashAfter = effects;
}

/** Crashes the whole table; until healing only a quorum of correct seats restarts. */
export function crashAll(world: World): void {
  const random = streamOf(world, "crash all");
  const { keys } = latestSet(world.oracle);
  const reliable = keys
    .map((key) => world.hosts[key] as Host)
    .filter(({ gone, liar, damaged }) => !gone && !liar && !damaged)
    .filter(({ index }) => !world.config.weak.some(({ seat }) => seat === index));
  const returning = shuffled(random, reliable).slice(0, quorumOf(keys.length));
  const delays = returning.map(({ index }) => [index, integer(random, 1, 2_000)] as const);
  if (!injectFault(world, "crash of the whole table", "")) return;
  world.returning = new Set(returning.map(({ index }) => index));
  for (const host of world.hosts) crash(world, host);
  for (const [host, afterMs] of delays) put(world.heap, world.nowMs + afterMs, { type: "restart", host });
  mark(world, "only a quorum came back after all had crashed");
}

export function pause(world: World, number: number): void {
  const random = streamOf(world, "pause");
  const host = world.hosts[integer(random, 0, world.hosts.length - 1)] as Host;
  const lastsMs = Math.ceil(exponential(random, world.config.node.pauseMs));
  if (host.node === null || host.paused !== null || !injectFault(world, "pause", `${number}`)) return;
  pauseFor(world, host, lastsMs);
}

export function pauseFor(world: World, host: Host, lastsMs: number): void {
  host.paused = [];
  host.pausedAtMs = world.nowMs;
  recordMode(world, host);
  put(world.heap, world.nowMs + lastsMs, { type: "resume", host: host.index });
}

/** Delivers the events that arrived during the pause: messages first, then the overdue timers (P14). */
export function resume(world: World, host: Host): void {
  const waiting = host.paused;
  if (waiting === null) return;
  host.paused = null;
  recordMode(world, host);
  noteWaking(world, host);
  for (const event of waiting) if (event.type !== "timer") put(world.heap, world.nowMs, event);
  for (const event of waiting) if (event.type === "timer") put(world.heap, world.nowMs, event);
  const { index, incarnation } = host;
  put(world.heap, world.nowMs, { type: "input", host: index, incarnation, input: { type: "woke" } });
}

/** Crashes a weak seat, tampers with its disk and restarts it. */
export function damage(world: World, host: Host): void {
  crash(world, host);
  tamper(world, host);
  const afterMs = integer(streamOf(world, `crash ${host.index}`), 1, TAMPERED_MS_MAX);
  put(world.heap, world.nowMs + afterMs, { type: "restart", host: host.index });
}

/** Stops a host permanently, after it has detected a fork (P24). */
export function stop(world: World, host: Host): void {
  crash(world, host);
  host.present = false;
}

/** Closes a second tab. The transactions that it accepted remain in the store that it shared with the first tab. */
export function leave(world: World, host: Host): void {
  crash(world, host);
  host.present = false;
  releasePromises(world, host);
}

/** Makes the next write on a random disk fail. */
export function failWrite(world: World, number: number): void {
  const host = someHost(world, "fail");
  if (host.node !== null && injectFault(world, "failed write", `${number}`)) host.failNext = true;
}

/**
 * Fills a random disk completely or almost. An almost full disk has room for votes, but submissions are rejected (P22).
 */
export function fillDisk(world: World, number: number): void {
  const host = someHost(world, "fill");
  const random = streamOf(world, "fill");
  const untilMs = world.nowMs + Math.ceil(exponential(random, world.config.storage.fullMs));
  const almost = chance(random, 0.5);
  if (host.node === null || !injectFault(world, "full disk", `${number}`)) return;
  if (!almost) host.fullUntilMs = untilMs;
  sayFull(world, host, untilMs, almost);
}

/**
 * Tells the validator at `untilMs` that the disk has room. If `now` is true, first tells it that the disk is almost
 * full.
 */
export function sayFull(world: World, { index, incarnation }: Host, untilMs: number, now: boolean): void {
  const emit = (atMs: number, full: boolean) =>
    put(world.heap, atMs, { type: "input", host: index, incarnation, input: { type: "storageFull", full } });
  if (now) emit(world.nowMs, true);
  emit(untilMs, false);
}

const someHost = (world: World, purpose: string): Host =>
  world.hosts[integer(streamOf(world, purpose), 0, world.hosts.length - 1)] as Host;
