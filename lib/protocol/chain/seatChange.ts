/**
 * P29: a change of the validator set is a transaction in a reserved namespace. The change takes effect after its block
 * on two conditions: it is the block's first transaction, and it carries approvals from exactly a quorum of the current
 * set. Otherwise it counts as an ordinary transaction, so an invalid change never makes a block invalid.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import { type Amendment, amendmentPart, appliedParams } from "./amendment";
import { codec, fixedBytes, flag, listUpTo, literal, struct, u8, u64, union } from "./codec";
import type { ChainConfig } from "./genesis";
import {
  type ChangeId,
  changeIdPart,
  type Height,
  idOf,
  type NetworkId,
  type Seat,
  type SetHash,
  setHashPart,
} from "./ids";
import { pack } from "./packing";
import { validateSeatCount } from "./params";
import { TRANSACTION_VERSION, type Transaction } from "./transaction";
import { SEATS_MAX, type Validator, type ValidatorSet, validateSeats, validatorPart } from "./validatorSet";
import type { SignatureCheck } from "./votes";

/** The namespace of the transactions that change the validator set or the parameters. It is the highest namespace. */
export const CHANGES_NAMESPACE = 0xffff_ffff;

export type SeatChange =
  /** The newcomer takes over `seat`. */
  | (Change & { readonly type: "replace"; readonly newcomer: Validator })
  /** The newcomer gets the new last seat. */
  | (Change & { readonly type: "add"; readonly newcomer: Validator })
  /** The validator in `seat` is removed, and the validator in the last seat moves to `seat`. */
  | (Change & { readonly type: "remove" });

/**
 * P40: a change of the table's parameters. Unlike a `SeatChange`, it is never sent to peers in a request for approvals
 * (an `ask` message), because each validator builds the change itself from the operators' requests.
 */
export interface AmendChange extends Omit<Change, "seat"> {
  readonly type: "amend";
  readonly amendment: Amendment;
}

export type TableChange = SeatChange | AmendChange;

interface Change {
  /** The hash of the validator set before the change. Approvals sign it, so they cannot be replayed against another set. */
  readonly before: SetHash;
  /** The change takes effect only if it is included in a block at or below this height. */
  readonly until: Height;
  readonly seat: Seat;
}

export interface Approval {
  readonly seat: Seat;
  /**
   * True if the approving validator's operator has declared that it trusts the newcomer's keys (P31). False if the
   * validator approves a replacement only because the seat's current holder is absent or hands the seat over. Always
   * true for removals and amendments.
   */
  readonly vouched: boolean;
  readonly signature: Bytes;
}

/** The payload of a change's transaction: the change, and the signatures that it needs to take effect. */
export interface ApprovedChange {
  readonly change: TableChange;
  /**
   * The newcomer's signature, by which it agrees to take the seat. {@link NO_CONSENT} if the change has no newcomer.
   */
  readonly consent: Bytes;
  /** The approvals of exactly a quorum, in ascending order of their seats. */
  readonly approvals: readonly Approval[];
}

const common = { before: setHashPart, until: u64, seat: u8 };

const seatChanges = {
  replace: [
    1,
    struct<Extract<SeatChange, { type: "replace" }>>({ type: literal("replace"), ...common, newcomer: validatorPart }),
  ],
  add: [2, struct<Extract<SeatChange, { type: "add" }>>({ type: literal("add"), ...common, newcomer: validatorPart })],
  remove: [3, struct<Extract<SeatChange, { type: "remove" }>>({ type: literal("remove"), ...common })],
} as const;

export const seatChangePart = union<SeatChange>(seatChanges);

export const tableChangePart = union<TableChange>({
  ...seatChanges,
  amend: [
    4,
    struct<AmendChange>({ type: literal("amend"), before: setHashPart, until: u64, amendment: amendmentPart }),
  ],
});

const CONSENT_BYTES = 64;
/** The all-zero placeholder for `consent` in a change that has no newcomer. */
export const NO_CONSENT: Bytes = new Uint8Array(CONSENT_BYTES);

const approvalPart = struct<Approval>({ seat: u8, vouched: flag, signature: fixedBytes(64) });

const approvedChangeCodec = codec(
  "approved change",
  struct<ApprovedChange>({
    change: tableChangePart,
    consent: fixedBytes(CONSENT_BYTES),
    approvals: listUpTo(SEATS_MAX, approvalPart),
  }),
);

export const changeIdOf = (networkId: NetworkId, change: TableChange): ChangeId =>
  idOf<ChangeId>("rt/change/v1", fromHex(networkId), pack(tableChangePart, change));

/** The bytes that a newcomer signs to agree to the change that gives it a seat. */
export const consentBytes = (id: ChangeId): Bytes => concatBytes(ascii("rt/consent/v1"), fromHex(id));

/** The bytes that a validator signs to approve a change. */
export const approvalBytes = (id: ChangeId, { seat, vouched }: Omit<Approval, "signature">): Bytes =>
  concatBytes(ascii("rt/approve/v1"), fromHex(id), Uint8Array.of(seat, vouched ? 1 : 0));

/**
 * P31: an operator vouches for a newcomer by declaring that it trusts the newcomer's keys. The scope says for which
 * seats that declaration holds:
 * - `"handover"`: any seat that its current validator voluntarily hands over to the newcomer.
 * - `"any"`: the same, and also the seat of any absent validator.
 * - A number: only that seat.
 */
export type VouchScope = Seat | "handover" | "any";

/**
 * How many of a change's approvals must have `vouched` set. The result is 2q − n, the smallest number of faulty
 * validators that could fork the chain (P2). A table of 4 needs 2.
 */
export const vouchersNeeded = ({ n, q }: Pick<ChainConfig, "n" | "q">): number => 2 * q - n;

/**
 * The validator set after a change that is final at this height.
 * @param change must have passed {@link validateChange}
 */
export function changedSet(table: ChainConfig, change: TableChange, height: Height): ValidatorSet {
  const { validators, params, n, isAmended } = table;
  const from = height + 1;
  if (change.type !== "amend") return { from, seats: changedSeats(table, change), ...(isAmended && { params }) };
  const amended = appliedParams(params, n, change.amendment);
  assert(amended.ok, "the amendment is valid");
  return { from, seats: validators, params: amended.value };
}

function changedSeats({ validators }: ChainConfig, change: SeatChange): readonly Validator[] {
  switch (change.type) {
    case "replace":
      return validators.map((seat, i) => (i === change.seat ? change.newcomer : seat));
    case "add":
      return [...validators, change.newcomer];
    case "remove": {
      const last = validators.at(-1) as Validator;
      return validators.slice(0, -1).map((seat, i) => (i === change.seat ? last : seat));
    }
  }
}

/** Why a change cannot take effect in a block of this height, regardless of its approvals; undefined if it can. */
export function validateChange(table: ChainConfig, change: TableChange, height: Height): string | undefined {
  const { n, setHash, params } = table;
  if (change.before !== setHash) return `got a change of set ${change.before}, want ${setHash}`;
  if (height > change.until) return `got a change until height ${change.until}, want at least ${height}`;
  if (change.type === "amend") {
    const amended = appliedParams(params, n, change.amendment);
    return amended.ok ? undefined : amended.error;
  }
  const isThere = change.type === "add" ? change.seat === n : change.seat < n;
  if (!isThere) return `got seat ${change.seat}, want ${change.type === "add" ? n : `one below ${n}`}`;
  const seats = changedSeats(table, change);
  return validateSeats(seats) ?? validateSeatCount(params, seats.length);
}

/**
 * P31: the messages that peers exchange about changes. `ask` requests approvals for a change, and carries the
 * newcomer's consent. `approval` is one validator's approval of a change. `invite` tells a newcomer that the sender
 * would approve a request for this seat.
 */
export type SeatMessage =
  | { readonly type: "ask"; readonly change: SeatChange; readonly consent: Bytes }
  | { readonly type: "approval"; readonly id: ChangeId; readonly approval: Approval }
  | { readonly type: "invite"; readonly seat: Seat };

type Member<K extends SeatMessage["type"]> = Extract<SeatMessage, { type: K }>;

export const seatMembers = {
  ask: [
    64,
    struct<Member<"ask">>({ type: literal("ask"), change: seatChangePart, consent: fixedBytes(CONSENT_BYTES) }),
  ],
  approval: [65, struct<Member<"approval">>({ type: literal("approval"), id: changeIdPart, approval: approvalPart })],
  invite: [66, struct<Member<"invite">>({ type: literal("invite"), seat: u8 })],
} as const;

/**
 * A change of the validator set or the parameters, read from a block's first transaction. Its signatures are not
 * verified yet; `checks` lists them. If they are all valid, `set` takes effect after the block.
 */
export interface PendingChange {
  readonly set: ValidatorSet;
  readonly checks: readonly SignatureCheck[];
}

/**
 * Reads a change of the validator set from a block's first transaction, and checks everything except its signatures.
 * Returns the new set with the signatures that are left to verify, or null if there is no change or a check fails.
 * @param height the block's height
 */
export function pendingChange(
  table: ChainConfig,
  height: Height,
  first: Transaction | undefined,
): PendingChange | null {
  const approved = table.setHash === null ? null : changeIn(first);
  if (approved === null) return null;
  const { change, consent, approvals } = approved;
  if (validateChange(table, change, height) !== undefined || !isQuorum(table, approvals)) return null;
  const id = changeIdOf(table.networkId, change);
  const checks = approvals.map((approval) => approvalCheck(table, id, approval));
  if ("newcomer" in change) checks.push(consentCheck(change.newcomer, id, consent));
  else if (!equalBytes(consent, NO_CONSENT)) return null;
  return { set: changedSet(table, change, height), checks };
}

/** The change that a transaction encodes, unchecked; null if it encodes none. */
export function changeIn(tx: Transaction | undefined): ApprovedChange | null {
  if (tx?.namespace !== CHANGES_NAMESPACE) return null;
  const decoded = approvedChangeCodec.decode(tx.payload);
  return decoded.ok ? decoded.value : null;
}

/**
 * True if the approvals are from exactly a quorum of distinct seats, in ascending order, and at least
 * {@link vouchersNeeded} of them have `vouched` set.
 */
export function isQuorum(table: ChainConfig, approvals: readonly Approval[]): boolean {
  const { n, q } = table;
  if (approvals.length !== q) return false;
  if (approvals.some(({ seat }, i) => seat >= n || (i > 0 && seat <= (approvals[i - 1] as Approval).seat)))
    return false;
  return approvals.filter(({ vouched }) => vouched).length >= vouchersNeeded(table);
}

/** The signature check for an approval. The approval's seat must be below n. */
export const approvalCheck = ({ validators }: ChainConfig, id: ChangeId, approval: Approval): SignatureCheck => ({
  key: fromHex((validators[approval.seat] as Validator).signingKey),
  bytes: approvalBytes(id, approval),
  signature: approval.signature,
});

export const consentCheck = ({ signingKey }: Validator, id: ChangeId, signature: Bytes): SignatureCheck => ({
  key: fromHex(signingKey),
  bytes: consentBytes(id),
  signature,
});

/**
 * Builds the transaction that carries an approved change.
 * @param salt gives the transaction a different ID. A change can become final without taking effect, for example if it
 * is not the first transaction of its block. It must then be submitted again, and without a new salt it would be
 * refused as a duplicate.
 */
export const changeTransaction = (approved: ApprovedChange, salt: Bytes = new Uint8Array(0)): Transaction => ({
  version: TRANSACTION_VERSION,
  namespace: CHANGES_NAMESPACE,
  salt,
  payload: approvedChangeCodec.encode(approved),
});
