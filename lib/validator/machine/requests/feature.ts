/**
 * P31, P41: the hooks through which the state machine calls the code for validator set changes (see {@link Feature}).
 * `SEAT_REQUESTS` handles the requests to join or leave the validator set that peers exchange. `OPERATOR_REQUESTS`
 * handles the requests that this validator's own operator makes.
 */

import { countOf } from "@/lib/base/format";
import { isOwn } from "@/lib/protocol/mempool/pool";
import { reportUnsendable } from "@/lib/validator/machine/mempool/submitters";
import type { Context, Feature, Handled } from "@/lib/validator/machine/state/context";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import { noteVoter } from "./absence";
import { endOvertaken } from "./ending";
import { historyObstacle } from "./historyHold";
import { greetReaders, pumpRequests } from "./requests";
import { renewSeating, reviewAsks } from "./seating";
import { announceHeight } from "./standIn";

export const SEAT_REQUESTS: Feature = {
  onFinal({ node, now }, { synced }, { height, signers }) {
    node.seating.decidedMs = now.monotonicMs;
    if (!synced) for (const seat of signers) noteVoter(node, finalTableAt(node, height), seat);
  },
  onSetChanged: renewSeating,
  onHandled: [reviewAfterBlock],
  obstacleTo(node, leaver) {
    const { bySeat, core, pool } = node;
    const awaited = leaver === core.seat ? [...bySeat.asks.values()].flatMap((ask) => ask.awaited ?? []) : [];
    const count = new Set(awaited.filter((id) => isOwn(pool, id))).size;
    const reason = `${countOf(count, "transaction")} that this validator has accepted must be final first`;
    return count > 0 ? { reason, stopsApproval: false } : historyObstacle(node, leaver);
  },
};

/**
 * Reviews the seat requests after each new block, because a newcomer must wait several blocks for approval, and that
 * wait may now be over.
 */
function reviewAfterBlock(context: Context, { height }: Handled): void {
  if (context.node.core.tip.height <= height) return;
  reviewAsks(context);
  announceHeight(context);
}

export const OPERATOR_REQUESTS: Feature = { onHandled: [reviewRequests] };

function reviewRequests(context: Context, { input, height, table }: Handled): void {
  const { node } = context;
  // React to a validator set change here and not in `onSetChanged`. `greetReaders` must tell the peers the new height,
  // and the consensus core enters that height only after `onSetChanged` has run.
  if (node.table !== table) {
    reportUnsendable(context);
    endOvertaken(node, table.from);
    greetReaders(context);
  }
  pumpRequests(context, node.core.tip.height > height || (input.type === "timer" && input.timer.type === "seating"));
}
