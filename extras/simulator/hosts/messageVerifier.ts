/**
 * Verifies messages before a simulated validator gets them. It takes the steps of lib/validator/runtime/inbound.ts, and calls the
 * same functions for each decision. Also signs with the host's key.
 */

import { observe } from "@/extras/simulator/oracle/oracle";
import { recordHandled, recordMessage, recordNote } from "@/extras/simulator/traces/recording";
import { instantOf } from "@/extras/simulator/world/clock";
import { cryptoOf, drawerOf, signerOf } from "@/extras/simulator/world/keys";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { checksOf, mintVerified } from "@/lib/protocol/chain/checks";
import type { ConsensusMessage, Verified } from "@/lib/protocol/chain/messages";
import {
  type Commitment,
  type SignedMessage,
  type SlotMessage,
  signed,
  signedBytes,
  type Unsigned,
} from "@/lib/protocol/chain/votes";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { admit, checkContextOf, pastCertificate } from "@/lib/validator/machine/admit";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { MADE_FOR_ANOTHER, unadmitted, type Verdict, verdictsOn } from "@/lib/validator/machine/verdict";
import { conflictWith } from "@/lib/validator/runtime/pastCertificates";
import { runSync } from "@/lib/validator/storage/procedure";
import { certificateSource } from "./history";

/** The input that a received message becomes; null if it is dropped. */
export function received(
  world: World,
  host: Host,
  from: PeerId,
  message: WireMessage,
  arrivedMs = world.nowMs,
): NodeInput | null {
  const waitedMs = world.nowMs - arrivedMs;
  const node = present(host.node, "a running validator");
  const admission = admit(node, from, message, instantOf(world, host).monotonicMs);
  const drop = (verdict: Verdict) => refuse(world, host, from, message, waitedMs, verdict);
  if (typeof admission === "object") {
    if (admission.code === "future") mark(world, "a message of the next height waited for it");
    return drop(unadmitted(admission));
  }
  if (admission === "deliver") return deliver(world, host, from, message, waitedMs, null);
  const verdictOn = verdictsOn(node, message);
  const checks = checksOf(message as ConsensusMessage, checkContextOf(node));
  if (!checks.ok) return drop(verdictOn(checks.error));
  const { verify, verifyVrf } = cryptoOf(world.config.tier);
  const { signatures, vrf } = checks.value;
  if (!signatures.every(verify)) return drop(verdictOn("signature"));
  const beta = vrf === null ? null : verifyVrf(vrf);
  if (vrf !== null && beta === null) return drop(verdictOn("proof"));
  const past = pastCertificate(node, message);
  const conflict = past && runSync(conflictWith(certificateSource(world, host), node, past)); // P24, P34
  if (conflict?.type === "forked") return conflict;
  if (conflict !== null) recordNote(world, host, conflict);
  if (admission === "compare") return null;
  const minted = mintVerified(message as ConsensusMessage, checks.value, beta) as Verified<WireMessage>;
  return deliver(world, host, from, message, waitedMs, minted);
}

/** @param minted the message after its checks, which can have a type that no link carries; null if it needs no check */
function deliver(
  world: World,
  host: Host,
  from: PeerId,
  message: WireMessage,
  waitedMs: number,
  minted: Verified<WireMessage> | null,
): NodeInput {
  recordMessage(world, host, {
    direction: "in",
    peer: from,
    message,
    verified: minted === null ? null : true,
    waitedMs,
  });
  return { type: "message", from, message: minted ?? (message as Verified<WireMessage>) };
}

function refuse(
  world: World,
  host: Host,
  from: PeerId,
  message: WireMessage,
  waitedMs: number,
  { rejection, verified, ahead }: Verdict,
): NodeInput | null {
  recordMessage(world, host, { direction: "in", peer: from, message, verified, waitedMs });
  if (rejection.action === "reject") observe.blamed(world, host, from, rejection);
  if (rejection === MADE_FOR_ANOTHER) mark(world, "a commitment was made for another block than the final one");
  recordHandled(world, host);
  if (ahead === undefined) return null;
  mark(world, "a message by a later set was no fault");
  return { type: "ahead", peer: from, height: ahead };
}

export const signedAs = <M extends SignedMessage>(world: World, host: Host, unsigned: Unsigned<M>): M =>
  ({ ...unsigned, signature: signatureOf(world, host, unsigned as Unsigned<SignedMessage>) }) as SignedMessage as M;

export const signedVote = (world: World, host: Host, vote: Unsigned<SlotMessage>): SlotMessage =>
  signed(vote, signatureOf(world, host, vote));

function signatureOf(world: World, host: Host, unsigned: Unsigned<SignedMessage>): Bytes {
  const key = signerOf(present(host.key, "the key of a host that signs"));
  return cryptoOf(world.config.tier).sign(key, signedBytes(world.table.networkId, unsigned));
}

/** P5: computes the VRF proof that the validator requested, and signs the commitment. */
export function proven(world: World, host: Host, effect: Extract<NodeEffect, { type: "prove" }>): NodeInput | null {
  if (host.key === null || host.seat === null) return null;
  const { height, round, alpha } = effect;
  const key = drawerOf(host.key);
  const crypto = cryptoOf(world.config.tier);
  const proof = crypto.prove(key, alpha);
  const beta = present(crypto.verifyVrf({ key: fromHex(key.publicKey), alpha, proof }), "an own draw");
  const unsigned = { type: "commitment", height, round, seat: host.seat, proof } as const;
  return { type: "proved", commitment: { ...signedAs<Commitment>(world, host, unsigned), beta } };
}
