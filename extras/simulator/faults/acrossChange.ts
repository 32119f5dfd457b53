/**
 * P33: a liar sends each kind of message across a change of the set, signed for the seat number that it had before the change. It
 * also gives up its seat, so that the number passes to a correct validator. S6 then forbids any blame among correct hosts.
 */
import { signedAs, signedVote } from "@/extras/simulator/hosts/messageVerifier";
import { peerOf, send } from "@/extras/simulator/network/network";
import { put } from "@/extras/simulator/world/heap";
import { seatIn } from "@/extras/simulator/world/keys";
import { chance, randomStream } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isTwin, type World } from "@/extras/simulator/world/world";
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { evidenceOf } from "@/lib/protocol/chain/evidence";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { Seat } from "@/lib/protocol/chain/ids";
import { NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { type Commitment, type Proposal, REASON, type Vote } from "@/lib/protocol/chain/votes";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { unknownBlock } from "@/lib/validator/faults/behaviour";
import { newcomersOf } from "@/lib/validator/machine/requests/asks";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";

/** The block of the change, the new set's first height, and a height for which receivers buffer nothing but evidence. */
const HEIGHTS_AFTER = [0, 1, 4];
const LEAVING_SHARE = 0.5;

/**
 * The liar has handled an input. It lies once when a change is attested, and again when the change is final.
 * @param before the liar's configuration before the input
 */
export function lieAcrossChange(world: World, liar: Host, before: ChainConfig, effects: readonly NodeEffect[]): void {
  const { node } = liar;
  const seat = seatIn(before, liar.key);
  const mayChange = world.config.seating !== undefined || world.config.amendments !== undefined;
  if (node === null || seat === null || !mayChange || isTwin(world, liar)) return;
  for (const effect of effects) {
    if (effect.type !== "trace") continue;
    const { note } = effect;
    if (note.type === "final") giveUpSeat(world, liar, node);
    const isAttested = note.type === "certified" && note.certificate.type === "attest";
    const attested = isAttested ? node.core.current.blocks.get(note.certificate.blockId)?.header : undefined;
    const header = note.type === "final" ? note.header : attested;
    if (!header || header.seatsAfter === before.setHash) continue;
    if (!injectFault(world, "message across a change", `host ${liar.index} ${note.type} ${header.height}`)) continue;
    const headers = HEIGHTS_AFTER.map((after) => ({ ...header, height: header.height + after }));
    const random = streamOf(world, `across ${liar.index}`);
    // Each peer gets only some, so that it has the others from correct hosts, if those pass them on.
    for (const message of headers.flatMap((each) => messagesAt(world, liar, before, seat, each)))
      for (const [index, { epoch }] of liar.links)
        if (chance(random, 0.5)) send(world, liar, peerOf(index, epoch), message);
  }
}

function giveUpSeat(world: World, liar: Host, node: NodeState): void {
  const { index, incarnation } = liar;
  if (world.healed || world.config.seating === undefined || node.seating.leaving?.successor) return;
  if (!chance(randomStream(world.seed, `leaving ${index}`), LEAVING_SHARE)) return;
  const successor = newcomersOf(node).at(-1)?.signingKey ?? null;
  if (node.seating.leaving?.successor === successor || !injectFault(world, "liar gives up its seat", `host ${index}`))
    return;
  put(world.heap, world.nowMs, { type: "input", host: index, incarnation, input: { type: "leave", successor } });
}

function messagesAt(world: World, liar: Host, table: ChainConfig, seat: Seat, template: Header): WireMessage[] {
  const { height } = template;
  const slot = { height, round: 0, seat };
  const header = { ...template, round: 0, proposer: seat };
  const blockId = blockIdOf(header);
  const commitment = signedAs<Commitment>(world, liar, { type: "commitment", ...slot, proof: header.commitmentProof });
  const proposal = signedAs<Proposal>(world, liar, { type: "propose", ...slot, blockId, carriedFrom: null });
  const attestation = signedVote(world, liar, { type: "attest", ...slot, blockId }) as Vote;
  const other = signedVote(world, liar, { type: "attest", ...slot, blockId: unknownBlock(height) });
  const finality = signedVote(world, liar, { type: "finality", ...slot, blockId }) as Vote;
  const nullify = signedVote(world, liar, { type: "nullify", ...slot, reason: REASON.noCommitment }) as Vote;
  const signers = Array.from({ length: table.q }, (_, signer) => ({ ...finality, seat: signer }));
  const tipCertificate = certificateFrom(signers) as FinalityCertificate;
  const seen = { commitment: false, proposal: false, attest: [], nullify: [], finality: [] };
  const progress = { round: 0, attestation: null, nullified: new Uint8Array(0), voteFloor: 0, idleFrom: 0, seen };
  const removal = table.setHash && ({ type: "remove", before: table.setHash, until: height + 8, seat } as const);
  return [
    { type: "evidence", evidence: evidenceOf(attestation, other) },
    { type: "commitment", commitment },
    { type: "proposal", bundle: { proposal, header, txIds: [], commitment, attestation: null, nullifications: [] } },
    ...[attestation, finality, nullify].map((vote) => ({ type: "vote", vote }) as const),
    { type: "certificate", certificate: tipCertificate },
    { type: "status", status: { height: height + 1, tipId: blockId, tipCertificate, ...progress } },
    { type: "invite", seat },
    ...(removal ? [{ type: "ask", change: removal, consent: NO_CONSENT } as const] : []),
  ];
}
