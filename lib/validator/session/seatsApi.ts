/**
 * `window.roundtable.seats`: who has which seat, how seats change hands (P31), and the operator's other requests (P41).
 * The page's own buttons call the same functions.
 */

import { numberIn } from "@/lib/base/pasted";
import { ok } from "@/lib/base/result";
import { NodeError } from "@/lib/client/nodeError";
import { readSigningKey } from "@/lib/protocol/chain/identityLine";
import type { Height, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { type VouchScope, vouchersNeeded } from "@/lib/protocol/chain/seatChange";
import { type Motion, motionIdOf } from "@/lib/protocol/chain/standing";
import { type AmendmentInput, changesOf, readAmendment } from "@/lib/trace/amendments";
import { amendmentWarnings } from "@/lib/trace/texts/amendmentWarnings";
import { endingLines, lossOf, replacedIn, revivalOutlook } from "@/lib/trace/texts/requestText";
import { canChange, canShrink, handOverEffect, soleSuccessor, vouchEffect } from "@/lib/trace/texts/seatChoices";
import type { AwayView, RequestView, StandInView, TableView, ValidatorView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { parseKey, parseSeat, WrongArgument } from "./arguments";
import type { SeatCommands } from "./seatCommands";
import type { Session } from "./session";

export interface Seats {
  /**
   * Lists the current validators, the newcomers (observers that are waiting for a seat), and the absent validators.
   *
   * @returns A `SeatList`, or null while the table is in the lobby.
   */
  list(): SeatList | null;
  /**
   * Makes this tab a newcomer. A newcomer can receive a seat when the seat's owner has been absent for a long time or
   * hands the seat over, or when a quorum assigns a seat.
   *
   * @returns A promise that resolves when the tab has rejoined the table as a newcomer.
   * @throws `fixed-seats` if the table's validator set cannot change.
   * @throws `seated` if this tab already has a seat.
   */
  standIn(): Promise<void>;
  /**
   * Declares that this validator trusts a newcomer, and for which seat. The call replaces an earlier vouch for that
   * newcomer, and an earlier vouch or removal for that seat, but cannot withdraw an approval that the validator has already signed.
   *
   * @example
   * const [eve] = roundtable.seats.list().standIns;
   * roundtable.seats.vouch(eve.signingKey, 1);
   * @param signingKey The signing key of a newcomer, from `seats.list().standIns`. On a table with `readers`, a newcomer
   * appears in that list only after a vouch, so any key is accepted.
   * @param seat Optional. A number approves giving that seat, and no other, to the newcomer. To add a seat, pass the
   * current number of seats. `"handover"`, the default, covers only a seat that its validator hands to the newcomer.
   * `"any"` also covers the seat of any absent validator.
   * @returns A promise that resolves when the vouch is stored. The errors below are thrown at once.
   * @throws `no-seat` if this tab has no seat.
   * @throws `unknown-key` if no newcomer has this key.
   * @throws `out-of-range` if `seat` is greater than the number of seats.
   */
  vouch(signingKey: string, seat?: VouchScope): Promise<void>;
  /**
   * Gives up this tab's seat permanently, to one newcomer or for removal.
   *
   * @param successor Optional. The signing key of the newcomer that gets the seat, for which this validator thereby
   * vouches, or `"remove"` to remove the seat. Default: the only waiting newcomer, or `"remove"` if none is waiting.
   * @returns A promise that resolves when the handover is stored. The errors below are thrown at once.
   * @throws `fixed-seats` if the table's validator set cannot change.
   * @throws `no-seat` if this tab has no seat.
   * @throws `unknown-key` if no newcomer has this key.
   * @throws `no-successor` if the call must name a successor, because several newcomers are waiting or the table needs
   * the seat.
   */
  handOver(successor?: string): Promise<void>;
  /**
   * Asks for an amendment, which takes effect when a quorum of operators has asked for the same one. `view().agenda.motions`
   * shows who has, and `view().table.params` has the values in effect. The request replaces this validator's earlier ones on
   * the same parameter or key, even if it asks for the present values. A final amendment ends such requests at every validator.
   *
   * @param changes An `AmendmentInput`. The names and limits are those of `roundtable amend`.
   * @returns The request's `id`, the IDs of the requests that it has `replaced`, and the `warnings` that `roundtable amend`
   * prints, when the request is stored.
   * @throws `refused` if the amendment is invalid, or neither changes nor replaces anything.
   * @throws `no-seat` if this tab has no seat.
   */
  amend(
    changes: AmendmentInput,
  ): Promise<{ readonly id: string; readonly replaced: readonly string[]; readonly warnings: readonly string[] }>;
  /**
   * Asks for the removal of a validator, which needs a quorum of operators, but not that validator's consent.
   *
   * @param validator The validator's signing key or public identity.
   * @returns The request's `id`, when the request is stored.
   * @throws `unknown-key` if the table has no such validator.
   * @throws `refused` if the table cannot lose a seat.
   * @throws `no-seat` if this tab has no seat.
   */
  remove(validator: string): Promise<{ readonly id: string }>;
  /**
   * Withdraws one of this validator's requests. An approval that the validator has already signed stays valid.
   *
   * @param id An `id` from `view().agenda.requests`.
   * @returns A promise that resolves when the withdrawal is stored.
   * @throws `unknown-request` if this validator has no such request.
   */
  withdraw(id: string): Promise<void>;
  /**
   * Asks for the revival of a stuck table (`view().agenda.stuck`), which has lost too many stores for a quorum. The table continues
   * after `view().tip` when all operators have asked for the same revival.
   *
   * @param without Optional. Up to n − q validators that take no part, each as a signing key, public identity or seat.
   * @param options Optional. `{ acceptLoss: true }` accepts that final transactions after `view().tip` may be undone.
   * @returns A promise that resolves when the request is stored.
   * @throws `too-few-stores` if too few stores survive to guarantee every final block, unless `acceptLoss` is true.
   * @throws `refused` if the table is not stuck, or if `without` names too many validators.
   * @throws `unknown-key` if the table has no such validator.
   * @throws `no-seat` if this tab has no seat.
   */
  revive(without?: readonly (string | number)[], options?: { readonly acceptLoss?: boolean }): Promise<void>;
}

/** The result of `seats.list()`. */
export interface SeatList {
  /** The first height that the current validator set decides. */
  readonly from: Height;
  /** The current validators, in seat order. */
  readonly seats: readonly { readonly seat: Seat; readonly name: string; readonly signingKey: PublicKey }[];
  /** The observers that are waiting for a seat, each with its `signingKey`, and with `vouchedFor` after a vouch. */
  readonly standIns: readonly StandInView[];
  /** The validators that this tab considers absent, each as `{ seat, sinceMs }`. */
  readonly away: readonly AwayView[];
  /** The number of validators that must vouch for a newcomer before it can receive a seat. */
  readonly vouchersNeeded: number;
}

export function createSeats({ store, seats }: Session): Seats {
  const view = () => store.getState().view;
  async function move(motion: Motion): Promise<{ readonly id: string }> {
    await seats.request({ type: "motion", motion });
    return { id: motionIdOf(motion) };
  }
  return {
    list: () => seatListOf(view()),
    async standIn() {
      mustChange(view());
      const { seat } = view();
      if (seat !== null) throw new NodeError("seated", `got a tab that has seat ${seat}, want one without`);
      await seats.standIn();
    },
    vouch: (signingKey, seat) => planVouch(view(), signingKey, seat).perform(seats),
    handOver: (successor) => planHandOver(view(), successor).perform(seats),
    async amend(changes) {
      const amendment = readAmendment(changes);
      if (!amendment.ok) throw new WrongArgument(amendment.error);
      const motion = { type: "amend", amendment: amendment.value } as const;
      const replaced = replacedIn(view(), { type: "motion", motion }).map(({ id }) => id);
      const checked = changesOf(tableOf(view()), amendment.value, replaced.length > 0);
      if (!checked.ok) throw new NodeError("refused", checked.error);
      const warnings = amendmentWarnings(checked.value);
      return { ...(await move(motion)), replaced, warnings };
    },
    async remove(validator) {
      const key = readSigningKey(String(validator));
      if (!key.ok) throw new WrongArgument(key.error);
      return move({ type: "remove", key: validatorKey(tableOf(view()), key.value) });
    },
    withdraw: async (id) => void (await seats.withdraw(String(id))),
    async revive(without = [], options) {
      await seats.request(revivalRequest(view(), [without].flat(), options?.acceptLoss === true));
    },
  };
}

/** @throws as {@link Seats.revive} does */
function revivalRequest(view: View, absent: readonly unknown[], acceptsLoss: boolean): RequestView {
  const { table } = seated(view);
  const without = absent.map((validator) => validatorKey(table, validator));
  // The worker may find the table stuck before the view says which stores are lost.
  if (!view.agenda.stuck && !view.agenda.weakened)
    throw new NodeError("refused", "got a table that is not stuck, want one that lost stores keep from a quorum");
  const loss = lossOf(revivalOutlook(table, view, without), view.tip);
  if (loss !== null && !acceptsLoss)
    throw new NodeError(loss.code, `${loss.detail}. ${loss.remedy}. To revive it anyway, pass { acceptLoss: true }`);
  return { type: "revive", tipId: view.tip.id, without };
}

export function seatListOf({ table, seatedFrom, standIns, away }: View): SeatList | null {
  if (table === null) return null;
  const seats = table.validators.map(({ name, signingKey }, seat) => ({ seat, name, signingKey }));
  return { from: seatedFrom, seats, standIns, away, vouchersNeeded: vouchersNeeded(table) };
}

/** The key of the validator with this signing key, public identity or seat. @throws `unknown-key` */
export function validatorKey({ validators }: TableView, given: unknown): PublicKey {
  const key = readSigningKey(String(given));
  const seat = key.ok ? validators.findIndex(({ signingKey }) => signingKey === key.value) : numberIn(String(given));
  if (seat === null)
    throw new WrongArgument(`got ${String(given).slice(0, 80)}, want a signing key, a public identity or a seat`);
  const found = validators[seat];
  if (found !== undefined) return found.signingKey;
  throw new NodeError("unknown-key", `got ${key.ok ? `key ${key.value}` : `seat ${seat}`}, want a current validator`);
}

/** A vouch or a handover that has been checked, and has had no effect yet. */
export interface SeatPlan {
  /** All that `perform` commits the validator to, in sentences. */
  readonly effect: string;
  perform(seats: SeatCommands): Promise<void>;
}

/** @throws as {@link Seats.vouch} does */
export function planVouch(view: View, signingKey: unknown, given: unknown = "handover"): SeatPlan {
  const [key, scope] = [
    parseKey(signingKey),
    given === "handover" || given === "any" ? given : parseSeat(given),
  ] as const;
  const { table, seat } = seated(view);
  const newcomer = newcomerWith(view, key);
  if (typeof scope === "number" && scope > table.n)
    throw new NodeError("out-of-range", `got seat ${scope}, want at most ${table.n}`);
  const effect = [vouchEffect(table, seat, newcomer, scope), ...endingLines(view, { type: "vouch", key, scope })].join(
    " ",
  );
  return { effect, perform: (seats) => seats.vouch(key, scope) };
}

/** @throws as {@link Seats.handOver} does */
export function planHandOver(view: View, named?: unknown): SeatPlan {
  mustChange(view);
  const { table, seat } = seated(view);
  if (named !== undefined && named !== "remove") return planVouch(view, named, seat);
  const found = named === "remove" ? ok(null) : soleSuccessor(view);
  if (!found.ok) throw new NodeError("no-successor", found.error);
  const successor = found.value;
  if (successor === null && !canShrink(table))
    throw new NodeError(
      "no-successor",
      `got a handover without a successor, want a waiting newcomer: a table of ${table.n} cannot remove a seat`,
    );
  // The user has not named this newcomer, so the handover is no vouch.
  const perform = (seats: SeatCommands) => seats.handOver(successor?.signingKey ?? null);
  return { effect: handOverEffect(table, seat, successor), perform };
}

export function tableOf({ table }: View): TableView {
  if (table === null) throw new NodeError("not-started", "got a request before the table has started");
  return table;
}

function mustChange(view: View): void {
  if (!canChange(tableOf(view)))
    throw new NodeError("fixed-seats", "got a table with a fixed validator set, want one that allows changes");
}

function seated({ table, seat }: View): { readonly table: TableView; readonly seat: Seat } {
  if (table === null || seat === null)
    throw new NodeError("no-seat", "got a tab without a seat, want one of a validator");
  return { table, seat };
}

function newcomerWith({ standIns, table }: View, key: PublicKey): ValidatorView {
  const newcomer = standIns.find(({ signingKey }) => signingKey === key);
  if (newcomer !== undefined) return newcomer;
  // P42: a newcomer can ask for a seat only after it has read the chain, for which it needs a vouch.
  if (table?.params.readers !== undefined && !table.validators.some(({ signingKey }) => signingKey === key))
    return { name: "a newcomer", signingKey: key };
  throw new NodeError("unknown-key", `got key ${key}, want the key of a candidate that is waiting for a seat`);
}
