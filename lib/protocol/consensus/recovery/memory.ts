/**
 * P17: restart and lost memory. A restarted seat waits for the Status of others before it votes. A seat that receives a
 * vote of its own which is not in its store has lost memory: it does not vote until a height that is above every vote
 * it may have cast. A seat that receives a vote which contradicts its store has a second signer, and stops voting
 * (P16).
 */

import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Status } from "@/lib/protocol/chain/status";
import { type SlotMessage, sameValue, slotOf } from "@/lib/protocol/chain/votes";
import type { State } from "@/lib/protocol/consensus/state";
import { changeBySeat, editState, emit, note, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { isGivenUp, revivalAt } from "./revival";
import { broadcastStatus } from "./status";

/** How far the new vote floor is above the highest final height that the others report (P17). */
const FORGOTTEN_HEIGHTS = 3;

/**
 * True if a vote of our seat is missing in our store or contradicts it: `enterAmnesia` or `standDown` was then called.
 */
export function failsDoubleSignCheck(context: StepContext, vote: SlotMessage): boolean {
  const { seat, voteFloor, current } = context.state;
  if (vote.seat !== seat || vote.height < voteFloor) return false;
  // P43: a revival has passed over the rounds whose votes this seat may have forgotten.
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

/** P16: somebody else signs for this seat, so this validator becomes an observer and never votes again. */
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

/** P17: false for a table of at most three seats, where there are not q others to recover from. */
export const canRecover = (n: number): boolean => n > 3;

/**
 * P17: true if the seat has raised its floor and is still well below it. The floor covers only the set that reported the
 * heights, because a later set can decide without those validators. If the set changes now, the seat must recover again.
 * The same holds for a revival whose block may have been final before (P43).
 */
export function isAwaitingFloor({ seat, voteFloor, current, revival }: State, table: StepContext["table"]): boolean {
  const isRevived = !!revival?.wasLost && revival.finalRound !== null && current.height <= revival.height;
  return seat !== null && (isRevived || (voteFloor > current.height + 1 && canRecover(table.n)));
}

/** P17: own votes may have been lost. A seat that cannot recover only observes. */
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

/** P17, P36: a validator that has lost memory may be far behind its forgotten votes, so its height proves nothing. */
export const isRecovering = ({ height, voteFloor }: Status): boolean => voteFloor > height;

/** The Status of a seat: counts towards the end of listening, or towards the recovery from lost memory. */
export function noteFinalHeight(context: StepContext, seat: Seat, status: Status): void {
  const { mode, bySeat } = context.state;
  const isCollecting = mode.type === "amnesiac" && !mode.raising && !isRecovering(status);
  if (mode.type !== "listening" && !isCollecting) return;
  const reported = new Map(bySeat.reported).set(seat, Math.max(status.height - 1, bySeat.reported.get(seat) ?? 0));
  changeBySeat(context, { reported });
  if (isCollecting) collectFinalHeight(context, reported);
  else countListened(context, reported.size);
}

/** Among f + 1 others is a correct one, whose Status can be relied on. */
export const listenersNeeded = ({ n, f }: StepContext["table"]): number => Math.min(f + 1, n - 1);

function countListened(context: StepContext, heard: number): void {
  const needed = listenersNeeded(context.table);
  if (heard >= needed) return endListening(context);
  note(context, { type: "listening", heard, needed });
}

/** Starts to vote, and repeats the own votes of this height. */
export function endListening(context: StepContext): void {
  if (context.state.mode.type !== "listening") return;
  editState(context).mode = { type: "active" };
  note(context, { type: "voting" });
  for (const vote of context.state.current.own)
    if (vote.type !== "propose") emit(context, { type: "broadcast", message: { type: "vote", vote } });
}

/** q others include a correct member of every quorum that a lost vote of ours could have been part of. */
function collectFinalHeight(context: StepContext, heights: ReadonlyMap<Seat, Height>): void {
  const { q } = context.table;
  const raising = heights.size >= q;
  editState(context).mode = { type: "amnesiac", raising };
  note(context, { type: "amnesia", heard: heights.size, needed: q });
  if (!raising) return;
  const voteFloor = Math.max(context.state.voteFloor, ...heights.values()) + FORGOTTEN_HEIGHTS;
  // Set before the write completes, so that `isAwaitingFloor` holds for a change of the set that is written meanwhile.
  editState(context).voteFloor = voteFloor;
  emit(context, { type: "raiseFloor", voteFloor });
}

export function onFloorRaised(context: StepContext, voteFloor: Height): void {
  const { mode } = context.state;
  // During the write, the set may have changed, so that the seat collects heights again, or a revival may have opened.
  if (mode.type !== "amnesiac" || !mode.raising) return;
  editState(context).voteFloor = Math.max(voteFloor, context.state.voteFloor);
  editState(context).mode = { type: "active" };
  note(context, { type: "voting" });
}
