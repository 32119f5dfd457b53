/**
 * A liar that sets fields of real messages to boundary values, and signs them again so that they reach the code behind the
 * signature check. A seat with the behaviour "alter fields" does so to its own messages. In a run with the dial `boundaries`,
 * liars and a faulty observer also send such messages unasked, at moments when the receiver's state changes.
 */

import { throughWire, wireFor } from "@/extras/simulator/network/wire";
import { noteForgedGossip } from "@/extras/simulator/oracle/forgedGossip";
import { observe } from "@/extras/simulator/oracle/oracle";
import type { SimConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, signerOf } from "@/extras/simulator/world/keys";
import { chance, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { count, type Host, isTwin, type World } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { approvalBytes, changeIdOf, changeIn, changeTransaction, consentBytes } from "@/lib/protocol/chain/seatChange";
import { type SignedMessage, signedBytes } from "@/lib/protocol/chain/votes";
import { MESSAGE_BYTES_MAX } from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { copyOf, fieldsOf, setBoundary } from "./boundaryValues";
import { injectFault } from "./draws";
import { rareMessage, STRANGER } from "./rareMessages";

/** The bursts of a run take about as long as the rest of that run. */
const BURSTS_MAX = 600;
const BURST = 8;

/** Adds the dial and a faulty observer to a run, and makes its lying seats alter their own messages too. */
export const withBoundaries = (config: SimConfig): SimConfig => ({
  ...config,
  boundaries: true,
  repeats: { everyMs: config.repeats?.everyMs ?? config.chaosMs, hasObserver: true },
  weak: config.weak.map((weak) =>
    weak.kind === "liar" ? { ...weak, behaviours: [...weak.behaviours, "alter fields"] } : weak,
  ),
});

/** Call for each effect of the host. The rarer effects, such as writes, are more often followed by a burst. */
export function sendBoundaries(world: World, { index, node, liar, links }: Host, { type }: NodeEffect): void {
  if (!world.config.boundaries || liar || node === null || type === "trace") return;
  const random = streamOf(world, "boundaries");
  const number = world.counts.get("bursts of boundary values") ?? 0;
  if (number >= BURSTS_MAX || !chance(random, type === "send" || type === "schedule" ? 0.04 : 0.15)) return;
  const linked = [...links].filter(([other]) => isSender(world, world.hosts[other] as Host));
  if (linked.length === 0) return;
  count(world, "bursts of boundary values");
  if (!injectFault(world, "boundary values", `${number}`)) return;
  const [from, { epoch }] = pick(random, linked);
  const sender = world.hosts[from] as Host;
  for (let left = BURST; left > 0; left--) {
    const isInvented = chance(random, 0.4);
    const real = isInvented
      ? rareMessage(random, node, sender.seat ?? 0)
      : pick(random, pick(random, [...sender.overheard.values()]));
    const altered = atBoundary(world, sender, node, real, isInvented);
    const message = altered && throughWire(world, sender, altered);
    if (message === null) continue;
    observe.effect(world, sender, { type: "send", to: [], message });
    put(world.heap, world.nowMs, { type: "deliver", from, to: index, epoch, message });
  }
}

const isSender = (world: World, host: Host): boolean =>
  host.liar && host.role !== "forger" && host.overheard.size > 0 && !isTwin(world, host);

/** A copy of the message with up to three fields at boundaries of the node's state; null if the copy has no encoding. */
export function atBoundary(
  world: World,
  sender: Host,
  node: NodeState,
  real: WireMessage,
  isInvented = false,
): WireMessage | null {
  // Another genesis would only make the receiver ignore the link.
  if (real.type === "hello") return null;
  const random = streamOf(world, `boundaries ${sender.index}`);
  const wire = wireFor(world.table);
  const message = copyOf(real);
  let bytes: Bytes;
  try {
    alterChange(random, message, node);
    for (let left = pick(random, [0, 1, 1, 1, 2, 3]); left > 0; left--) setBoundary(random, message, node);
    if (chance(random, 0.8)) signAgain(world, sender, message);
    bytes = wire.encode(message);
  } catch {
    return null; // A value does not fit its field.
  }
  if (bytes.length > MESSAGE_BYTES_MAX) return null;
  const decoded = wire.decode(bytes);
  if (!decoded.ok) return message;
  noteForgedGossip(world, isInvented ? null : real, decoded.value);
  return decoded.value;
}

/** A change of the validator set has further fields inside its transaction's payload. */
function alterChange(random: Random, message: WireMessage, node: NodeState): void {
  const tx = message.type === "transactions" ? message.txs[0] : undefined;
  const approved = copyOf(changeIn(tx));
  if (tx === undefined || approved === null) return;
  setBoundary(random, approved, node);
  Object.assign(tx, changeTransaction(approved));
}

/** Replaces every signature for which the sender has the key. */
function signAgain({ table: { networkId }, config }: World, { key, seat }: Host, message: WireMessage): void {
  const sign = (signer: number, bytes: Bytes) => cryptoOf(config.tier).sign(signerOf(signer), bytes);
  if (message.type === "ask" && message.change.type !== "remove") {
    const isOwn = key !== null && message.change.newcomer.signingKey === signerOf(key).publicKey;
    const consent = sign(isOwn ? key : STRANGER, consentBytes(changeIdOf(networkId, message.change)));
    Object.assign(message, { consent });
  }
  if (key === null || seat === null) return;
  if (message.type === "approval" && message.approval.seat === seat)
    Object.assign(message.approval, { signature: sign(key, approvalBytes(message.id, message.approval)) });
  if (message.type === "proposal" && message.bundle.proposal.seat === seat)
    Object.assign(message.bundle.proposal, { blockId: blockIdOf(message.bundle.header) });
  for (const [signed, name] of fieldsOf(message))
    if (name === "signature" && isSigned(signed) && signed.seat === seat)
      Object.assign(signed, { signature: sign(key, signedBytes(networkId, signed)) });
}

/** Of the parts of a message, only commitments, proposals and votes have all these fields. */
const isSigned = (part: object): part is SignedMessage => "signature" in part && "seat" in part && "round" in part;
