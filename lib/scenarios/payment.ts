/** The payment that waits while an edge case makes a round fail. */

import { currentRound } from "@/lib/trace/phase";
import { paymentOf } from "./samplePayments";
import type { Act, Scene } from "./scenario";

/**
 * Submits the sample payment of the present height, unless a transaction waits already. An earlier payment would be final before
 * the round that fails.
 * @param isStruck true if the fault applies to the present round. A round that other people make fail shows it only by being late.
 */
export function payInRound({ view, nowMs, cast, told }: Scene, isStruck: boolean): readonly Act[] {
  const [round, [seat], text] = [currentRound(view), cast, paymentOf(view.tip.height)];
  if (round === undefined || seat === undefined || view.pool.shown.length > 0) return [];
  const isLate = nowMs > round.enteredAt + round.idleMs + (round.deadlineMs - round.idleMs) / 4;
  const isSent = told.some((act) => act.type === "submit" && act.text === text);
  return (isStruck || isLate) && !isSent ? [{ type: "submit", seat, text }] : [];
}
