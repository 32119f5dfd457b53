/**
 * Checks the responses that P13 requires: a Status on a new link, the decision for a peer that is behind, and all
 * nullifications that a peer lacks. Compares each input with its effects. Also checks that the Status of an active peer
 * ends idle mode (P14), and that the Status of a recovering peer does not count towards a recovery (P17).
 */

import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { Status } from "@/lib/protocol/chain/status";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { accessOf } from "./access";
import { inEra } from "./ownCodec";
import { fail, hostBook } from "./state";

/** A host answers at most this many Status messages per second from one peer for its current height, and as many for lower heights. */
const RESPONSES_PER_SECOND = 2;

/** The host's state before the input, as far as the check needs it. */
export interface Before {
  readonly greeted: boolean;
  readonly responds: boolean;
}

/** Reads that state, just before the host gets the input. */
export function lookBefore(world: World, host: Host, input: NodeInput): Before | null {
  const { node } = host;
  if (node === null || input.type !== "message" || node.core.mode.type === "stopped") return null;
  const { from, message } = input;
  const peer = node.peers.get(from);
  if (peer === undefined) return null;
  // P42: access.ts checks what the other peers get.
  const { readers, submitters = [] } = accessOf(world, host).params;
  const isListed = readers === undefined || [...readers, ...submitters].some((key) => key === peer.provenKey);
  const isExempt = peer.seat === null && !isListed;
  if (message.type === "hello")
    return { greeted: isExempt || message.sealed === null || peer.network === "ours", responds: false };
  if (message.type !== "status") return null;
  if (message.status.height > node.core.current.height) return { greeted: true, responds: false };
  const kind = message.status.height === node.core.current.height ? "level" : "behind";
  return { greeted: true, responds: mayRespond(world, host, `${from}/${kind}`) && !isExempt };
}

function mayRespond(world: World, host: Host, key: string): boolean {
  const { responded } = hostBook(world.oracle, host.index);
  const nowMs = Math.round(world.nowMs * host.clock.rate);
  const recent = (responded.get(key) ?? []).filter((atMs) => nowMs - atMs < 1_000);
  if (recent.length >= RESPONSES_PER_SECOND) return false;
  responded.set(key, [...recent, nowMs]);
  return true;
}

export function judgeBehaviour(
  world: World,
  host: Host,
  input: NodeInput,
  before: Before | null,
  effects: readonly NodeEffect[],
): void {
  if (before === null || input.type !== "message") return;
  const { from, message } = input;
  const says = (matches: (message: Extract<NodeEffect, { type: "send" }>["message"]) => boolean): boolean =>
    effects.some((effect) => effect.type === "send" && effect.to.includes(from) && matches(effect.message));
  if (message.type === "hello" && !before.greeted && !says(({ type }) => type === "status"))
    fail("P13", `host ${host.index} says no Status on its new link to ${from}`);
  if (message.type !== "status") return;
  if (message.status.voteFloor > message.status.height && effects.some(countsHeight))
    fail("P17", `host ${host.index} recovers from the height of ${from}, which has lost memory too`);
  if (before.responds) judgeResponse(world, host, from, message.status, effects, says);
}

const countsHeight = (effect: NodeEffect): boolean =>
  effect.type === "trace" && effect.note.type === "amnesia" && effect.note.heard > 0;

function judgeResponse(
  world: World,
  host: Host,
  from: PeerId,
  status: Status,
  effects: readonly NodeEffect[],
  says: (matches: (message: Extract<NodeEffect, { type: "send" }>["message"]) => boolean) => boolean,
): void {
  const current = host.node?.core.current;
  if (current === undefined) return;
  if (status.height < current.height) {
    const served = effects.some((effect) => effect.type === "serveCertificate" && effect.height === status.height);
    if (!served) fail("P13", `host ${host.index} does not tell ${from} that height ${status.height} is decided`);
    return mark(world, "a neighbour was handed the decision it missed");
  }
  if (status.height !== current.height) return;
  const isBelowCheckpoint = current.height <= (host.checkpoint?.height ?? 0);
  if (status.idleFrom > current.height && current.phase.inIdleMode && current.decision === null && !isBelowCheckpoint)
    fail("P14", `host ${host.index} stays in idle mode at height ${current.height}, although ${from} has left it`);
  for (const [round, { nullifyCertificate }] of current.rounds) {
    if (nullifyCertificate === null || ((status.nullified[inEra(round) >> 3] ?? 0) >> (round & 7)) & 1) continue;
    const sent = says(({ type, ...rest }) => {
      if (type !== "certificate" || !("certificate" in rest)) return false;
      return rest.certificate.type === "nullify" && rest.certificate.round === round;
    });
    if (!sent) fail("P13", `host ${host.index} keeps the nullification of ${current.height}/${round} from ${from}`);
  }
}

/** P19: counts both ways in which an observer's new transactions reach the validators. */
export function markForwarding(world: World, { node }: Host, input: NodeInput): void {
  if (input.type !== "lookedUp" || input.purpose.type !== "deliver" || !node || node.core.seat === null) return;
  const { from, toAll } = input.purpose;
  if (toAll) mark(world, "an observer sent transactions to all validators itself");
  else if (node.peers.get(from)?.seat === null) mark(world, "an observer left the forwarding to the validators");
}
