/**
 * P31: liveness tracking, which detects absent validators. A validator counts as silent while blocks are being
 * finalized but no vote or Status message arrives from it. Time during which the local validator was suspended, or was
 * not connected to a quorum, does not count.
 */
import { present } from "@/lib/base/assert";
import { isGenesisVersion3 } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import { hasKey } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";

/**
 * How often a validator re-evaluates absent validators and seat requests. A timer is needed because a validator can
 * become absent without any message arriving.
 */
export const POLL_MS = 5_000;

/** Records that a verified vote or Status message from this seat has arrived, directly or through another peer. */
export function hear({ table, seating }: NodeState, seat: Seat, nowMs: number): void {
  const key = table.validators[seat]?.signingKey;
  if (key !== undefined) seating.heardMs.set(key, nowMs);
}

/** Returns the seats known to be online: this validator's own seat and the seats of its connected peers. */
function presentSeats({ core, peers }: NodeState): ReadonlySet<Seat> {
  const here = new Set<Seat>(core.seat === null ? [] : [core.seat]);
  for (const { seat, network } of peers.values()) if (seat !== null && network === "ours") here.add(seat);
  return here;
}

/** Records that this node has counted a vote of this seat, alone or in a finality certificate. */
export function noteVoter({ seating }: NodeState, table: ChainConfig, seat: Seat): void {
  const key = table.validators[seat]?.signingKey;
  if (key !== undefined) seating.voters.add(key);
}

/**
 * P31: returns the online seats whose votes a new validator set can rely on. An online validator may be unable to vote.
 * So from genesis version 3 on, a peer's seat counts only if this node has seen a vote from that peer.
 *
 * Example: a validator that starts from a key file with an empty store does not vote until three more heights are
 * decided (P36). If the new set needed that validator for a quorum, those heights could never be decided, and the table
 * would stop for good.
 */
export function votingSeats(node: NodeState): readonly Seat[] {
  const { table, core, seating } = node;
  const isVoting = (seat: Seat): boolean =>
    seat === core.seat
      ? core.voteFloor <= core.current.height
      : seating.voters.has(present(table.validators[seat], "a validator").signingKey);
  const countsEveryOnlineSeat = !isGenesisVersion3(table.params);
  return [...presentSeats(node)].filter((seat) => countsEveryOnlineSeat || isVoting(seat));
}

/**
 * Starts or stops liveness tracking, which runs only while this validator is connected to a quorum. Call this function
 * whenever a link opens or closes, or the validator set changes.
 */
export function updateAbsenceWatch(node: NodeState, nowMs: number): void {
  const hasQuorum = presentSeats(node).size >= node.table.q;
  if (!hasQuorum) node.seating.watchingSinceMs = null;
  else node.seating.watchingSinceMs ??= nowMs;
}

/**
 * If this much time passes between two inputs, the validator assumes that its tab or process was suspended. While
 * liveness tracking runs, a timer normally produces an input every {@link POLL_MS}.
 */
const ASLEEP_MS = 3 * POLL_MS;

/**
 * Resets the peers' absence timers if this validator's tab or process was suspended. A suspended validator receives no
 * messages, so its peers would otherwise seem offline. Call this function for every input.
 */
export function detectSuspension({ seating }: NodeState, nowMs: number): void {
  if (nowMs - seating.awakeMs > ASLEEP_MS && seating.watchingSinceMs !== null) seating.watchingSinceMs = nowMs;
  seating.awakeMs = nowMs;
}

/**
 * Updates the validators' last-seen times when the validator set changes. Removes the validators that left. Sets each
 * new validator's last-seen time to now, so that the validator cannot count as absent until `awayMs` has passed.
 */
export function renewAbsence({ seating, table }: NodeState, before: ChainConfig, nowMs: number): void {
  for (const key of seating.heardMs.keys()) if (!hasKey(table.validators, key)) seating.heardMs.delete(key);
  for (const key of seating.voters) if (!hasKey(table.validators, key)) seating.voters.delete(key);
  for (const { signingKey } of table.validators)
    if (!hasKey(before.validators, signingKey)) seating.heardMs.set(signingKey, nowMs);
}

/**
 * Returns the monotonic time at which this seat's validator went silent, meaning that its votes and Status messages
 * stopped arriving. Returns null if no block has been finalized since then, or if this node is not connected to a
 * quorum.
 */
export function silentSince({ table, seating, core }: NodeState, seat: Seat): number | null {
  const { watchingSinceMs, heardMs, decidedMs } = seating;
  const key = table.validators[seat]?.signingKey;
  if (watchingSinceMs === null || key === undefined || seat === core.seat) return null;
  const sinceMs = Math.max(watchingSinceMs, heardMs.get(key) ?? 0);
  return decidedMs > sinceMs ? sinceMs : null;
}

/**
 * True if the validator in this seat has sent no vote or Status message for `awayMs`. The other validators may then
 * approve a replacement automatically, without asking their users.
 */
export function isAway(node: NodeState, seat: Seat, nowMs: number): boolean {
  const { awayMs = 0 } = node.table.params;
  const sinceMs = silentSince(node, seat);
  return awayMs > 0 && sinceMs !== null && nowMs - sinceMs >= awayMs;
}
