/**
 * Transmits messages between hosts. A message can be lost, duplicated, delayed, reordered or queued behind others. Real
 * data channels are reliable and ordered, but the protocol must not depend on that. links.ts decides which hosts are
 * linked.
 */

import { drawFault } from "@/extras/simulator/faults/draws";
import { withFalseRanges } from "@/extras/simulator/faults/falseRanges";
import { type DelayKind, siteOf } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { exponential, logNormal, pareto, type Random, unit } from "@/extras/simulator/world/random";
import { count, type Host, type Link, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import { priorityOf, type WireMessage } from "@/lib/protocol/wire/message";
import { enqueue, takesUplink } from "./uplink";
import { byteSizeOf, throughWire } from "./wire";

export const peerOf = (index: number, epoch: number): PeerId => `${index}/${epoch}` as PeerId;

export const indexOfPeer = (peer: PeerId): number => Number(peer.slice(0, peer.indexOf("/")));
const epochOfPeer = (peer: PeerId): number => Number(peer.slice(peer.indexOf("/") + 1));

export function send(world: World, from: Host, peer: PeerId, message: WireMessage): void {
  const to = indexOfPeer(peer);
  const link = from.links.get(to);
  if (link?.epoch !== epochOfPeer(peer)) return;
  count(world, "messages");
  if (world.config.amendments !== undefined && priorityOf(message) === "control")
    return sendInOrder(world, from, to, link, message);
  const arriving = throughWire(world, from, withFalseRanges(world, from, message));
  if (arriving === null) return;
  // A hello is never lost, because a real link does not come up without it.
  if (message.type === "hello") {
    transmit(world, from.index, to, link, arriving);
    // A hello has the highest priority on a link, so no later message overtakes it.
    link.cloggedUntilMs = Math.max(link.cloggedUntilMs, link.lastArrivalMs);
    return;
  }
  if (isSilenced(world, from.index, to, message)) return count(world, "messages cut off");
  const { loss, duplication } = world.config.network;
  if (drawFault(world, link.random, "loss", loss)) return;
  transmit(world, from.index, to, link, arriving);
  if (drawFault(world, link.random, "duplication", duplication)) transmit(world, from.index, to, link, arriving);
}

/** P41 needs what the control lane of a real link gives: it loses nothing while the link lasts, and keeps the order. */
function sendInOrder(world: World, from: Host, to: number, link: Link, sent: WireMessage): void {
  if (sent.type === "standing") {
    const isCut = world.cut.has(`${from.index}>${to}`);
    link.heldStanding = isCut ? sent : undefined;
    if (isCut) return;
  }
  const message = throughWire(world, from, sent);
  if (message === null) return;
  // Healing ends a clog, and no later message may overtake this one.
  const cloggedMs = Math.min(link.cloggedUntilMs, world.config.chaosMs);
  link.controlMs = Math.max(world.nowMs + delayMs(world, link.random, from.index, to), cloggedMs, link.controlMs ?? 0);
  if (message.type === "hello") link.cloggedUntilMs = Math.max(link.cloggedUntilMs, link.controlMs);
  put(world.heap, link.controlMs, {
    type: "deliver",
    from: from.index,
    to,
    epoch: link.epoch,
    message,
    sentMs: world.nowMs,
  });
}

/** Ends a partition. */
export function mend(world: World): void {
  world.cut.clear();
  for (const host of world.hosts)
    for (const [to, link] of host.links) if (link.heldStanding) sendInOrder(world, host, to, link, link.heldStanding);
}

function transmit(world: World, from: number, to: number, link: Link, message: WireMessage): void {
  const { nowMs, config, healed } = world;
  let atMs = nowMs + delayMs(world, link.random, from, to);
  const delivery = { type: "deliver", from, to, epoch: link.epoch, message, sentMs: nowMs } as const;
  if (takesUplink(world, from, to)) return enqueue(world, link, delivery, atMs - nowMs);
  if (!healed && config.network.bandwidth > 0) atMs += queueing(world, link, message);
  if (link.cloggedUntilMs > atMs) atMs = link.cloggedUntilMs;
  if (!drawFault(world, link.random, "reordering", config.network.reordering))
    atMs = Math.max(atMs, link.lastArrivalMs);
  link.lastArrivalMs = Math.max(atMs, link.lastArrivalMs);
  put(world.heap, atMs, delivery);
}

/** How long the link is busy with earlier messages and this one. */
function queueing({ nowMs, config, faults }: World, link: Link, message: WireMessage): number {
  const freeAtMs = Math.max(nowMs, link.freeAtMs) + byteSizeOf(message) / config.network.bandwidth;
  link.freeAtMs = freeAtMs;
  const waitMs = Math.floor(freeAtMs - nowMs);
  if (waitMs > 0) faults.set("bandwidth", (faults.get("bandwidth") ?? 0) + 1);
  return Math.min(waitMs, 4 * config.params.roundMs);
}

const DISTRIBUTIONS: Readonly<Record<DelayKind, (random: Random, meanMs: number) => number>> = {
  constant: (_, meanMs) => meanMs,
  uniform: (random, meanMs) => 2 * meanMs * unit(random),
  exponential,
  "log-normal": logNormal,
  pareto,
};

/** After healing the network is synchronous: delays have a bound. */
function delayMs(world: World, random: Random, from: number, to: number): number {
  const { network } = world.config;
  const { delay, healedDelayMs, sites } = network;
  const meanMs = sites?.delaysMs[siteOf(network, from) ?? 0]?.[siteOf(network, to) ?? 0] ?? delay.meanMs;
  const { roundMs } = world.config.params;
  const drawnMs = DISTRIBUTIONS[delay.kind](random, meanMs);
  if (world.healed) return Math.floor(Math.min(drawnMs, healedDelayMs));
  if (drawnMs > roundMs) world.faults.set("long delay", (world.faults.get("long delay") ?? 0) + 1);
  return Math.floor(Math.min(drawnMs, 3 * roundMs));
}

/** Whether a partition, or the script of a Twins scenario, drops the message. */
function isSilenced(world: World, from: number, to: number, message: WireMessage): boolean {
  if (world.cut.size > 0 && world.cut.has(`${from}>${to}`)) return true;
  const { script, network } = world.config;
  if (network.longHeights !== undefined && !world.healed) {
    const { absent, rounds } = network.longHeights;
    return from === absent || to === absent || (message.type === "proposal" && message.bundle.proposal.round < rounds);
  }
  if (script === null || world.healed) return false;
  const [only, ...more] = script.groups;
  if (only !== undefined && more.length === 0) return only[from] !== only[to];
  const slot = slotOf(message);
  if (slot === null || slot.height > script.heights || slot.round >= script.rounds) return false;
  const groups = script.groups[((slot.height - 1) * script.rounds + slot.round) % script.groups.length];
  return groups !== undefined && groups[from] !== groups[to];
}

/** The height and round of a message. A scripted network is partitioned by rounds, not by time. */
function slotOf(message: WireMessage): { readonly height: number; readonly round: number } | null {
  switch (message.type) {
    case "vote":
      return message.vote;
    case "proposal":
      return message.bundle.proposal;
    case "commitment":
      return message.commitment;
    case "certificate":
      return message.certificate;
    case "status":
      return message.status;
    default:
      return null;
  }
}
