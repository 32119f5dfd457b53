/** Reads from the validator's state what a health check or an operator needs and the view does not have. */

import { seatOf } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import { canVoteUnseated, handoverObstacle } from "@/lib/validator/machine/execution/handover";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { whyNotPruning } from "@/lib/validator/machine/sync/prune";
import type { Duties } from "@/lib/validator/port/port";

export function dutiesOf(node: NodeState): Duties {
  const { answering, core, sets, signingKey, table } = node;
  const signed = Array.from(answering.signed.values(), ({ height }) => height);
  const open = [...answering.owed.keys(), ...answering.unseen, ...signed];
  const hadSeat = sets.some(({ seats }) => seats.some((validator) => validator.signingKey === signingKey));
  const isReplaced = signingKey !== null && hadSeat && seatOf(table, signingKey) === null;
  const leaver = node.seating.leaving === null ? null : core.seat;
  return {
    answersLateBlocks: open.reduce((most, height) => Math.max(most, core.tip.height - height), 0),
    isReplaced,
    accused: [...node.accused.keys()].flatMap((key) => seatOf(table, key) ?? []),
    // A former validator that is shut out has no vote to give, and may never see the handover.
    handover: isReplaced && !canVoteUnseated(node, signingKey) ? undefined : handoverObstacle(node, leaver),
    waits: [...whyNotPruning({ node, features: FEATURES }), ...(core.seat === null ? [] : seatWaits(node, leaver))],
  };
}

const seatWaits = (node: NodeState, leaver: Seat | null): string[] =>
  FEATURES.flatMap(({ obstacleTo }) => obstacleTo?.(node, leaver) ?? []).map(
    ({ reason }) => `Changes of the seats wait: ${reason}.`,
  );
