/**
 * Checks evidence. S6: a correct host never accuses or blames another correct host. S9: evidence consists of two
 * conflicting signed messages, a host that receives both creates evidence, and after healing all hosts have that
 * evidence.
 */

import { indexOfPeer } from "@/extras/simulator/network/network";
import { keyIndexOf, signerOf } from "@/extras/simulator/world/keys";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import { isChanging } from "@/lib/protocol/chain/genesis";
import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import { faultyAt, keyAt } from "./setBooks";
import { fail, hostBook } from "./state";

/** The number of accusations per key that a validator keeps (P18). */
const KEPT_PER_KEY = 16;
/** Broken links are noticed and replaced within this time. */
const LINKING_MS = 200;

export function judgeBlame(world: World, host: Host, peer: PeerId, { code, detail }: Rejection): void {
  const other = world.hosts[indexOfPeer(peer)] as Host;
  if (isCorrect(host) && isCorrect(other))
    fail("S6", `host ${host.index} blames host ${other.index}: ${code}, ${detail}`);
  mark(world, "a liar was blamed");
}

export function judgeAccusation(world: World, host: Host, { first, second }: Evidence): void {
  const { oracle } = world;
  const { seat, height, round } = first;
  const where = `seat ${seat} in ${height}/${round}`;
  if (!((faultyAt(world, height) >> seat) & 1)) fail("S6", `host ${host.index} accuses ${where}, which is correct`);
  if (
    second.seat !== seat ||
    second.height !== height ||
    second.round !== round ||
    slotValue(first) === slotValue(second)
  )
    fail(
      "S9",
      `host ${host.index} accuses ${where} with messages that do not contradict each other: ${slotValue(first)}, ${slotValue(second)} by ${second.seat} in ${second.height}/${second.round}`,
    );
  if (isLinked(world) && !oracle.accusations.has(`${seat}/${height}`))
    oracle.accusations.set(`${seat}/${height}`, world.nowMs);
}

/** S6: the event that the page and the log show names a faulty key, and the seat that this key has now. */
export function judgeNamed(world: World, host: Host, { seat, signingKey }: NodeNote & { type: "accused" }): void {
  const key = keyIndexOf(signingKey);
  const isFaulty = ((world.oracle.faulty >> key) & 1) === 1;
  if (!isFaulty || keyAt(world, host.node?.table.from ?? 1, seat) !== key)
    fail("S6", `host ${host.index} reports that key ${key} in seat ${seat} has signed twice`);
}

/** Whether all links are up and have exchanged a hello after healing. */
const isLinked = ({ nowMs, oracle, config }: World): boolean =>
  oracle.healedAt !== null && nowMs > oracle.healedAt.atMs + 3 * config.network.healedDelayMs + LINKING_MS;

const slotValue = (message: SlotMessage): string =>
  message.type === "nullify"
    ? "nullify"
    : `${message.type} ${message.blockId} ${message.type === "propose" ? message.carriedFrom : ""}`;

/** Records verified votes that a host receives for its current height, to know which contradictions it must notice. */
export function noteHeard({ oracle }: World, host: Host, message: WireMessage): void {
  const core = host.node?.core;
  const vote = message.type === "vote" ? message.vote : null;
  if (core === undefined || vote === null || vote.seat === host.seat || core.mode.type === "stopped") return;
  if (vote.height !== core.current.height || vote.round > core.current.round + 16) return;
  const book = hostBook(oracle, host.index);
  const key = `${vote.seat}/${vote.round}/${vote.type === "attest" ? "attest" : "resolve"}`;
  const before = book.heard.get(key);
  if (before === undefined) book.heard.set(key, slotValue(vote));
  else if (before !== slotValue(vote)) book.conflicts.add(vote.seat);
}

/** S9: a host that received a contradiction has made evidence. */
export function judgeVigilance(world: World, host: Host): void {
  const book = world.oracle.hosts.get(host.index);
  if (book === undefined || book.conflicts.size === 0 || host.node === null) return;
  for (const seat of book.conflicts)
    if (isMissing(world, host, seat, book.height))
      fail("S9", `host ${host.index} heard seat ${seat} contradict itself at height ${book.height} and says nothing`);
  book.conflicts.clear();
}

const keptOf = (world: World, { node }: Host, seat: Seat, height: Height): ReadonlySet<Height> | undefined =>
  node?.accused.get(signerOf(keyAt(world, height, seat) ?? 0).publicKey)?.heights;

/** P33: if the set can change, a host cannot check evidence for a height that it has not reached. */
function isMissing(world: World, host: Host, seat: Seat, height: Height): boolean {
  if (host.node === null || (isChanging(world.table) && host.node.core.current.height < height)) return false;
  const kept = keptOf(world, host, seat, height) ?? new Set();
  return !kept.has(height) && kept.size < KEPT_PER_KEY;
}

/**
 * S9: evidence made after healing has reached all correct hosts at the end, if any of them has it. An accuser that leaves
 * for good before its messages arrive takes the only copy with it.
 */
export function judgeKnowledge(world: World): void {
  const slackMs = 4 * world.config.network.healedDelayMs + 200;
  for (const [key, atMs] of world.oracle.accusations) {
    if (atMs > world.nowMs - slackMs) continue;
    const correct = world.hosts.filter(isCorrect);
    const [seat = 0, height = 0] = key.split("/").map(Number);
    if (!correct.some((host) => keptOf(world, host, seat, height)?.has(height))) continue;
    for (const host of correct)
      if (isMissing(world, host, seat, height))
        fail("S9", `host ${host.index} has never heard of the accusation ${key}`);
  }
}
