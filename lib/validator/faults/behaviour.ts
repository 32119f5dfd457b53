/**
 * Byzantine behaviour as wrappers around an honest validator: each takes an effect of the validator and returns what
 * happens in its place, as plain data. The simulator, the lab and tests on real tabs use the same wrappers. Whoever
 * carries out the result signs forged messages, which is possible with the keys of practice and simulated seats only.
 */
import type { PeerId } from "@/lib/base/peer";
import { certificateFrom } from "@/lib/protocol/chain/certificate";
import { evidenceOf } from "@/lib/protocol/chain/evidence";
import { type BlockId, idOf, type Seat } from "@/lib/protocol/chain/ids";
import type { ProposalBundle } from "@/lib/protocol/chain/messages";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Commitment, Proposal, SignedMessage, SlotMessage, Unsigned, Vote } from "@/lib/protocol/chain/votes";
import type { Instant } from "@/lib/protocol/consensus/input";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";

export interface Behaviour {
  /** What it does, for lists to choose from. */
  readonly what: string;
  /** Called for each effect of the honest validator, in order; returns what happens in its place. */
  readonly alter: (effect: NodeEffect, liar: Liar) => readonly Act[];
}

/** The honest validator that is wrapped, and what the wrapper keeps between effects. */
export interface Liar {
  readonly node: NodeState;
  readonly memory: Memory;
  readonly now: Instant;
  /** The seat it keeps even when shown evidence against itself. */
  readonly seat?: Seat | null;
  /** Uniform in [0, 1). */
  readonly unit: () => number;
  /** Adds a front-runner's attacks on an application that only the host can execute, such as an Ethereum chain. */
  readonly frontRun?: ((body: readonly Transaction[]) => readonly Transaction[]) | undefined;
  /** Sets fields of a message to boundary values and signs it again, which only the simulator can do. Null if that fails. */
  readonly atBoundary?: (message: WireMessage) => WireMessage | null;
}

/** Plain data, so that a simulated world can be copied. */
export interface Memory {
  /** A commitment of an earlier round, by anyone. */
  commitment: Commitment | null;
  /** A finality certificate of an earlier height. */
  certificate: Extract<WireMessage, { type: "certificate" }> | null;
}

export const freshMemory = (): Memory => ({ commitment: null, certificate: null });

export type Act = NodeEffect | Forge | { readonly type: "later"; readonly delayMs: number; readonly act: ImmediateAct };

/** An act without a delay. */
export type ImmediateAct = NodeEffect | Forge;

/** Signs a message that the honest validator would not sign, and sends it. */
export interface Forge {
  readonly type: "forge";
  readonly to: readonly PeerId[];
  readonly unsigned: Unsigned<SignedMessage>;
  readonly as: Wrapping;
}

type Wrapping =
  /** The signed message itself. */
  | { readonly type: "plain" }
  | { readonly type: "proposal"; readonly bundle: Omit<ProposalBundle, "proposal"> }
  /** A certificate in which this one signature stands for every signer. */
  | { readonly type: "certificate"; readonly signers: readonly Seat[] }
  /** An accusation of another seat, whose second message carries our signature. */
  | { readonly type: "evidence"; readonly against: SlotMessage };

/** The message to send, around the signed part. */
export function forgedMessage({ as }: Forge, signed: SignedMessage): WireMessage {
  switch (as.type) {
    case "plain":
      return signed.type === "commitment"
        ? { type: "commitment", commitment: signed }
        : { type: "vote", vote: signed as Vote };
    case "proposal":
      return { type: "proposal", bundle: { ...as.bundle, proposal: signed as Proposal } };
    case "certificate": {
      const certificate = certificateFrom(as.signers.map((seat) => ({ ...(signed as Vote), seat })));
      return { type: "certificate", certificate };
    }
    case "evidence":
      return { type: "evidence", evidence: evidenceOf(as.against, signed as SlotMessage) };
  }
}

export type Send = Extract<NodeEffect, { type: "send" }>;

/** The vote that this effect sends, if the seat itself signed it. The two below do the same for other messages. */
export function ownVote(effect: NodeEffect, { node }: Liar): Vote | null {
  if (effect.type !== "send" || effect.message.type !== "vote") return null;
  return effect.message.vote.seat === node.core.seat ? effect.message.vote : null;
}

export function ownProposal(effect: NodeEffect, { node }: Liar): ProposalBundle | null {
  if (effect.type !== "send" || effect.message.type !== "proposal") return null;
  return effect.message.bundle.proposal.seat === node.core.seat ? effect.message.bundle : null;
}

export function ownCommitment(effect: NodeEffect, { node }: Liar): Commitment | null {
  if (effect.type !== "send" || effect.message.type !== "commitment") return null;
  return effect.message.commitment.seat === node.core.seat ? effect.message.commitment : null;
}

/** True when the validator has just entered a round, which is when behaviours send messages of their own. */
export const entersRound = (effect: NodeEffect): boolean => effect.type === "trace" && effect.note.type === "entered";

/** Every peer that has a seat on this network. */
export const seats = ({ node }: Liar): PeerId[] =>
  [...node.peers].filter(([, { network, seat }]) => network === "ours" && seat !== null).map(([id]) => id);

/** The peers in two halves, which alternate with the height so that no peer is always in the same one. */
export function halves(to: readonly PeerId[], { node }: Liar): [PeerId[], PeerId[]] {
  const turn = node.core.current.height;
  const seatOf = (peer: PeerId): number => node.peers.get(peer)?.seat ?? 0;
  const first = to.filter((peer) => (seatOf(peer) + turn) % 2 === 0);
  return [first, to.filter((peer) => !first.includes(peer))];
}

/** The id of a block that does not exist. */
export const unknownBlock = (number: number): BlockId =>
  idOf<BlockId>("rt/fault/v1", Uint8Array.of(number >>> 24, number >>> 16, number >>> 8, number));
