/**
 * P17: restart and lost memory. A restarted validator waits for the Status of other validators before it votes.
 *
 * If a validator receives a vote with its own signature, it compares the vote with its store:
 * - If the store lacks the vote, the validator has lost memory. It does not vote until it reaches its new vote floor, a
 *   height above every vote that it may have cast.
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
 * P17: after a validator has lost its stored votes, its new vote floor (the lowest height at which it may vote) is at
 * least this many heights above the highest final height that the other validators report.
 */
const FORGOTTEN_HEIGHTS = 3;

/**
 * True if this vote or proposal is from our own seat, and our store lacks or contradicts it. Also calls `enterAmnesia`
 * if the store lacks the message, or `standDown` if the store contradicts it.
 */
export function failsDoubleSignCheck(context: StepContext, vote: SlotMessage): boolean {
  const { seat, voteFloor, current } = context.state;
  if (vote.seat !== seat || vote.height < voteFloor) return false;
  // P43: votes from before a revival (the agreed restart of a stuck table) are not checked, because this validator is
  // allowed to have forgotten them.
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
 * P17: true if a validator can recover from lost memory. Recovery needs reports from a quorum (q) of other validators,
 * which is possible only with more than 3 seats.
 */
export const canRecover = (n: number): boolean => n > 3;

/**
 * P17: true if a change of the validator set would force this validator to repeat its recovery from lost memory. The
 * recovery sets a vote floor from the heights that one validator set reports. That floor is not safe under a later set,
 * which can decide blocks without the validators that reported. The result is true in two cases:
 * - The validator has raised its vote floor, and is still two or more heights below that floor.
 * - P43: the validator had lost memory before a revival (the agreed restart of a stuck table), and is not yet past the
 *   revival's height. This case counts only if a participant in the revival had voted to finalize a block at that
 *   height (`finalRound`), because that block may already have been final.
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
 * P17, P36: true if the sender of this Status has not reached its vote floor (the lowest height at which it may vote).
 * The height in such a Status does not show how far the chain has come, because the sender may have lost its stored
 * data, and may have voted at much greater heights before.
 */
export const isRecovering = ({ height, voteFloor }: Status): boolean => voteFloor > height;

/**
 * Records the final height that another validator's Status reports. Once enough validators have reported, this ends the
 * wait after a restart (`listening`), or raises the vote floor of a validator that has lost its stored votes.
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
 * How many other validators must send a Status to end a restarted validator's wait before voting (`listening`). Any
 * f + 1 validators include an honest one.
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
 * Once a quorum (q) of other validators have reported their final heights, raises the vote floor above every lost vote.
 *
 * Suppose that this validator once voted at height h. Then a quorum had voted to finalize height h − 1, so each honest
 * member of that quorum had finalized h − 2. Any two quorums share an honest validator, so one of those honest members
 * is among the validators that reported. The highest report is therefore at least h − 2, and adding `FORGOTTEN_HEIGHTS`
 * gives a floor above h.
 */
function collectFinalHeight(context: StepContext, heights: ReadonlyMap<Seat, Height>): void {
  const { q } = context.table;
  const raising = heights.size >= q;
  editState(context).mode = { type: "amnesiac", raising };
  note(context, { type: "amnesia", heard: heights.size, needed: q });
  if (!raising) return;
  const voteFloor = Math.max(context.state.voteFloor, ...heights.values()) + FORGOTTEN_HEIGHTS;
  // Set the new floor in the state now, before the runtime has stored it. If the validator set changes during that
  // write, the recovery must start over, because the floor is safe only for the set that reported the heights.
  // `isAwaitingFloor` detects that case by reading the floor from the state.
  editState(context).voteFloor = voteFloor;
  emit(context, { type: "raiseFloor", voteFloor });
}

export function onFloorRaised(context: StepContext, voteFloor: Height): void {
  const { mode } = context.state;
  // Do nothing if the mode changed while the vote floor was being stored. That happens if a change of the validator set
  // has restarted the recovery, or if a revival that lets voting resume (P43) has ended the recovery.
  if (mode.type !== "amnesiac" || !mode.raising) return;
  editState(context).voteFloor = Math.max(voteFloor, context.state.voteFloor);
  editState(context).mode = { type: "active" };
  note(context, { type: "voting" });
}
