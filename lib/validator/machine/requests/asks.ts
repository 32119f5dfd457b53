/**
 * P31: decides which seat requests ("asks") a validator keeps in its bounded list. Any peer can send fake requests: it
 * can request seats for freshly generated keys, or request the removal of a seat, which needs no signature. Fake
 * requests must not evict a request that could be approved.
 */
import type { SeatChange } from "@/lib/protocol/chain/seatChange";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import { ASKS_MAX, type SeatRequest } from "@/lib/validator/machine/state/seatingState";
import type { Neighbour, NodeState } from "@/lib/validator/machine/state/state";

/** True if the peer that delivered this seat request is also the request's author. */
export const isAskedBy = (peer: Neighbour | undefined, change: SeatChange): boolean =>
  change.type === "remove" ? peer?.seat === change.seat : peer?.key === change.newcomer.signingKey;

/**
 * Identifies a newcomer by its signing key and its VRF key together. Validators approve a newcomer only after they have
 * known its keys for several blocks, and changing either key restarts that wait. A newcomer therefore cannot look at
 * the current random seed and then pick a key that would bias the selection of proposers.
 */
export const keysOf = ({ signingKey, vrfKey }: Validator): string => `${signingKey}/${vrfKey}`;

/** Stores a new seat request. If the list is full, first evicts the lowest-priority request (the oldest, on a tie). */
export function keepAsk(node: NodeState, ask: SeatRequest): void {
  const { asks } = node.bySeat;
  const { knownSince } = node.seating;
  if (asks.size >= ASKS_MAX) {
    const [least] = [...asks.values()].sort((a, b) => priorityOf(node, a) - priorityOf(node, b));
    if (least !== undefined) asks.delete(least.id);
  }
  asks.set(ask.id, ask);
  if (ask.change.type === "remove" || knownSince.has(keysOf(ask.change.newcomer))) return;
  knownSince.set(keysOf(ask.change.newcomer), node.core.tip.height);
  if (knownSince.size <= 2 * ASKS_MAX) return;
  const asking = new Set(newcomersOf(node).map(keysOf));
  const oldest = [...knownSince.keys()].find((keys) => !asking.has(keys));
  if (oldest !== undefined) knownSince.delete(oldest);
}

/** Returns all newcomers that have requested a seat, in the order of their requests. */
export const newcomersOf = ({ bySeat }: NodeState): readonly Validator[] =>
  [...bySeat.asks.values()].flatMap(({ change }) => (change.type === "remove" ? [] : [change.newcomer]));

const isLinked = ({ peers }: NodeState, { signingKey }: Validator): boolean =>
  [...peers.values()].some(({ key }) => key === signingKey);

/**
 * Returns the priority of a seat request, which decides which request is evicted when there are too many. A request
 * that is harder to fake ranks higher. For example, a request ranks higher if its newcomer is connected to this node.
 * Forwarding many fake requests is cheap, but opening a connection for each of them is not.
 */
function priorityOf(node: NodeState, { id, change, approvals }: SeatRequest): number {
  const { own, vouches, leaving } = node.seating;
  if (own?.id === id) return 5;
  // Rank the request mainly by signals that a single faulty validator cannot forge:
  // - A removal ranks higher if the validator being removed has approved it.
  // - A request to join ranks higher if this node's operator trusts the newcomer, or if the newcomer is connected to
  //   this node.
  // A `vouched` approval says that the approver's operator trusts the newcomer. Such approvals add only 1 in total,
  // because a single faulty validator can sign one.
  if (change.type === "remove") return approvals.has(change.seat) ? 3 : 0;
  if (vouches.has(change.newcomer.signingKey) || leaving?.successor === change.newcomer.signingKey) return 4;
  const vouched = [...approvals.values()].some((approval) => approval.vouched) ? 1 : 0;
  return (isLinked(node, change.newcomer) ? 2 : 0) + vouched;
}
