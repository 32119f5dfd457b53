/**
 * Failures at chosen moments of a run about amendments: validators lose their stores until the table is stuck (P43), fail again
 * during the revival, or fail for good while another key is rotated (P36).
 */

import { markedDisk } from "@/extras/simulator/hosts/disk";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { noteLoss } from "@/extras/simulator/oracle/revivals";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import type { LossConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { chance, integer, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, World } from "@/extras/simulator/world/world";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import { drawFault, injectFault } from "./draws";
import { crash } from "./failures";

const DOWN_MS_MAX = 1_500;
/** A crash or a further loss comes within this many effects or milliseconds of the write of a revival. */
const SOON = { effects: 8, ms: 40 };
/** Further losses stop after this many, so that a revival can finish before the network heals. */
const LOSSES_MAX = 8;

/** A host has stored a vote. The planned failure may have waited for such a vote. */
export function failAtVote(world: World, host: Host, vote: SlotMessage): void {
  const { amendments } = world.config;
  const { operators } = world;
  if (amendments === undefined || operators.hasFailed || world.healed || vote.type === "propose") return;
  const header = vote.type === "nullify" ? null : host.node?.core.current.blocks.get(vote.blockId)?.header;
  const isChange = !!header && header.seatsAfter !== host.node?.table.setHash;
  const { loss, rotation } = amendments;
  if (rotation?.fails === "others" && isChange && vote.type === "finality")
    failBeside(world, rotation.seat, rotation.lateMs);
  if (rotation?.fails === "newcomer" && host.role === "newcomer") {
    operators.hasFailed = true;
    put(world.heap, world.nowMs + rotation.lateMs, { type: "loseStore", host: host.index });
  }
  if (loss === undefined || world.nowMs < loss.atMs) return;
  const kind = loss.after === "change" ? isChange && "finality" : loss.after;
  const isAwaited = kind === vote.type && (!loss.isolates || survivorsOf(world, loss).includes(host));
  if (isAwaited) startLoss(world, loss);
  // The survivors that a quorum does not need hear no attestation, so they do not vote for finality.
  else if (kind === "finality" && vote.type === "attest" && loss.isolates)
    cutOff(world, survivorsOf(world, loss).slice(quorumOf(world.config.seats) - unreliableIn(loss)));
}

const unreliableIn = ({ lost, absent, liar }: LossConfig): number => lost.length + absent.length + (liar ? 1 : 0);

const survivorsOf = ({ hosts }: World, { lost, absent }: LossConfig): Host[] =>
  hosts.filter(({ role, index, liar }) => role === "seat" && !liar && !lost.includes(index) && !absent.includes(index));

function cutOff({ hosts, cut }: World, deaf: readonly Host[]): void {
  for (const to of deaf) for (const from of hosts) cut.add(`${from.index}>${to.index}`);
}

/** As many other validators fail for good as the table tolerates. */
function failBeside(world: World, leaver: number, lateMs: number): void {
  world.operators.hasFailed = true;
  const others = shuffled(streamOf(world, "rotation"), latestSet(world.oracle).keys).filter((key) => key !== leaver);
  for (const host of others.slice(0, Math.floor(others.length / 3)))
    put(world.heap, world.nowMs + lateMs, { type: "quit", host });
}

/** With too few survivors, only what a linked peer has is safe. The stores are lost while an observer has every block. */
export function loseWhenCalm(world: World): void {
  const { oracle, operators, hosts, config } = world;
  const loss = config.amendments?.loss;
  if (loss?.after !== "calm" || loss.branch || operators.hasFailed || world.healed || world.nowMs < loss.atMs) return;
  const isKept = hosts.some(({ role, disk }) => role === "observer" && disk.blocks.length === oracle.chain.size);
  if (!isKept || (oracle.heights.get(oracle.chain.size + 1)?.slots.size ?? 0) > 0) return;
  operators.hasFailed = true;
  for (const seat of loss.lost) loseStore(world, hosts[seat] as Host);
}

function startLoss(world: World, loss: LossConfig): void {
  const { lost, absent, lateMs, isolates, absentMs } = loss;
  const { hosts, heap, nowMs } = world;
  world.operators.hasFailed = true;
  // The survivors hear nothing more, so only the other hosts can finalize the block and vote at the next height.
  if (isolates && injectFault(world, "survivors cut off", "")) {
    cutOff(world, survivorsOf(world, loss));
    put(heap, nowMs + lateMs + 1, { type: "join", cuts: ++world.cuts });
    for (const { index: host, role } of hosts)
      if (role !== "seat") put(heap, nowMs + lateMs, { type: "vanish", host, forMs: absentMs ?? world.config.chaosMs });
  }
  for (const host of lost) put(heap, nowMs + lateMs, { type: "loseStore", host });
  for (const host of absent) put(heap, nowMs + lateMs, { type: "vanish", host, forMs: absentMs });
}

/** The host restarts from its key file with an empty store. */
export function loseStore(world: World, host: Host): void {
  if (world.healed || !injectFault(world, "lost store", `host ${host.index} at ${world.nowMs}`)) return;
  crash(world, host);
  noteLoss(world, host);
  host.disk = markedDisk(world);
  world.operators.losses++;
  const downMs = integer(streamOf(world, `crash ${host.index}`), 1, host.role === "newcomer" ? SOON.ms : DOWN_MS_MAX);
  put(world.heap, world.nowMs + downMs, { type: "restart", host: host.index });
}

/** @param forMs null if the host never returns */
export function vanish(world: World, host: Host, forMs: number | null): void {
  if (world.healed || !injectFault(world, "absence during a revival", `host ${host.index}`)) return;
  crash(world, host);
  host.present = false;
  host.gone = forMs === null;
  put(world.heap, Math.min(world.config.chaosMs, world.nowMs + (forMs ?? 0)), { type: "arrive", host: host.index });
}

/** A host has asked for the write of a promise, or of an opened revival. */
export function failInRevival(world: World, host: Host, revival: Revival | undefined): void {
  const loss = world.config.amendments?.loss;
  if (revival === undefined || loss === undefined) return;
  world.operators.revivedAtMs = world.nowMs;
  const random = streamOf(world, "revival faults");
  if (drawFault(world, random, "crash during a revival", loss.crashes))
    host.crashAfter = integer(random, 0, SOON.effects);
  if (!loss.lost.includes(host.index) || world.operators.losses >= LOSSES_MAX || !chance(random, loss.again)) return;
  const afterMs = integer(random, 0, chance(random, 0.5) ? SOON.ms : DOWN_MS_MAX);
  put(world.heap, world.nowMs + afterMs, { type: "loseStore", host: host.index });
}
