/**
 * P41: ends the operator's requests. A request ends in these cases:
 * - The operator withdraws it.
 * - A later request replaces it.
 * - A finalized change of the validator set or parameters fulfils it or makes it obsolete. The change "overtakes" it.
 *
 * A motion is a request to amend the parameters or to remove a validator.
 */
import { type Amendment, amendedParams, NO_CHANGE } from "@/lib/protocol/chain/amendment";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { changeIdOf, changeIn, type TableChange } from "@/lib/protocol/chain/seatChange";
import type { Motion } from "@/lib/protocol/chain/standing";
import { type Decision, replaces, sharesSubject } from "@/lib/protocol/chain/subjects";
import { noteRequests, requestIdOf, requestsOf } from "@/lib/validator/machine/state/requestState";
import { finalTableAt, hasKey } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Request } from "@/lib/validator/records/requests";
import { retractRevival } from "./reviving";

/**
 * Ends the operator's request with this ID. If this validator has already signed an approval, or promised to follow a
 * revival plan (reviving.ts), that approval or promise stays valid.
 */
export function retract(node: NodeState, id: string): void {
  const { seating } = node;
  const request = requestsOf(seating).find((each) => requestIdOf(each) === id);
  if (request === undefined) return;
  if (request.type === "motion") seating.requests.motions.delete(id);
  if (request.type === "revive") retractRevival(node);
  // A handover of this validator's seat is stored as two requests, and ending either one ends both. `vouches` holds the
  // trust in the newcomer's keys, and `leaving` holds the request to leave.
  const key = request.type === "vouch" ? request.key : request.type === "leave" ? request.successor : undefined;
  if (key) seating.vouches.delete(key);
  if (key !== undefined && seating.leaving?.successor === key) Object.assign(seating, { leaving: null, own: null });
  noteRequests(seating);
}

export const replacedBy = ({ seating, table }: NodeState, later: Decision): Request[] =>
  requestsOf(seating).filter((earlier) => replaces(later, earlier, table.validators));

export function endReplaced(node: NodeState, later: Decision): void {
  for (const earlier of replacedBy(node, later)) retract(node, requestIdOf(earlier));
}

export function isFulfilled({ table }: NodeState, motion: Motion): boolean {
  if (motion.type === "remove") return seatOf(table, motion.key) === null;
  const amended = amendedParams(table.params, table.n, motion.amendment);
  return !amended.ok && amended.error === NO_CHANGE;
}

/**
 * Ends the operator's requests that a finalized change has fulfilled or made obsolete. Call this after a restart or a
 * validator set change.
 * @param since the first height of the validator set that was current at the previous check
 */
export function endOvertaken(node: NodeState, since: Height): void {
  const { table, seating, signingKey, sets } = node;
  const hasLeft = !hasKey(table.validators, signingKey) && sets.some(({ seats }) => hasKey(seats, signingKey));
  const newer = sets.filter(({ from }) => from > since);
  const seen = soleChangeSince(node, since);
  function isOver(request: Request): boolean {
    if (request.type === "vouch")
      return seatOf(table, request.key) !== null || newer.some(({ seats }) => hasKey(seats, request.key));
    if (request.type !== "motion") return false;
    const { motion } = request;
    const corrects = seating.requests.motions.get(requestIdOf(request))?.corrects ?? [];
    // End a motion once the table has the values that the motion asks for. But if the motion corrects an amendment that
    // this validator has signed, keep it until the next change is final. For example, the validator signs a change from
    // A to B, and its operator then asks for A again. The table still has A, but the change to B may yet become final.
    if (isFulfilled(node, motion)) return corrects.length === 0 || newer.length > 0;
    if (motion.type === "remove") return newer.some(({ seats }) => !hasKey(seats, motion.key));
    // End a motion to amend if another amendment of the same parameter has become final after height `since`.
    //
    // If this node cannot tell which change became final, `seen` is null. Then any new change ends the motion, provided
    // that the table has ever been amended. The parameters cannot show whether the change was an amendment, because an
    // amendment can leave them unchanged.
    if (seen === null) return newer.length > 0 && table.isAmended === true;
    if (corrects.includes(changeIdOf(table.networkId, seen))) return false;
    return seen.type === "amend" && sharesSubject(seen.amendment, motion.amendment);
  }
  for (const request of requestsOf(seating)) if (hasLeft || isOver(request)) retract(node, requestIdOf(request));
}

/**
 * If exactly one change separates the validator set at height `since` from the current set, returns that change.
 * Returns null otherwise, or if this node no longer has the change's block in memory.
 */
function soleChangeSince(node: NodeState, since: Height): TableChange | null {
  const { table } = node;
  const lastFinal = node.finalized.last;
  const change = lastFinal?.header.height === table.from - 1 ? changeIn(lastFinal.body[0])?.change : undefined;
  return change?.before === finalTableAt(node, since).setHash ? change : null;
}

/**
 * Migrates the amendment requests that version 1.2.0 stored, because that version did not end obsolete requests. Ends a
 * request if any final amendment has changed a parameter or key list that the request names. Even an amendment that is
 * older than the request counts, because the stored record does not show which came first.
 */
export function endAmendedSubjects(node: NodeState): void {
  const history = node.sets.map(({ from }) => finalTableAt(node, from).params);
  for (const [id, { motion }] of node.seating.requests.motions) {
    if (motion.type !== "amend") continue;
    if (history.some((after, at) => changesSubject(history[at - 1] ?? after, after, motion.amendment)))
      retract(node, id);
  }
}

const changesSubject = (before: Params, after: Params, { values, keys }: Amendment): boolean =>
  [...values.map(({ name }) => name), ...keys.map(({ list }) => list)].some(
    (name) => valueIn(before, name) !== valueIn(after, name),
  );

function valueIn(params: Params, name: string): string {
  const { evm } = params;
  const fields = name.startsWith("evm.") ? { ...evm, ...evm?.rules, rules: evm?.rules !== undefined } : params;
  return String(Object.entries(fields).find(([field]) => field === name.replace("evm.", ""))?.[1]);
}
