/**
 * B2: delays a validator set change that could freeze the bridge's contract on L1 (the portal).
 *
 * The portal accepts L2 states only if the bridge's committee of validators has signed them. After each validator set
 * change, the old committee must sign a handover that names the new committee. If too many members of the old committee
 * are gone, the handover cannot be signed, and the portal gets no more states. The portal can then be frozen as soon as
 * a deposit is overdue.
 */
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { votingSeats } from "@/lib/validator/machine/requests/absence";
import type { NodeState } from "@/lib/validator/machine/state/state";

const NOT_CAUGHT_UP =
  "the Ethereum chain's executor has not caught up, so it is unknown whether the bridge has followed the last change of the seats";

/**
 * Returns the reason why this validator must not approve a validator set change yet, or undefined if the bridge allows
 * the change. After each change, the bridge's old committee must sign a handover to the new committee. A change must
 * wait while the previous handover may be unfinished, or if too few validators could sign the next handover.
 * @param leaver the seat whose validator the change removes or replaces; null if the change adds a seat
 */
export function handoverObstacle(node: NodeState, leaver: Seat | null): string | undefined {
  const { table, execution } = node;
  if (table.params.evm?.l1 === undefined) return undefined;
  if (execution?.settledFrom === undefined) return NOT_CAUGHT_UP;
  if (execution.settledFrom < table.from)
    return "the bridge's committee has yet to sign its handover to the present validators";
  const key = leaver === null ? undefined : table.validators[leaver]?.signingKey;
  if (key === undefined || canVoteUnseated(table.params, key)) return undefined;
  const list = table.params.submitters === undefined ? "readers" : "submitters";
  return votingSeats(node).filter((seat) => seat !== leaver).length < table.q
    ? `the bridge's handover needs the vote of the validator that leaves, so an amendment must first add its key to the ${list}`
    : undefined;
}

/**
 * Returns the reason why this validator must not approve an amendment yet, or undefined. An amendment must wait if it
 * would lock out a former validator whose vote the unfinished handover may still need.
 */
export function lockoutObstacle({ table, sets, execution }: NodeState, amended: Params): string | undefined {
  if (table.params.evm?.l1 === undefined) return undefined;
  const settledFrom = execution?.settledFrom;
  // Seats change only after the previous handover, so only the last set with other members can still have to vote.
  const former = sets.findLast(({ seats }) => seats.some(({ signingKey }) => seatOf(table, signingKey) === null));
  if (former === undefined || former.from < (settledFrom ?? 0)) return undefined;
  const locksOut = (key: PublicKey): boolean =>
    seatOf(table, key) === null && canVoteUnseated(table.params, key) && !canVoteUnseated(amended, key);
  if (!former.seats.some(({ signingKey }) => locksOut(signingKey))) return undefined;
  return settledFrom === undefined
    ? NOT_CAUGHT_UP
    : "the amendment would lock out a former validator, whose vote the bridge's handover may still need";
}

/**
 * True if the validator with this key can still vote for the bridge's handover after it has lost its seat. To vote, it
 * must be allowed to read the chain and to submit transactions (P19, P42). If the table lists `submitters`, the key
 * must be on that list, which grants both rights. If the table lists only `readers`, the key must be on that list.
 */
export const canVoteUnseated = (params: Params, key: PublicKey): boolean =>
  (params.submitters ?? params.readers)?.includes(key) ?? true;
