/** Why the protocol has each of its rules, with the numbers of a table. Every sentence holds for any number of seats. */
import { countOf } from "@/lib/base/format";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";

export interface Reason {
  readonly text: string;
  /** The IDs of the rules in the specification: "P9, P10". */
  readonly rule: string;
}

interface Numbers {
  readonly n: number;
  readonly q: number;
  readonly f: number;
  /** The least number of validators that two quorums share. */
  readonly shared: number;
}

const REASONS = {
  turn: ["P4", () => "The height and the round fix whose turn it is, so nobody has to be elected or asked."],
  draw: [
    "P3",
    ({ n }) =>
      `The committer can withhold its VRF value but cannot choose it, and every validator can check its proof. ${n === 1 ? "With one seat, every draw picks that seat." : "So no validator picks the proposer."}`,
  ],
  propose: [
    "P8",
    () =>
      "Transactions reach validators in different orders, so one of them chooses the order. An honest validator attests a block only after it has checked all of it.",
  ],
  quorum: ["P2", describeQuorum],
  finality: [
    "P9, P10",
    ({ n, q }) =>
      `It takes two rounds of votes, because ${n === 1 ? "at a larger table, some validators may see a quorum of" : `some validators may see ${q}`} attestations while others time out. A finality vote promises not to give up the round, so a round is never both final and given up.`,
  ],
  oneRound: [
    "P9, P12",
    ({ q }) =>
      `The whitepaper calls a block final as soon as a validator has ${countOf(q, "signature")} for it. But that validator cannot know whether the others got them too. We wait for a second round, of finality votes.`,
  ],
  deadline: [
    "P14",
    () =>
      "Nobody can tell a slow validator from a stopped one, so each validator waits until a deadline, and then votes to give up the round.",
  ],
  silent: [
    "P44",
    () =>
      "Waiting for a validator that has stopped voting would cost a deadline in each of its turns. Except at the Fast pace, tabs still wait in round 0, to show the failure.",
  ],
  giveUp: [
    "P10",
    ({ n, q, f }) =>
      `Giving up a round takes the votes of ${q} of ${n}, and no honest voter then votes for that round's finality. ${f === 0 ? `Finality needs ${q} too` : `Even with ${countOf(f, "liar")}, finality gets at most ${n - q + f} of the ${q} that it needs`}, so a late block cannot fork the chain.`,
  ],
  carried: [
    "P7",
    ({ n }) =>
      `${n === 1 ? "At a larger table, another" : "Another"} validator may have seen enough finality votes. The block may be final there, so no other may replace it.`,
  ],
  wait: ["P2, P11", describeWait],
  liar: ["P18, P24", describeLiar],
  again: [
    "P11",
    () =>
      "Each round has a new draw, and transactions wait in the mempool until they are final. A failed round costs only time.",
  ],
  fetched: [
    "P12, P22",
    ({ q }) => `A certificate of ${countOf(q, "signature")} proves finality, also to a tab that missed the votes.`,
  ],
} satisfies Record<string, readonly [rule: string, text: (numbers: Numbers) => string]>;

export type Topic = keyof typeof REASONS;

/** @param n the number of seats */
export function reasonFor(topic: Topic, n: number): Reason {
  const [rule, text] = REASONS[topic];
  return { rule, text: text({ n, q: quorum(n), f: faultyMax(n), shared: 2 * quorum(n) - n }) };
}

function describeQuorum({ n, q, f, shared }: Numbers): string {
  if (n === 1) return "A table of one has nobody to agree with, so its own signature is the quorum.";
  if (f === 0)
    return `A quorum is more than two thirds, which here is all ${n}. An honest validator attests only one block in a round, so two blocks cannot both get ${q}.`;
  return `A block needs ${countOf(q, "signature")}, because two groups of ${q} among ${n} share at least ${countOf(shared, "validator")}. If at most ${countOf(f, "lies", "lie")}, a shared one is honest and attests only one block in a round. So two blocks cannot both get ${q}.`;
}

/** Only a fork within one round is sure to leave two conflicting signatures of each liar. */
function describeLiar({ n, f, shared }: Numbers): string {
  const proof = "Signing twice leaves proof.";
  if (n === 1) return `A table of one tolerates no liar: its validator can stop the chain, or fork it. ${proof}`;
  const one =
    f === 0
      ? `A table of ${n} needs every signature, so one liar can stop it`
      : `${f === 1 ? "One liar" : `Up to ${f} liars`} among ${n} can spoil ${f === 1 ? "its own rounds" : "their own rounds"}`;
  return `${one}, but cannot fork the chain. ${proof} ${shared} liars can fork it. Two certificates of the same round then name them.`;
}

/** One vote fewer than a quorum would be safe at some sizes, so the argument is about halves and bare majorities. */
function describeWait({ n, q }: Numbers): string {
  if (n === 1) return "A table of one decides only while its validator runs.";
  const half = Math.floor(n / 2);
  const liars = countOf(2 * (half + 1) - n, "liar");
  const majority = q > half + 1 ? ` With ${half + 1}, just ${liars} could do the same by signing for both.` : "";
  return `A stopped validator looks like one beyond a broken network. If ${half} of ${n} were enough, both sides could finalize different blocks.${majority}`;
}
