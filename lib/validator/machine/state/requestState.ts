/** P41, P43: the operator's motions and revival, and what all requests share: their expiry and their record in the store. */
import type { Bytes } from "@/lib/base/bytes";
import { fullBucket, type TokenBucket, type TokenRate } from "@/lib/base/tokenBucket";
import { type ChainConfig, seatOf } from "@/lib/protocol/chain/genesis";
import type { ChangeId, Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Approval, TableChange, VouchScope } from "@/lib/protocol/chain/seatChange";
import { type Motion, motionIdOf, type RevivalStanding, type Standing } from "@/lib/protocol/chain/standing";
import type { Request } from "@/lib/validator/records/requests";

export interface Requests {
  readonly release: string;
  /** By the motion's ID. */
  readonly motions: Map<string, HeldMotion>;
  /** The amendments that this validator has signed. They can become final even after a withdrawal. */
  signed: readonly Pick<OpenChange, "id" | "change">[];
  revival: RevivalStanding | null;
  /** True while the promise is being written. The peers must not learn of it yet. */
  isPromising: boolean;
  /** The round below which the requests of its operator let this validator follow a plan. */
  reach: number;
  /** The wall-clock time at which each request ends, by {@link requestIdOf}. */
  readonly expiries: Map<string, number>;
  /** True if the requests differ from those of the last write. */
  isChanged: boolean;
  /** The writes of requests that are not durable yet. */
  writes: number;
  /** What the peers were told last. */
  told: Standing | null;
  /** Limits the standings that differ only in their vouches to {@link VOUCH_NEWS_RATE}. */
  readonly vouchNews: TokenBucket;
  /** True while such a standing waits for that limit. */
  isVouchHeld: boolean;
  /** True if a request, a peer or a peer's standing has changed during this input. */
  needsReview: boolean;
}

/** The part of the seating state that holds requests. */
interface SeatingState {
  readonly vouches: ReadonlyMap<PublicKey, VouchScope>;
  readonly leaving: { readonly successor: PublicKey | null } | null;
  readonly requests: Requests;
}

export interface HeldMotion {
  readonly motion: Motion;
  /** The amendments on the same subject that this validator had signed when its operator asked. They do not end this motion. */
  readonly corrects: readonly ChangeId[];
  /** The change that carries out the motion at present; null while the motion is no valid change. */
  open: MotionChange | null;
}

/** A change whose approvals this node collects, for a seat request or for a motion (requests/approvals.ts). */
export interface OpenChange<Change extends TableChange = TableChange> {
  readonly id: ChangeId;
  readonly change: Change;
  readonly consent: Bytes;
  readonly approvals: Map<Seat, Approval>;
}

export interface MotionChange extends OpenChange {
  isSigning: boolean;
  txId: TxId | null;
  /** The tip at which this validator last decided whether to submit the change. */
  lookedAt: Height | null;
}

/** P23: a changed standing costs 51 messages at each peer, so a script that vouches in a loop would delay this validator's votes. */
export const VOUCH_NEWS_RATE: TokenRate = { burst: 8, perSecond: 1 };

export const createRequests = (release: string): Requests => ({
  release,
  motions: new Map(),
  signed: [],
  revival: null,
  isPromising: false,
  reach: 0,
  expiries: new Map(),
  isChanged: false,
  writes: 0,
  told: null,
  vouchNews: fullBucket(),
  isVouchHeld: false,
  needsReview: false,
});

/** An operator withdraws a request by this ID. */
export function requestIdOf(request: Request): string {
  if (request.type === "vouch") return `vouch-${request.key}`;
  if (request.type === "motion") return motionIdOf(request.motion);
  return request.type === "leave" ? "hand-over" : "revive";
}

const DAY_MS = 86_400_000;

/** A standby validator waits for a failure, which may take long. */
export const lifetimeMsOf = (request: Request): number =>
  (request.type === "vouch" && request.scope === "any" ? 365 : 7) * DAY_MS;

export const requestsOf = ({ vouches, leaving, requests }: SeatingState): Request[] => [
  ...[...vouches].map(([key, scope]): Request => ({ type: "vouch", key, scope })),
  ...(leaving === null ? [] : [{ type: "leave" as const, ...leaving }]),
  ...[...requests.motions.values()].map(({ motion }): Request => ({ type: "motion", motion })),
  ...(requests.revival === null ? [] : [{ type: "revive" as const, ...requests.revival }]),
];

/** Call after any change of a request. @param renewed the operator has just made this request */
export function noteRequests({ requests }: SeatingState, renewed?: Request): void {
  if (renewed !== undefined) requests.expiries.delete(requestIdOf(renewed));
  requests.isChanged = true;
  requests.needsReview = true;
}

export const motionChangesOf = ({ requests }: SeatingState): MotionChange[] =>
  [...requests.motions.values()].flatMap(({ open }) => open ?? []);

export const motionChangeOf = (seating: SeatingState, id: ChangeId): MotionChange | undefined =>
  motionChangesOf(seating).find((open) => open.id === id);

/** A node keeps one approval for each validator: the first one, unless a manual approval (`vouched`) follows an automatic one. */
export function isNewApproval({ approvals }: OpenChange, { seat, vouched }: Omit<Approval, "signature">): boolean {
  const held = approvals.get(seat);
  return held === undefined || (vouched && !held.vouched);
}

/**
 * A vouch for one seat follows that seat's validator to its new number. Returns null if that validator has left, or if the vouch
 * was for an additional seat and the number of seats has changed.
 */
export function scopeAfter(
  scope: VouchScope,
  before: Pick<ChainConfig, "validators">,
  table: ChainConfig,
): VouchScope | null {
  if (typeof scope !== "number") return scope;
  const owner = before.validators[scope];
  return owner === undefined ? (scope === table.n ? scope : null) : seatOf(table, owner.signingKey);
}

/** The newcomers that this operator has vouched for, or has named as the successor. */
export const vouchedKeys = ({ vouches, leaving }: SeatingState): PublicKey[] => [
  ...new Set([...vouches.keys(), ...(leaving?.successor ? [leaving.successor] : [])]),
];
