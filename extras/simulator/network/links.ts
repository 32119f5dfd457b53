/**
 * Connects and disconnects hosts. Each link has an epoch, and a peer ID consists of the host's index and that epoch.
 * After a reconnect the host is therefore a new peer, and messages on the old link are lost.
 */

import { sessionOf } from "@/extras/simulator/hosts/submitters";
import { turnsAway } from "@/extras/simulator/oracle/access";
import { siteOf } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { signerOf } from "@/extras/simulator/world/keys";
import { integer } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, Link, SimEvent, World } from "@/extras/simulator/world/world";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { peerOf } from "./network";

/** Time until a lost connection is noticed. */
const NOTICE_MS = 5;
const DIAL_MS_MAX = 20;

/** Connects two running hosts. Both ends get the link after a short delay. */
export function connect(world: World, a: Host, b: Host): void {
  if (a.index > b.index) return connect(world, b, a);
  // Two tabs of one seat are not linked with each other.
  if (a === b || a.links.has(b.index) || a.node === null || b.node === null || isSameSeat(a, b)) return;
  // Links between faulty observers would only slow the run down.
  if (a.role === "faultyObserver" && b.role === "faultyObserver") return;
  // Only a checkpoint protects a host that is catching up from a forged chain (P34).
  if (b.role === "forger" && a.checkpoint === undefined) return;
  if (Math.max(a.offlineUntilMs, b.offlineUntilMs) > world.nowMs) return;
  const pair = `${a.index}-${b.index}`;
  if (world.connecting.has(pair)) return;
  world.connecting.add(pair);
  const atMs = world.nowMs + integer(streamOf(world, "connect"), 1, DIAL_MS_MAX) + headStartMs(world, a, b);
  put(world.heap, atMs, { type: "linkUp", pair, a: a.index, b: b.index, epoch: ++world.epochs });
}

/** The host that joins for the probe meets the faulty observers first, so it catches up from them. */
function headStartMs({ config }: World, a: Host, b: Host): number {
  if (config.forgery)
    return (a.joinsForProbe || b.joinsForProbe) && b.role !== "forger" ? config.forgery.headStartMs : 0;
  const isDelayed = (a.joinsForProbe || b.joinsForProbe) && a.role !== "faultyObserver" && b.role !== "faultyObserver";
  return isDelayed && config.probe?.faultyObservers.length ? DIAL_MS_MAX + 4 * config.network.healedDelayMs : 0;
}

const isSameSeat = (a: Host, b: Host): boolean => a.key !== null && a.key === b.key;

export function connectAll(world: World, host: Host): void {
  for (const other of world.hosts) connect(world, host, other);
}

export function onLinkUp(world: World, { pair, a, b, epoch }: Extract<SimEvent, { type: "linkUp" }>): void {
  world.connecting.delete(pair);
  const [one, other] = [world.hosts[a] as Host, world.hosts[b] as Host];
  if (one.node === null || other.node === null) return;
  one.links.set(b, createLink(world, a, b, epoch));
  other.links.set(a, createLink(world, b, a, epoch));
  introduce(world, one, other, epoch);
  introduce(world, other, one, epoch);
}

function introduce(world: World, host: Host, other: Host, epoch: number): void {
  emit(world, host, peerUp(other, epoch));
  const { network } = world.config;
  const isNear = network.sites ? siteOf(network, host.index) === siteOf(network, other.index) : network.near;
  if (isNear) emit(world, host, { type: "near", peer: peerOf(other.index, epoch) });
  if (isTurnedAway(world, host, other)) emit(world, host, { type: "turnedAway" });
}

/**
 * P42: links report a known validator's refusal unless another validator has let the host in. The simulated link stays open,
 * so that the oracle sees what the validator would send on it.
 */
function isTurnedAway(world: World, host: Host, other: Host): boolean {
  if (world.config.amendments === undefined || other.liar || !knowsAsValidator(host, other)) return false;
  const linked = world.hosts.filter((each) => host.links.has(each.index) && knowsAsValidator(host, each));
  return linked.every((validator) => turnsAway(world, validator, host));
}

const knowsAsValidator = ({ node }: Host, { key }: Host): boolean =>
  node !== null && key !== null && seatOf(node.table, signerOf(key).publicKey) !== null;

/** The input carries the peer's key. Its seat is looked up when the receiver handles the input (events.ts). */
const peerUp = (host: Host, epoch: number): NodeInput => ({
  type: "peerUp",
  peer: peerOf(host.index, epoch),
  seat: null,
  key: host.key === null ? null : signerOf(host.key).publicKey,
  session: sessionOf(host),
});

/**
 * After a restart, gives the new runtime the links that stayed open, with each peer's greeting and hello, which the
 * link has kept (lib/validator/worker/links).
 */
export function greetAll(world: World, host: Host): void {
  for (const [other, { epoch }] of host.links) {
    const peer = peerOf(other, epoch);
    introduce(world, host, world.hosts[other] as Host, epoch);
    const { index, incarnation } = host;
    for (const signedGenesis of [null, world.signedGenesis]) {
      const message = { type: "hello", sealed: signedGenesis } as const;
      put(world.heap, world.nowMs, { type: "reconsider", host: index, incarnation, from: peer, message });
    }
  }
}

const createLink = (world: World, from: number, to: number, epoch: number): Link => ({
  epoch,
  random: streamOf(world, `${from}>${to}`),
  lastArrivalMs: 0,
  freeAtMs: 0,
  cloggedUntilMs: 0,
});

export function onLinkDown(world: World, { host: at, other, epoch }: Extract<SimEvent, { type: "linkDown" }>): void {
  const host = world.hosts[at] as Host;
  // The other side may have reconnected already.
  if (host.links.get(other)?.epoch === epoch) host.links.delete(other);
  connect(world, host, world.hosts[other] as Host);
  emit(world, host, { type: "peerDown", peer: peerOf(other, epoch) });
}

/** Breaks a link and drops the messages in flight. Both ends notice and reconnect. */
export function kill(world: World, a: Host, b: Host): void {
  const link = a.links.get(b.index);
  if (link === undefined) return;
  for (const [host, other] of [
    [a, b],
    [b, a],
  ] as const) {
    host.links.delete(other.index);
    const down = { type: "linkDown", host: host.index, other: other.index, epoch: link.epoch } as const;
    put(world.heap, world.nowMs + NOTICE_MS, down);
  }
}

/** Closes all links of a host that stopped; its peers notice a little later. */
export function disconnectAll(world: World, host: Host): void {
  for (const [other, { epoch }] of host.links)
    put(world.heap, world.nowMs + NOTICE_MS, { type: "linkDown", host: other, other: host.index, epoch });
  host.links.clear();
}

/** Delivers the input as an event, so that a paused host gets it when it resumes. */
function emit(world: World, host: Host, input: NodeInput): void {
  put(world.heap, world.nowMs, { type: "input", host: host.index, incarnation: host.incarnation, input });
}
