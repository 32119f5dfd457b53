/**
 * The branch that a revival with too few survivors gives up (P43). At the moment of the loss, a copy of the world runs on for a
 * while. That copy is the lost branch, and the original is what the surviving stores and the backup know. The oracle does not
 * learn of the copy's votes, so a correct host that counts one of them violates S4.
 *
 * Hosts with the role `returner` come back with disks of the copy, and send everything that was said there again.
 */

import { heightBook } from "@/extras/simulator/oracle/state";
import type { LossConfig } from "@/extras/simulator/world/config";
import { copyWorld } from "@/extras/simulator/world/copy";
import { peekMs, put, take } from "@/extras/simulator/world/heap";
import { integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, mark, type SimEvent, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { votesIn } from "@/lib/protocol/chain/certificate";
import { eraOf } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { copyTables } from "@/lib/validator/storage/tables";
import { injectFault } from "./draws";
import { loseStore, vanish } from "./lostStores";

/** The messages that a returner sends again at each step of the operators. */
const REPLAYS = 3;

/** How long a loss waits for a survivor's finality vote. */
const VOTE_WAIT_MS = 3_000;

/** The copy's clients would submit the same transactions as the original's, which the oracle would take for repeats. */
const OF_CLIENTS: readonly SimEvent["type"][] = ["submit", "crowd", "burst", "windowFault"];

type Happen = (world: World, event: SimEvent) => void;

/** Loses the stores, once the time has come and an observer has every block, as a backup would. */
export function loseBranch(world: World, happen: Happen): void {
  const { oracle, operators, hosts, config } = world;
  const loss = config.amendments?.loss;
  if (!loss?.branch || operators.hasFailed || world.healed || world.nowMs < loss.atMs) return;
  if (!hosts.some(({ role, disk }) => role === "observer" && disk.blocks.length === oracle.chain.size)) return;
  const slots = [...(oracle.heights.get(oracle.chain.size + 1)?.slots ?? [])];
  const voters = slots.flatMap(([slot, value]) => (value.startsWith("finality") ? Number.parseInt(slot, 10) : []));
  // With the finality votes of the others, a correct host could still finalize the next block.
  const hasVoted = (seat: number): boolean =>
    voters.includes(seat) || hosts[seat]?.writes.some(({ vote }) => vote?.type === "finality") === true;
  if ([...loss.lost, ...loss.absent].some(hasVoted)) return;
  if (loss.branch.waitsForVote && voters.length === 0 && world.nowMs < loss.atMs + VOTE_WAIT_MS) return;
  operators.hasFailed = true;
  growLostBranch(world, loss, loss.branch.lastsMs, happen);
  for (const seat of loss.absent) vanish(world, hosts[seat] as Host, null);
  for (const seat of loss.lost) loseStore(world, hosts[seat] as Host);
}

function growLostBranch(world: World, loss: LossConfig, lastsMs: number, happen: Happen): void {
  const { lost, absent } = loss;
  const copy = copyWorld(world);
  // An approval stays valid on both branches, so the operators of the copy ask for nothing new.
  copy.operators.plans.length = 0;
  copy.config = { ...copy.config, amendments: { topics: [], motionEveryMs: 0, loss } };
  // The survivors take no part in the lost branch, or their stores would know it.
  for (const host of copy.hosts)
    if (host.role === "seat" && !lost.includes(host.index) && !absent.includes(host.index)) vanish(copy, host, null);
  const said = new Map<Height, Set<WireMessage>>();
  while (peekMs(copy.heap) <= world.nowMs + lastsMs) {
    const { atMs, event } = present(take(copy.heap), "the next event");
    copy.nowMs = atMs;
    const height = event.type === "deliver" ? heightOf(event.message) : null;
    if (event.type === "deliver" && height !== null)
      said.set(height, (said.get(height) ?? new Set()).add(event.message));
    if (!OF_CLIENTS.includes(event.type)) happen(copy, event);
  }
  const random = streamOf(world, "lost branch");
  const from = world.oracle.chain.size + 1;
  // A revival may keep a block of its first height, so validators still read the attestations of that height.
  const [{ votes, slots }, signed] = [heightBook(world.oracle, from), heightBook(copy.oracle, from)];
  for (const [what, seats] of signed.votes)
    if (what.startsWith("attest/")) votes.set(what, seats | (votes.get(what) ?? 0));
  for (const [slot, value] of signed.slots) {
    if (!slot.endsWith("/attest") || !lost.includes(Number.parseInt(slot, 10))) continue;
    slots.set(slot, value);
    world.oracle.requests.forgotten.add(`${from}/${slot}`);
  }
  for (const [approval, ground] of copy.oracle.grounds) world.oracle.grounds.set(approval, ground);
  const returnsAt = new Map<number, Height>();
  for (const host of world.hosts.filter(({ role }) => role === "returner")) {
    const { disk } = host.key === null ? pick(random, copy.hosts.filter(isCorrect)) : (copy.hosts[host.key] as Host);
    // The revival may keep the first block. A validator with no other one would vote again, and the oracle has no record of it.
    if (disk.blocks.length < (host.key === null ? from : from + 1)) continue;
    host.disk = copyTables(disk);
    // It returns at once, or when the table is shortly before, at or above its height.
    returnsAt.set(host.index, pick(random, [0, disk.blocks.length + integer(random, -2, 3)]));
  }
  const messages = new Map([...said].map(([height, all]) => [height, [...all].flatMap(withCertificate)]));
  world.operators.lostBranch = { from, messages, returnsAt };
}

function heightOf(message: WireMessage): Height | null {
  switch (message.type) {
    case "commitment":
      return message.commitment.height;
    case "proposal":
      return message.bundle.proposal.height;
    case "vote":
      return message.vote.height;
    case "certificate":
      return message.certificate.height;
    case "status":
      return message.status.height - 1;
    default:
      return null;
  }
}

/** A receipt holds a finality certificate, and with it the votes of its signers. */
function withCertificate(message: WireMessage): WireMessage[] {
  const certificate = message.type === "status" ? message.status.tipCertificate : null;
  if (certificate === null) return [message];
  const votes = votesIn(certificate).map((vote) => ({ type: "vote", vote }) as const);
  return [message, { type: "certificate", certificate }, ...votes.slice(0, 1)];
}

/** Whether the host has stored the revival, or a block after it. Until then nothing tells it that the other branch is lost. */
export function knowsRevival({ disk }: Host): boolean {
  const opened = disk.revival?.isOpen ? disk.revival.round : 0;
  return eraOf(Math.max(opened, disk.blocks.at(-1)?.certificate?.round ?? 0)) > 0;
}

/** One step of the returners: those that are due start, and one sends messages of the lost branch to one host. */
export function returnFromLostBranch(world: World): void {
  const { lostBranch } = world.operators;
  if (lostBranch === undefined || !world.hosts.some((host) => isCorrect(host) && knowsRevival(host))) return;
  for (const [index, height] of lostBranch.returnsAt) {
    if (height > world.oracle.chain.size) continue;
    lostBranch.returnsAt.delete(index);
    if (injectFault(world, "return from a lost branch", `host ${index}`)) comeBack(world, world.hosts[index] as Host);
  }
  const random = streamOf(world, "lost branch");
  const from = present(world.hosts.at(-1), "the host that replays");
  if (from.links.size === 0) return;
  const [to, { epoch }] = pick(random, [...from.links]);
  const current = world.hosts[to]?.node?.core.current.height ?? 0;
  for (let replay = 0; replay < REPLAYS; replay++) {
    const height = pick(random, [
      current,
      current,
      current + 1,
      current - 1,
      integer(random, lostBranch.from, lostBranch.from + 8),
    ]);
    const messages = lostBranch.messages.get(height) ?? [];
    if (messages.length === 0 || !injectFault(world, "replay of a lost branch", `${random.counter}`)) continue;
    put(world.heap, world.nowMs + 1, { type: "deliver", from: from.index, to, epoch, message: pick(random, messages) });
  }
}

function comeBack(world: World, host: Host): void {
  const lead = host.disk.blocks.length - world.oracle.chain.size;
  if (lead > 1) mark(world, "a node of a lost branch returned above the table's height");
  else if (lead === 1) mark(world, "a node of a lost branch returned with a block of the current height");
  else mark(world, "a node of a lost branch returned below the table's height");
  if (host.key !== null) mark(world, "a validator of a lost branch returned");
  host.gone = false;
  put(world.heap, world.nowMs, { type: "arrive", host: host.index });
}
