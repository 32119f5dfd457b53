/**
 * Seats that send one message to half of their peers and a contradicting one to the rest. Both together are evidence
 * (P18), except for commitments: only one can verify, so the other is refused (P5).
 */

import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { Commitment, SignedMessage, Unsigned, Vote } from "@/lib/protocol/chain/votes";
import { REASON } from "@/lib/protocol/chain/votes";
import type { NodeState } from "@/lib/validator/machine/state/state";
import {
  type Act,
  type Behaviour,
  type Forge,
  halves,
  type Liar,
  ownCommitment,
  ownProposal,
  ownVote,
  type Send,
} from "./behaviour";

export const equivocateAttestation = twoVotes("attests two blocks in one round", (vote, liar) =>
  vote.type === "attest" ? { ...slotOf(vote), type: "attest", blockId: anotherBlock(vote.blockId, liar.node) } : null,
);

export const equivocateFinality = twoVotes("votes for the finality of two blocks in one round", (vote, liar) =>
  vote.type === "finality"
    ? { ...slotOf(vote), type: "finality", blockId: anotherBlock(vote.blockId, liar.node) }
    : null,
);

/** The pair that P10 forbids: each half counts this seat for its side. */
export const nullifyAndFinality = twoVotes("nullifies a round and votes for finality in it", (vote, { node }) => {
  if (vote.type === "finality") return { ...slotOf(vote), type: "nullify", reason: REASON.noQuorum };
  const [blockId] = node.core.current.blocks.keys();
  return vote.type === "nullify" && blockId !== undefined ? { ...slotOf(vote), type: "finality", blockId } : null;
});

/** The second block differs by a millisecond in its time, and is as valid. */
export const equivocateProposal: Behaviour = {
  what: "proposes two blocks in one round",
  alter(effect, liar) {
    const bundle = ownProposal(effect, liar);
    if (bundle === null || effect.type !== "send" || bundle.proposal.carriedFrom !== null) return [effect];
    const header = { ...bundle.header, timestampMs: bundle.header.timestampMs + 1 };
    const { height, round, seat } = bundle.proposal;
    const blockId = blockIdOf(header);
    return split(effect, liar, {
      unsigned: { type: "propose", height, round, seat, blockId, carriedFrom: null },
      as: { type: "proposal", bundle: { ...bundle, header } },
    });
  },
};

export const equivocateCommitment: Behaviour = {
  what: "sends half of the seats a commitment that does not verify",
  alter(effect, liar) {
    const commitment = ownCommitment(effect, liar);
    if (commitment === null || effect.type !== "send") return [effect];
    const proof = commitment.proof.slice();
    proof[7] = (proof[7] as number) ^ 1;
    const { height, round, seat } = commitment;
    const unsigned: Unsigned<Commitment> = { type: "commitment", height, round, seat, proof };
    return split(effect, liar, { unsigned, as: { type: "plain" } });
  },
};

function twoVotes(what: string, second: (vote: Vote, liar: Liar) => Unsigned<SignedMessage> | null): Behaviour {
  return {
    what,
    alter(effect, liar) {
      const vote = ownVote(effect, liar);
      const other = vote === null ? null : second(vote, liar);
      if (other === null) return [effect];
      return split(effect as Send, liar, { unsigned: other, as: { type: "plain" } });
    },
  };
}

/** Sends the honest message to one half and the forged one to the other; a single peer gets both. */
function split(effect: Send, liar: Liar, forged: Pick<Forge, "unsigned" | "as">): Act[] {
  const [deceived, others] = effect.to.length < 2 ? [effect.to, effect.to] : halves(effect.to, liar);
  return [
    { ...effect, to: others },
    { type: "forge", to: deceived, ...forged },
  ];
}

const slotOf = ({ height, round, seat }: Vote) => ({ height, round, seat });

/** Another block of this height if one is known, else one that does not exist. */
function anotherBlock(blockId: BlockId, { core }: NodeState): BlockId {
  const known = [...core.current.blocks.keys()];
  return known.find((other) => other !== blockId) ?? ([...blockId].reverse().join("") as BlockId);
}
