/** Faults of the network: partitions of several shapes, links that stall, links that break. */

import { kill } from "@/extras/simulator/network/links";
import { mend } from "@/extras/simulator/network/network";
import { drawOf, quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { put } from "@/extras/simulator/world/heap";
import { chance, exponential, integer, pick, type Random, shuffled } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { injectFault } from "./draws";
import type { FaultName } from "./faultNames";

type Pair = readonly [number, number];

/** Partitions the network for a random time. */
export function split(world: World, number: number): void {
  const random = streamOf(world, "split");
  const hosts = shuffled(random, world.hosts);
  const [fault, cut] = pick(random, SHAPES)(world, hosts, random);
  const lastsMs = Math.ceil(exponential(random, world.config.network.partitionMs));
  if (hosts.length < 2 || !injectFault(world, fault, `${number}`)) return;
  mend(world);
  for (const [from, to] of cut) world.cut.add(`${from}>${to}`);
  if (!hosts.some((host) => reachOf(world, host) >= quorumOf(latestSet(world.oracle).keys.length)))
    mark(world, "no side of a partition had a quorum");
  put(world.heap, world.nowMs + lastsMs, { type: "join", cuts: ++world.cuts });
}

/** The number of validators that the host can exchange messages with, including itself. */
const reachOf = ({ cut, oracle }: World, { index }: Host): number =>
  latestSet(oracle).keys.filter((other) => !cut.has(`${index}>${other}`) && !cut.has(`${other}>${index}`)).length;

const SHAPES: readonly ((
  world: World,
  hosts: readonly Host[],
  random: Random,
) => readonly [FaultName, readonly Pair[]])[] = [
  (_, hosts, random) => ["partition in two", bothWays(...halved(hosts, random))],
  (_, hosts) => ["partition of one", bothWays(hosts.slice(0, 1), hosts.slice(1))],
  (world, hosts) => {
    const next = nextProposer(world);
    const isNext = ({ seat }: Host): boolean => seat === next;
    return [
      "partition of the next proposer",
      bothWays(
        hosts.filter(isNext),
        hosts.filter((host) => !isNext(host)),
      ),
    ];
  },
  (_, hosts, random) => {
    const [left, right] = halved(hosts.slice(1), random);
    return ["partition with a bridge", bothWays(left, right)];
  },
  (_, hosts, random) => ["one-way partition", oneWay(...halved(hosts, random))],
];

/** The proposer drawn for round 0 of the height after the highest final one. */
function nextProposer(world: World): number | null {
  const height = Math.max(0, ...world.oracle.chain.keys()) + 1;
  return drawOf(world, height, 0)?.proposer ?? null;
}

function halved(hosts: readonly Host[], random: Random): [readonly Host[], readonly Host[]] {
  const at = integer(random, 1, Math.max(1, hosts.length - 1));
  return [hosts.slice(0, at), hosts.slice(at)];
}

const oneWay = (from: readonly Host[], to: readonly Host[]): Pair[] =>
  from.flatMap((a) => to.map((b): Pair => [a.index, b.index]));

const bothWays = (left: readonly Host[], right: readonly Host[]): Pair[] => [
  ...oneWay(left, right),
  ...oneWay(right, left),
];

/** One link delivers nothing for a while, and then everything at once. */
export function clog(world: World, number: number): void {
  const random = streamOf(world, "clog");
  const [from, to] = shuffled(random, world.hosts);
  const link = from && to && from.links.get(to.index);
  const lastsMs = Math.ceil(exponential(random, world.config.network.clogMs));
  if (link && injectFault(world, "clog", `${number}`)) link.cloggedUntilMs = world.nowMs + lastsMs;
}

/** Breaks one link, or sometimes all links of a host. Messages in flight are lost. */
export function breakLinks(world: World, number: number): void {
  const random = streamOf(world, "death");
  const [host, ...others] = shuffled(random, world.hosts);
  const dying = chance(random, 0.2) ? others : others.slice(0, 1);
  if (host === undefined || !injectFault(world, "connection death", `${number}`)) return;
  for (const other of dying) kill(world, host, other);
}
