/**
 * P41, P43: the state of the requests that this node's operator has made. There are four kinds of request:
 * - A motion asks to change the parameters (an amendment), or to remove a validator.
 * - A revival restarts a stuck table.
 * - A vouch declares that the operator trusts a newcomer.
 * - A request to leave gives up this validator's seat.
 *
 * This file holds the motions, the revival, and the expiry times of all four kinds. seatingState.ts holds the vouches
 * and the request to leave. A node announces its operator's requests to its peers in a message called a standing.
 */
import type { Bytes } from "@/lib/base/bytes";
import { fullBucket, type TokenBucket, type TokenRate } from "@/lib/base/tokenBucket";
import { type ChainConfig, seatOf } from "@/lib/protocol/chain/genesis";
import type { ChangeId, Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Approval, TableChange, VouchScope } from "@/lib/protocol/chain/seatChange";
import { type Motion, motionIdOf, type RevivalStanding, type Standing } from "@/lib/protocol/chain/standing";
import type { Request } from "@/lib/validator/records/requests";

export interface Requests {
  readonly release: string;
  /** This operator's motions (requests to change the parameters or to remove a validator), by motion ID. */
  readonly motions: Map<string, HeldMotion>;
  /**
   * The parameter changes (amendments) that this validator has signed. A signature cannot be taken back, so these
   * changes can become final even after the operator has withdrawn the request for them.
   */
  signed: readonly Pick<OpenChange, "id" | "change">[];
  revival: RevivalStanding | null;
  /**
   * True while this validator is storing its promise to follow a plan for restarting a stuck table (a revival). The
   * validator must not announce the promise to its peers before the promise is on disk.
   */
  isPromising: boolean;
  /**
   * Limits the round number at which a revival may restart the table, so that a faulty validator cannot use up a
   * height's rounds. The limit rises each time the operator requests a revival (requests/reviving.ts).
   *
   * Rounds are grouped into eras (era.ts), and the same number serves as a limit in two units:
   * - in eras, it limits how many eras a revival skips
   * - in rounds, it limits how far the revival's round is from the start of its era
   */
  reach: number;
  /** The wall-clock time at which each request ends, by {@link requestIdOf}. */
  readonly expiries: Map<string, number>;
  /** True if the requests have changed since the node last wrote them to the store. */
  isChanged: boolean;
  /** The number of writes of requests that are not durable yet. */
  writes: number;
  /** The last standing that this node sent to its peers, or null if it has sent none. */
  told: Standing | null;
  /** Limits how often the node sends a new standing if only the vouches have changed ({@link VOUCH_NEWS_RATE}). */
  readonly vouchNews: TokenBucket;
  /** True while the rate limiter `vouchNews` delays the announcement of changed vouches. */
  isVouchHeld: boolean;
  /**
   * True if the node must re-evaluate the requests at the end of the current input. Set, for example, when a request or
   * a peer changes, or when a peer announces its own operator's requests.
   */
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
  /**
   * The IDs of earlier parameter changes (amendments) that this validator has signed, and that this motion is meant to
   * override. A motion normally ends when any amendment of the same parameter becomes final. An amendment in this list
   * does not end the motion.
   *
   * For example, the operator asks to set a parameter to 5, this validator signs that amendment, and the operator then
   * asks for 7. If the amendment to 5 still becomes final, the motion for 7 stays open.
   */
  readonly corrects: readonly ChangeId[];
  /** The change that would carry out the motion now; null while the motion does not amount to a valid change. */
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
  /**
   * The tip's height when this validator last checked whether to submit this change as a transaction; null before the
   * first check. The validator checks at most once per height.
   */
  lookedAt: Height | null;
}

/**
 * P23: limits how often a node tells its peers that its vouches have changed. A peer's rate limiter counts each such
 * announcement as 51 messages. A flood of announcements would therefore make the peers delay this validator's votes.
 */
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

/** Returns the ID with which an operator can withdraw this request. */
export function requestIdOf(request: Request): string {
  if (request.type === "vouch") return `vouch-${request.key}`;
  if (request.type === "motion") return motionIdOf(request.motion);
  return request.type === "leave" ? "hand-over" : "revive";
}

const DAY_MS = 86_400_000;

/**
 * Returns how long a request lasts. A vouch for any seat lasts much longer than other requests, because it is for a
 * standby validator, which may wait a long time for a failure.
 */
export const lifetimeMsOf = (request: Request): number =>
  (request.type === "vouch" && request.scope === "any" ? 365 : 7) * DAY_MS;

export const requestsOf = ({ vouches, leaving, requests }: SeatingState): Request[] => [
  ...[...vouches].map(([key, scope]): Request => ({ type: "vouch", key, scope })),
  ...(leaving === null ? [] : [{ type: "leave" as const, ...leaving }]),
  ...[...requests.motions.values()].map(({ motion }): Request => ({ type: "motion", motion })),
  ...(requests.revival === null ? [] : [{ type: "revive" as const, ...requests.revival }]),
];

/**
 * Marks the requests as changed, so that the node stores them, acts on them and announces them to its peers. Call this
 * function after any change of a request.
 * @param renewed a request that the operator has just made, and whose lifetime therefore starts again
 */
export function noteRequests({ requests }: SeatingState, renewed?: Request): void {
  if (renewed !== undefined) requests.expiries.delete(requestIdOf(renewed));
  requests.isChanged = true;
  requests.needsReview = true;
}

export const motionChangesOf = ({ requests }: SeatingState): MotionChange[] =>
  [...requests.motions.values()].flatMap(({ open }) => open ?? []);

export const motionChangeOf = (seating: SeatingState, id: ChangeId): MotionChange | undefined =>
  motionChangesOf(seating).find((open) => open.id === id);

/**
 * True if the node should record this approval. The node records the first approval from each validator. It replaces
 * that approval only if the first was automatic and the new one comes from the validator's operator (`vouched`).
 */
export function isNewApproval({ approvals }: OpenChange, { seat, vouched }: Omit<Approval, "signature">): boolean {
  const held = approvals.get(seat);
  return held === undefined || (vouched && !held.vouched);
}

/**
 * Updates a vouch's scope after a validator set change, which can renumber the seats. A vouch says that the operator
 * trusts a newcomer, and its scope says which seat the newcomer may take. Returns null if the vouch no longer applies.
 * - For a vouch to replace a validator, returns that validator's new seat number, or null if it has left.
 * - For a vouch to add a seat, returns the same scope, or null if the number of seats has changed.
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
