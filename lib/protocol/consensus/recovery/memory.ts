/**
 * P17: keeps a validator from double signing after a restart, or after it has lost its stored votes ("lost memory"). A
 * restarted validator waits for the Status of other validators before it votes.
 *
 * If a validator receives a vote with its own signature, it compares the vote with its store:
 * - If the store lacks the vote, the validator has lost memory. It picks a height above every vote that it may have
 *   cast (its new "vote floor"), and does not vote below that height.
 * - If the store contradicts the vote, another process is signing for the same seat. The validator stops voting (P16).
 */

import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Status } from "@/lib/protocol/chain/status";
import { type SlotMessage, sameValue, slotOf } from "@/lib/protocol/chain/votes";
import type { State } from "@/lib/protocol/consensus/state";
import { changeBySeat, editState, emit, note, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { isGivenUp, revivalAt } from "./revival";
import { broadcastStatus } from "./status";

/**
 * P17: a safety margin, in heights. A validator that has lost its stored votes asks the other validators for their
 * final heights. Its new "vote floor", the lowest height at which it may vote, is at least this far above the highest.
 * `collectFinalHeight` explains why 3 is enough.
 */
const FORGOTTEN_HEIGHTS = 3;

/**
 * Compares a received vote or proposal from this validator's own seat with the store. Returns true in two cases:
 * - The store lacks the message. The validator then starts to recover from lost votes.
 * - The store holds a different message. The validator then stops voting, because another process signs for its seat.
 */
export function failsDoubleSignCheck(context: StepContext, vote: SlotMessage): boolean {
  const { seat, voteFloor, current } = context.state;
  if (vote.seat !== seat || vote.height < voteFloor) return false;
  // P43: do not check votes from before a revival. A revival allows this validator to have forgotten those votes.
  if (vote.round < (revivalAt(context.state, vote.height)?.round ?? 0) || isGivenUp(context.state, vote)) return false;
  const remembered = vote.height === current.height ? ownIn(context, vote) : undefined;
  if (remembered === undefined) enterAmnesia(context);
  else if (!sameValue(remembered, vote)) standDown(context);
  else return false;
  return true;
}

function ownIn(context: StepContext, vote: SlotMessage): SlotMessage | undefined {
  const { round, kind } = slotOf(vote);
  return context.state.current.own.find((mine) => mine.round === round && slotOf(mine).kind === kind);
}

/** P16: another process signs for this seat, so this validator becomes an observer and never votes again. */
export function standDown(context: StepContext): void {
  if (context.state.seat === null) return;
  observe(context);
  editState(context).hasSecondSigner = true;
  emit(context, { type: "standDown", reason: "another-signer" });
}

function observe(context: StepContext): void {
  const state = editState(context);
  state.seat = null;
  state.mode = { type: "active" };
}

/**
 * P17: true if, at a table of `n` seats, a validator can recover after it has lost its stored votes. Recovery needs
 * reports from a quorum of validators, not counting the validator itself. With 3 seats or fewer, the others are too few
 * to form a quorum.
 */
export const canRecover = (n: number): boolean => n > 3;

/**
 * P17: true if this validator must repeat its recovery from lost votes when the validator set changes. The recovery
 * computes the vote floor from the heights that the old set reports. A new set can decide blocks without the old
 * validators, so that floor may be too low.
 *
 * The result is true in two cases:
 * - The validator has raised its vote floor, and is still two or more heights below the floor.
 * - P43: the validator lost its votes before a revival, and has not yet passed the revival's height. This case applies
 *   only if a participant reported a finality vote at that height, because a block may then be final there.
 */
export function isAwaitingFloor({ seat, voteFloor, current, revival }: State, table: StepContext["table"]): boolean {
  const isRevived = !!revival?.wasLost && revival.finalRound !== null && current.height <= revival.height;
  return seat !== null && (isRevived || (voteFloor > current.height + 1 && canRecover(table.n)));
}

/**
 * P17: starts the recovery of a validator that may have lost its votes. If the table is too small for a recovery
 * (`canRecover`), the validator becomes an observer instead.
 */
export function enterAmnesia(context: StepContext): void {
  const { n, q } = context.table;
  if (context.state.mode.type === "amnesiac" || context.state.seat === null) return;
  emit(context, { type: "forgot" });
  if (!canRecover(n)) {
    observe(context);
    editState(context).hasLostSeat = true;
    emit(context, { type: "standDown", reason: "memory-lost" });
    return;
  }
  editState(context).mode = { type: "amnesiac", raising: false };
  changeBySeat(context, { reported: new Map() });
  note(context, { type: "amnesia", heard: 0, needed: q });
  broadcastStatus(context);
}

/**
 * P17, P36: true if the sender of this Status is still below its vote floor. Such a sender may have lost its stored
 * data, so the chain may be far ahead of the reported height.
 */
export const isRecovering = ({ height, voteFloor }: Status): boolean => voteFloor > height;

/**
 * Records the final height that another validator reports in its Status. This validator collects such reports in two
 * modes:
 * - `listening`, after a restart: enough reports let the validator vote again.
 * - `amnesiac`, after it has lost its stored votes: enough reports tell it from which height it can safely vote.
 */
export function noteFinalHeight(context: StepContext, seat: Seat, status: Status): void {
  const { mode, bySeat } = context.state;
  const isCollecting = mode.type === "amnesiac" && !mode.raising && !isRecovering(status);
  if (mode.type !== "listening" && !isCollecting) return;
  const reported = new Map(bySeat.reported).set(seat, Math.max(status.height - 1, bySeat.reported.get(seat) ?? 0));
  changeBySeat(context, { reported });
  if (isCollecting) collectFinalHeight(context, reported);
  else countListened(context, reported.size);
}

/**
 * A restarted validator waits for a Status from this many other validators before it votes. The number is f + 1, so
 * that at least one Status is from an honest validator. At a table with a single seat, the number is 0.
 */
export const listenersNeeded = ({ n, f }: StepContext["table"]): number => Math.min(f + 1, n - 1);

function countListened(context: StepContext, heard: number): void {
  const needed = listenersNeeded(context.table);
  if (heard >= needed) return endListening(context);
  note(context, { type: "listening", heard, needed });
}

/**
 * Ends the `listening` mode, in which a restarted validator waits for the Status of other validators. The validator may
 * now vote again, and rebroadcasts its stored votes of this height.
 */
export function endListening(context: StepContext): void {
  if (context.state.mode.type !== "listening") return;
  editState(context).mode = { type: "active" };
  note(context, { type: "voting" });
  for (const vote of context.state.current.own)
    if (vote.type !== "propose") emit(context, { type: "broadcast", message: { type: "vote", vote } });
}

/**
 * Raises the vote floor above every lost vote, once a quorum of other validators have reported their final heights.
 *
 * To see why the new floor is high enough, suppose that this validator once voted at height h:
 * 1. Block h − 1 was final by then, so a quorum had voted for it.
 * 2. To vote at height h − 1, each honest member of that quorum must have finalized block h − 2.
 * 3. Any two quorums share an honest validator, so at least one report is h − 2 or higher.
 * 4. The floor is at least the highest report plus `FORGOTTEN_HEIGHTS` (3), and so is above h.
 */
function collectFinalHeight(context: StepContext, heights: ReadonlyMap<Seat, Height>): void {
  const { q } = context.table;
  const raising = heights.size >= q;
  editState(context).mode = { type: "amnesiac", raising };
  note(context, { type: "amnesia", heard: heights.size, needed: q });
  if (!raising) return;
  const voteFloor = Math.max(context.state.voteFloor, ...heights.values()) + FORGOTTEN_HEIGHTS;
  // The floor is safe only for the validator set that reported the heights, so the recovery must start over if the set
  // changes while the runtime stores the floor. On a set change, `isAwaitingFloor` detects the unfinished recovery by
  // reading `voteFloor` from the state. Therefore set the new floor now, without waiting for the write.
  editState(context).voteFloor = voteFloor;
  emit(context, { type: "raiseFloor", voteFloor });
}

export function onFloorRaised(context: StepContext, voteFloor: Height): void {
  const { mode } = context.state;
  // Do nothing if the recovery was interrupted while the runtime stored the floor. For example, a validator set change
  // restarts the recovery, and a revival ends the recovery (P43).
  if (mode.type !== "amnesiac" || !mode.raising) return;
  editState(context).voteFloor = Math.max(voteFloor, context.state.voteFloor);
  editState(context).mode = { type: "active" };
  note(context, { type: "voting" });
}
