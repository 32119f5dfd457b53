/**
 * P13: limits the Status messages and forwarded certificates at a large table, where each validator sends them to only
 * a few other validators. If every validator broadcast them, a failed round would produce more of these messages than
 * votes. On busy machines, that extra work would make the next round time out too.
 */

import type { Round, Seat } from "@/lib/protocol/chain/ids";
import type { ConsensusMessage } from "@/lib/protocol/chain/messages";
import { isLarge, NOTIFIERS } from "@/lib/protocol/chain/traffic";
import { emit, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { followsBySync } from "./silent";

/**
 * The points in a round at which a validator sends an update: on entering the round, halfway to the deadline, and at
 * the deadline.
 */
export type Occasion = "entry" | "half" | "deadline";
const OCCASIONS: readonly Occasion[] = ["entry", "half", "deadline"];

/**
 * True if this validator is one of the `NOTIFIERS` validators that send an update (a Status or a certificate) to the
 * validator `other`.
 * @param turn rotates the choice of senders, so that delivery does not depend on any one link. The caller derives this
 *   number from the height and, for some updates, from the round and the `Occasion`.
 */
export function isToNotify({ state, table }: StepContext, other: Seat, turn: number): boolean {
  const seats = table.validators.length;
  if (followsBySync(table, state, other)) return false;
  return ((state.seat ?? 0) + seats - other + turn) % seats < NOTIFIERS;
}

/**
 * Sends an update to all observers and to a subset of the validators. The subset changes with the height, the round and
 * the point in the round (`occasion`), so that successive updates reach every validator. At a small table, or if this
 * node is an observer, broadcasts the update.
 */
export function shareWithPeers(
  context: StepContext,
  message: ConsensusMessage,
  round: Round,
  occasion: Occasion,
): void {
  const { seat, peers, current } = context.state;
  if (seat === null || !isLarge(context.table.n)) return emit(context, { type: "broadcast", message });
  const turn = current.height + NOTIFIERS * (OCCASIONS.length * round + OCCASIONS.indexOf(occasion));
  for (const [to, peer] of peers)
    if (peer.seat === null || isToNotify(context, peer.seat, turn)) emit(context, { type: "send", to, message });
}
