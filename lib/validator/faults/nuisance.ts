/**
 * Seats that waste the others' memory and traffic or accuse them falsely: floods, forged evidence, altered messages.
 */

import { idOf, type TxId } from "@/lib/protocol/chain/ids";
import type { SlotMessage, Vote } from "@/lib/protocol/chain/votes";
import { REASON } from "@/lib/protocol/chain/votes";
import { type Behaviour, entersRound, type Forge, type Liar, seats, unknownBlock } from "./behaviour";

/** Rounds beyond any that a receiver keeps (P23). */
const FAR_ROUNDS = 40;
const PROMISES = 64;

export const floodFuture: Behaviour = {
  what: "votes in rounds far in the future",
  alter(effect, liar) {
    const { seat, current } = liar.node.core;
    if (!entersRound(effect) || seat === null) return [effect];
    const { height, round } = current;
    const to = seats(liar);
    const votes = Array.from({ length: FAR_ROUNDS }, (_, i): Forge => {
      const slot = { height, round: round + 5 + i * (1 + (i % 3)), seat };
      return {
        type: "forge",
        to,
        unsigned:
          i % 2 === 0
            ? { ...slot, type: "nullify", reason: REASON.noCommitment }
            : { ...slot, type: "attest", blockId: unknownBlock(i) },
        as: { type: "plain" },
      };
    });
    return [effect, ...votes];
  },
};

export const promiseTransactions: Behaviour = {
  what: "announces transactions that do not exist",
  alter(effect, liar) {
    if (!entersRound(effect)) return [effect];
    const { height, round } = liar.node.core.current;
    const ids = Array.from({ length: PROMISES }, (_, i) =>
      idOf<TxId>("rt/fault/v1", Uint8Array.of(height & 255, round & 255, i)),
    );
    return [effect, { type: "send", to: seats(liar), message: { type: "announce", ids } }];
  },
};

/** The accused seat signed the first message only; the second one has the accuser's signature. */
export const slander: Behaviour = {
  what: "accuses honest seats with forged messages",
  alter(effect, liar) {
    const against = entersRound(effect) ? someVote(liar) : null;
    if (against === null) return [effect];
    const { height, round, seat } = against;
    const blockId = unknownBlock(round);
    return [
      effect,
      {
        type: "forge",
        to: seats(liar),
        unsigned: { type: against.type === "attest" ? "attest" : "finality", height, round, seat, blockId },
        as: { type: "evidence", against },
      },
    ];
  },
};

/** The latest vote received from another seat in this height. */
function someVote({ node }: Liar): SlotMessage | null {
  const heard: (Vote | null)[] = [...node.core.current.rounds.values()].flatMap((at) => [
    ...at.attestations,
    ...at.nullifications,
  ]);
  return heard.findLast((vote) => vote !== null && vote.seat !== node.core.seat) ?? null;
}

export const alterFields: Behaviour = {
  what: "sets fields of every third message to boundary values",
  alter(effect, liar) {
    if (effect.type !== "send" || liar.unit() > 1 / 3) return [effect];
    return [{ ...effect, message: liar.atBoundary?.(effect.message) ?? effect.message }];
  },
};
