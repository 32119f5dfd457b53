/**
 * S14: a correct validator approves the loss of a seat only if the seat's owner asked for that very change, its own user
 * offered the seat, or the owner was silent for `awayMs` while the validator was awake. It marks the approval as vouched
 * only if its user's vouch covers that seat (P31). The oracle records what users decided and when each host heard each
 * validator.
 */

import { indexOfPeer } from "@/extras/simulator/network/network";
import { keyIndexOf } from "@/extras/simulator/world/keys";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { motionChangeOf } from "@/lib/validator/machine/state/requestState";
import { judgeMotion } from "./motions";
import type { OwnChange } from "./ownChange";
import { latestSet, setAt } from "./setBooks";
import { fail, type Ground, type SetBook } from "./state";

/** A host resumes after a pause. If the pause was short, it may still count as silence of the other validators. */
export function noteWaking({ oracle, nowMs }: World, { index, pausedAtMs }: Host): void {
  if (nowMs - pausedAtMs > NAP_MS) oracle.attentive.set(index, nowMs);
}

const NAP_MS = 15_000;

/** Records that a host heard a validator: through that validator's own Status, or through its vote from any peer. */
export function noteVoice(world: World, host: Host, input: NodeInput): void {
  if (latestSet(world.oracle).hash === null) return;
  if (input.type !== "message") return;
  const { from, message } = input;
  if (message.type === "status") hear(world, host, world.hosts[indexOfPeer(from)]?.key ?? null);
  if (message.type === "vote" && message.vote.height === host.node?.core.current.height)
    hear(world, host, setAt(world.oracle, message.vote.height).keys[message.vote.seat] ?? null);
}

function hear({ oracle, nowMs }: World, { index }: Host, key: number | null): void {
  if (key !== null) oracle.heard.set(`${index}<${key}`, nowMs);
}

/** Records what a host's user decides: a vouch, or a handover. */
export function noteDecision({ oracle, hosts }: World, { index, key, node, disk }: Host, input: NodeInput): void {
  if (input.type === "leave") oracle.successors.add(`${key} to ${input.successor && keyIndexOf(input.successor)}`);
  if (input.type !== "vouch" || node === null) return;
  const { seat } = input;
  const newcomer = keyIndexOf(input.key);
  const owner = typeof seat === "number" ? (setAt(oracle, node.core.tip.height + 1).keys[seat] ?? null) : seat;
  oracle.words.set(`${index}: ${newcomer}`, owner);
  if (oracle.sharedWords.get(`${index}: ${newcomer}`)?.isRead) oracle.sharedWords.delete(`${index}: ${newcomer}`);
  for (const tab of hosts)
    if (tab.disk === disk && tab.index !== index)
      oracle.sharedWords.set(`${tab.index}: ${newcomer}`, { scope: owner, isRead: false });
  if (owner === key) oracle.successors.add(`${key} to ${newcomer}`);
}

/** A host that starts reads the vouches that another tab has written to the same store. */
export function noteSharedVouches({ oracle }: World, { index }: Host): void {
  for (const [name, word] of oracle.sharedWords) if (name.startsWith(`${index}: `)) word.isRead = true;
}

type Signing = Extract<NodeEffect, { type: "signSeating" }>;

/** Checks an approval that a correct validator is about to sign. */
export function judgeApproval(world: World, host: Host, { purpose }: Signing): void {
  const { node } = host;
  if (purpose.type !== "approval" || node === null) return;
  const ofMotion = motionChangeOf(node.seating, purpose.id);
  if (ofMotion !== undefined && !node.bySeat.asks.has(purpose.id)) {
    world.oracle.grounds.set(`${purpose.id}/${purpose.seat}`, "motion");
    return judgeMotion(world, host, ofMotion.change);
  }
  const change = node.bySeat.asks.get(purpose.id)?.change;
  if (change === undefined) return fail("S14", `host ${host.index} approves a change that it does not know`);
  const set = setAt(world.oracle, node.core.tip.height + 1);
  const owner = change.type === "add" ? null : (set.keys[change.seat] ?? null);
  const newcomer = change.type === "remove" ? null : keyIndexOf(change.newcomer.signingKey);
  const ground = groundFor(world, host, owner, newcomer);
  if (ground === null)
    fail("S14", `host ${host.index} approves that ${newcomer} takes seat ${change.seat} of ${owner}, without a ground`);
  const scopes = scopesOf(world, host, newcomer);
  const isCovered = ground === "word" || scopes.includes("any") || (ground === "asked" && scopes.includes("handover"));
  if (purpose.vouched && newcomer !== null && !isCovered)
    fail(
      "S14",
      `host ${host.index} vouches for ${newcomer} in the seat of ${owner}, its user only for ${scopes.map(String)}`,
    );
  world.oracle.grounds.set(`${purpose.id}/${purpose.seat}`, ground);
}

/** The vouches that a host may have for a newcomer. If two tabs wrote to one store, either write can be the last. */
export function scopesOf({ oracle }: World, { index }: Host, newcomer: number | null) {
  const own = oracle.words.get(`${index}: ${newcomer}`);
  const shared = oracle.sharedWords.get(`${index}: ${newcomer}`);
  return shared?.isRead ? [own, shared.scope] : [own];
}

function groundFor(world: World, host: Host, owner: number | null, newcomer: number | null): Ground | null {
  const { oracle, hosts, nowMs, table } = world;
  if (scopesOf(world, host, newcomer).includes(owner)) return "word";
  if (owner === null) return null;
  if (oracle.successors.has(`${owner} to ${newcomer}`) || hosts.some(({ key, liar }) => key === owner && liar))
    return "asked";
  const { awayMs = 0 } = table.params;
  const sinceMs = Math.max(oracle.attentive.get(host.index) ?? 0, oracle.heard.get(`${host.index}<${owner}`) ?? 0);
  // One millisecond allows for the rounding of both times.
  return newcomer !== null && awayMs > 0 && (nowMs - sinceMs) * host.clock.rate + 1 >= awayMs ? "silence" : null;
}

/** Checks that correct validators really gave the approvals of a change (S13), and marks the coverage goals. */
export function judgeOutcome(world: World, set: SetBook, next: SetBook, { id, does, approvals }: OwnChange): void {
  const { oracle, hosts, config } = world;
  const grounds = approvals.map(({ seat }) => oracle.grounds.get(`${id}/${seat}`));
  for (const [i, { seat }] of approvals.entries()) {
    const approver = hosts[set.keys[seat] as number] as Host;
    if (grounds[i] === undefined && isCorrect(approver) && approver.role !== "twin")
      fail("S13", `the change at ${next.from} has an approval that seat ${seat} never gave`);
  }
  if (does === "amend") mark(world, "a table was amended");
  else if (grounds.includes("motion")) mark(world, "a quorum removed a member");
  else if (does === "add") mark(world, "a seat was added");
  else if (does === "remove") mark(world, "a seat was removed");
  else
    mark(
      world,
      grounds.includes("silence") ? "a seat was taken over after an absence" : "a seat was handed over by click",
    );
  if (next.keys.every((key) => key >= config.seats)) mark(world, "none of the founders had a seat any more");
}
