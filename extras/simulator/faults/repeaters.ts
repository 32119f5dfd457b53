/**
 * Liars and faulty observers send bursts in which two valid messages take turns: any that they have sent or received, or a pair
 * that changes what the receiver knows of them. They go on after healing. oracle/amplification.ts checks the receivers.
 */
import { throughWire } from "@/extras/simulator/network/wire";
import { put } from "@/extras/simulator/world/heap";
import { signerOf } from "@/extras/simulator/world/keys";
import { chance, exponential, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, isTwin, type World } from "@/extras/simulator/world/world";
import { NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import type { Standing } from "@/lib/protocol/chain/standing";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";

/** Enough changed standings to use up an allowance. */
const BURST = 48;
/** With longer bursts of these, the responses would take most of a run's time. */
const BURST_OF_REQUESTS = 4;
const REQUESTS: readonly WireMessage["type"][] = ["wantRange", "wantAnchor", "wantHeaders"];

const isRepeater = (world: World, host: Host): boolean =>
  world.config.repeats !== undefined && host.liar && !isTwin(world, host);

export function scheduleRepeat(world: World, number: number): void {
  const { repeats } = world.config;
  if (repeats === undefined) return;
  const afterMs = 1 + Math.floor(exponential(streamOf(world, "every repeat"), repeats.everyMs));
  put(world.heap, world.nowMs + afterMs, { type: "repeat", number });
}

/** The host has sent or received this message. */
export function overhear(world: World, host: Host, message: WireMessage): void {
  if (!isRepeater(world, host)) return;
  host.overheard.set(message.type, [message, ...(host.overheard.get(message.type) ?? []).slice(0, 1)]);
}

export function repeatMessages(world: World, number: number): void {
  scheduleRepeat(world, number + 1);
  const random = streamOf(world, "repeat");
  const repeaters = world.hosts.filter((host) => isRepeater(world, host));
  const from = repeaters[integer(random, 0, Math.max(0, repeaters.length - 1))];
  if (!from?.node || from.links.size === 0 || from.overheard.size === 0) return;
  const [to, link] = pick(random, [...from.links]);
  const target = world.hosts[to] as Host;
  const isBacklogged = (target.inboxes.get(from.index)?.waiting.length ?? 0) > 0;
  if (!target.node || !isCorrect(target) || isBacklogged || world.cut.has(`${from.index}>${to}`)) return;
  const pair = chance(random, 0.5)
    ? pick(random, [...from.overheard.values()])
    : pick(random, changesOfMind(world, random, from, target.node));
  const messages = pair.flatMap((message) => throughWire(world, from, message) ?? []);
  if (messages.length === 0 || !injectFault(world, "repeated messages", `${number}`)) return;
  const count = messages.some(({ type }) => REQUESTS.includes(type)) ? BURST_OF_REQUESTS : BURST;
  const atMs = Math.max(world.nowMs + 1, link.controlMs ?? 0);
  for (let at = 0; at < count; at++) {
    const message = messages[at % messages.length] as WireMessage;
    const repeat = at >= messages.length && { isRepeat: true as const };
    put(world.heap, atMs, { type: "deliver", from: from.index, to, epoch: link.epoch, message, ...repeat });
  }
}

function changesOfMind(world: World, random: Random, from: Host, { table, core }: NodeState): WireMessage[][] {
  const standing: Standing = {
    type: "standing",
    release: "9.9.9",
    lostUntil: 0,
    vouched: [],
    motions: [],
    revival: null,
    bound: null,
  };
  const motions = world.operators.plans.slice(-1).map(({ motion }) => motion);
  const vouched = [signerOf(integer(random, 0, world.config.seats - 1)).publicKey];
  const pairs: WireMessage[][] = [
    [1, 2].map((level) => ({ type: "level", level })),
    [null, world.signedGenesis].map((signedGenesis) => ({ type: "hello", sealed: signedGenesis })),
    [{ ...standing, ...pick(random, [{ vouched }, { motions }, { lostUntil: Number.MAX_SAFE_INTEGER }]) }, standing],
  ];
  if (table.setHash === null || from.seat === null) return pairs;
  const removal = { type: "remove", before: table.setHash, seat: from.seat } as const;
  const asks = [100, 101].map((heights): WireMessage => {
    return { type: "ask", change: { ...removal, until: core.tip.height + heights }, consent: NO_CONSENT };
  });
  return [...pairs, asks];
}
