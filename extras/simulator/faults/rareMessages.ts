/** Messages that a healthy table seldom sends, as further material for boundaryLiar.ts. They are not signed yet. */
import { identityOf } from "@/extras/simulator/world/keys";
import { pick, type Random } from "@/extras/simulator/world/random";
import { AMENDABLE, type Amendment } from "@/lib/protocol/chain/amendment";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import type { BlockId, Seat } from "@/lib/protocol/chain/ids";
import { changeIdOf, changeTransaction, NO_CONSENT, type SeatChange } from "@/lib/protocol/chain/seatChange";
import type { Standing } from "@/lib/protocol/chain/standing";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { REASON } from "@/lib/protocol/chain/votes";
import { WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { unknownBlock } from "@/lib/validator/faults/behaviour";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** The key index of a newcomer that has no host. */
export const STRANGER = 30;
const signature = NO_CONSENT;

/** A message of `seat` that fits the receiver's state. */
export function rareMessage(random: Random, receiver: NodeState, seat: Seat): WireMessage {
  const { tip, current } = receiver.core;
  const slot = { height: current.height, round: current.round, seat, signature };
  const type = pick(random, ["attest", "finality"] as const);
  const vote = (blockId: BlockId) => ({ type, ...slot, blockId });
  const [from, count] = [pick(random, [1, tip.height]), pick(random, [1, 300])];
  const key = pick(random, receiver.table.validators).signingKey;
  return pick<WireMessage>(random, [
    { type: "evidence", evidence: { first: vote(unknownBlock(1)), second: vote(unknownBlock(2)) } },
    { type: "vote", vote: vote(tip.id) },
    { type: "vote", vote: { type: "nullify", ...slot, reason: REASON.noProposal } },
    { type: pick(random, ["wantRange", "wantHeaders"] as const), from, count },
    { type: "wantAnchor", from, logSizeMin: 1 },
    pick<WireMessage>(random, [
      { type: "upgrade" },
      { type: "level", level: WIRE_LEVEL },
      { type: "wantBlock", blockId: tip.id },
      { type: "submitter", key, session: key, signature },
    ]),
    standingFor(random, receiver),
    ...seatMessages(random, receiver, seat),
  ]);
}

function standingFor(random: Random, receiver: NodeState): Standing {
  const { tip, current } = receiver.core;
  const { height, round } = current;
  const key = pick(random, receiver.table.validators).signingKey;
  const vote = { round, blockId: tip.id, hasBlock: true };
  return {
    type: "standing",
    release: "9.9.9",
    lostUntil: 0,
    vouched: [key],
    motions: [
      { type: "amend", amendment: amendmentFor(random, receiver) },
      { type: "remove", key },
    ],
    revival: { report: { nonce: 1, tipId: tip.id, without: [], round, vote, isLost: false }, promised: null },
    bound: { height, round, finalRound: null, isOpen: true, wasLost: false },
  };
}

const amendmentFor = (random: Random, { table }: NodeState): Amendment => ({
  values: [{ name: pick(random, AMENDABLE), value: pick(random, [0, 1, 2_000]) }],
  keys: [{ list: "readers", key: pick(random, table.validators).signingKey, isListed: true }],
});

function seatMessages(random: Random, receiver: NodeState, seat: Seat): WireMessage[] {
  const { table, core, bySeat } = receiver;
  if (table.setHash === null) return [];
  const about = { before: table.setHash, until: core.tip.height + 50 };
  const newcomer = identityOf(STRANGER, "stranger");
  const change = pick<SeatChange>(random, [
    { type: "add", ...about, seat: table.n, newcomer },
    { type: "replace", ...about, seat: pick(random, [seat, SEATS_MAX]), newcomer },
    { type: "remove", ...about, seat },
  ]);
  const amend = { type: "amend", ...about, amendment: amendmentFor(random, receiver) } as const;
  const approvals = Array.from({ length: table.q }, (_, seat) => ({ seat, vouched: true, signature }));
  const tx = changeTransaction({ change: pick(random, [change, amend]), consent: signature, approvals });
  const id = pick(random, [...bySeat.asks.keys(), changeIdOf(table.networkId, change)]);
  const stamp = forgetsOldIds(table.params) && { pendingAt: core.tip.logSize };
  return [
    { type: "ask", change, consent: signature },
    { type: "approval", id, approval: { seat, vouched: true, signature } },
    { type: "invite", seat },
    { type: "transactions", txs: [tx], after: ["none"], ...stamp },
  ];
}
