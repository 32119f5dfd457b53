/**
 * P44: a validator that misses a round which times out is marked as silent until it is heard again. Its rounds are nullified at once,
 * so a validator that is down costs one message delay for each of its turns. A table for teaching still waits out round 0, so
 * that the audience sees one failure at each height. Marks are local, and no draw or validity check depends on them.
 */

import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { SKIPPED_ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { REASON } from "@/lib/protocol/chain/votes";
import { emptyRound, type SilentMark, type State } from "@/lib/protocol/consensus/state";
import { changeBySeat, currentRound, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/** The committer of the current round, and then its proposer; null once the round has a block. */
export function awaitedLeader(table: ChainConfig, { current }: State): Seat | null {
  const { commitment, received, attestCertificate } = current.rounds.get(current.round) ?? emptyRound(table);
  if (received !== null || attestCertificate !== null) return null;
  return commitment === null ? committerOf(table, current.height, current.round) : proposerOf(table, commitment.beta);
}

/** The awaited leader's mark, unless the current round is one that always has its whole deadline. */
export function awaitedMark(table: ChainConfig, state: State): SilentMark | undefined {
  const { current } = state;
  const { silent } = state.bySeat;
  if (silent.length === 0 || current.phase.inIdleMode || roundInEra(current.round) >= SKIPPED_ROUNDS_MAX)
    return undefined;
  const leader = awaitedLeader(table, state);
  return silent.find(({ seat }) => seat === leader);
}

/** A table with a clearing phase is for teaching, unless the host has asked for speed. */
const isForSpeed = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export function isSkippingSilentLeader(table: ChainConfig, state: State): boolean {
  const { round, phase, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  // The leader of a new mark may only have voted last. The clearing phase gives its vote time to arrive.
  if (mark === undefined || (phase.clearing && mark.markedMs >= enteredAtMs)) return false;
  return roundInEra(round) > 0 || isForSpeed(table, state);
}

/** Call when a nullification certificate moves this validator out of its current round. */
export function markSilent(context: StepContext): void {
  const seat = missedLeader(context);
  if (seat !== null) addMark(context, seat, context.state.current.round);
}

/** The awaited leader of the current round, if the round was nullified without its vote. */
function missedLeader(context: StepContext): Seat | null {
  const { state, table } = context;
  const { nullifyCertificate, nullifications, commitment } = currentRound(context);
  const seat = awaitedLeader(table, state);
  if (nullifyCertificate === null || seat === null || seat === state.seat) return null;
  if (nullifications[seat] !== null || nullifyCertificate.signers.includes(seat)) return null;
  // An observer is not linked with every committer, and may only have missed the commitment.
  return state.seat === null && commitment === null && nullifyCertificate.reasons.includes(REASON.noProposal)
    ? null
    : seat;
}

/**
 * Call when a clearing phase ends, and so every running validator has had time to vote in the failed round. Without these marks, each
 * of several validators that leave together would cost a deadline of its own. An observer sees too few votes to tell.
 */
export function markAbsent(context: StepContext): void {
  const { table, state } = context;
  if (state.seat === null || !hasNewMark(state)) return;
  for (let seat = 0; seat < table.n; seat++)
    if (seat !== state.seat && !hasVoted(state, seat)) addMark(context, seat, state.current.round - 1);
}

/** Only a new absence casts doubt on other seats. Otherwise each turn of a seat that is down would get the slowest validator marked. */
const hasNewMark = ({ bySeat, current }: State): boolean =>
  bySeat.silent.some(({ height }) => height === current.height);

const hasVoted = ({ current }: State, seat: Seat): boolean =>
  [...current.rounds.values()].some(
    (at) => at.attestations[seat] !== null || at.finalities[seat] !== null || at.nullifications[seat] !== null,
  );

function addMark(context: StepContext, seat: Seat, round: Round): void {
  const { bySeat, current } = context.state;
  if (bySeat.silent.some((each) => each.seat === seat)) return;
  // A returning validator needs as long to reach the tip as it may lag. A new mark would let the quorum outrun it again.
  if (tickOf(context) - (bySeat.returned?.get(seat) ?? -Infinity) <= LAG_TICKS_MAX) return;
  const [height, nowMs] = [current.height, context.now.monotonicMs];
  changeBySeat(context, { silent: [...bySeat.silent, { seat, height, markedMs: nowMs, toldMs: nowMs }] });
  note(context, { type: "silent", height, round, seat });
}

/**
 * Call for the nullification certificate of the current round. A silent leader's round that has lasted half of the time after
 * its clearing phase has failed, because too few validators skip it.
 */
export function noteSkipped(context: StepContext, deadlineMs: number): void {
  const { table, state, now } = context;
  const { height, round, enteredAtMs } = state.current;
  if (now.monotonicMs - enteredAtMs >= (table.params.clearingMs + deadlineMs) / 2) return;
  // The others may have marked an absent leader before this node's own clearing phase has ended.
  const missed = table.params.clearingMs > 0 && hasNewMark(state) ? missedLeader(context) : null;
  const seat = awaitedMark(table, state)?.seat ?? (missed !== null && !hasVoted(state, missed) ? missed : null);
  if (seat !== null) note(context, { type: "skipped", height, round, seat });
}

export function changeMark(context: StepContext, mark: SilentMark, change: Partial<SilentMark>): void {
  const silent = context.state.bySeat.silent.map((each) => (each === mark ? { ...mark, ...change } : each));
  changeBySeat(context, { silent });
}

/** Call for a vote or a commitment of this seat. */
export function unmarkSilent(context: StepContext, seat: Seat): void {
  const { silent } = context.state.bySeat;
  const mark = silent.find((each) => each.seat === seat);
  if (mark === undefined) return;
  changeBySeat(context, { silent: silent.filter((each) => each !== mark) });
  note(context, { type: "heardAgain", seat });
}

/** A validator that is at most this many heights behind follows the chain, however old those heights are. */
const LAG_MAX = 16;
/**
 * So does one that is at most this many ticks behind, however many heights they have held. A leader needs one round trip to meet
 * a deadline, and a Status that follows a sync is two round trips old.
 */
const LAG_TICKS_MAX = 4;

/** The monotonic clock in halves of `roundMs`, so that a mark remembers few heights at any block rate. */
const tickOf = ({ table, now }: StepContext): number => Math.floor((2 * now.monotonicMs) / table.params.roundMs);

const recentlyPassed = (context: StepContext, { passed = [] }: SilentMark) =>
  passed.filter(({ tick }) => tickOf(context) - tick <= LAG_TICKS_MAX);

/** Call before this validator leaves its height. */
export function notePassed(context: StepContext): void {
  const { bySeat, current } = context.state;
  const tick = tickOf(context);
  for (const mark of bySeat.silent)
    if (mark.passed?.at(-1)?.tick !== tick)
      changeMark(context, mark, { passed: [...recentlyPassed(context, mark), { tick, height: current.height }] });
}

/**
 * Call for the Status of a validator that may vote. A quorum that skips a distant or slow validator outruns it, so that its votes
 * never count. The table therefore waits again for a validator that follows the chain (L20).
 */
export function noteLag(context: StepContext, seat: Seat, height: Height): void {
  const { bySeat, current } = context.state;
  const mark = bySeat.silent.find((each) => each.seat === seat);
  if (mark === undefined) return;
  const isRecent = recentlyPassed(context, mark).some((passed) => passed.height <= height);
  const isNear = current.height - height <= LAG_MAX;
  if (isRecent || isNear) unmarkSilent(context, seat);
  if (isRecent && !isNear) changeBySeat(context, { returned: new Map(bySeat.returned).set(seat, tickOf(context)) });
}

/**
 * A mark that was a mistake ends within this many heights, or within a round trip, which is shorter than `roundMs`. Live traffic
 * outlasts both. Otherwise a distant validator would need a sync before each turn, and miss each deadline because of that sync.
 */
const LIVE_HEIGHTS = 4;

/**
 * True if this validator sends the seat no live traffic, but only a Status now and then. An overloaded or paused validator would
 * have to read all that traffic before it could catch up, whereas a sync costs it one message for many blocks.
 */
export function followsBySync(table: ChainConfig, state: State, seat: Seat | null): boolean {
  const { bySeat, current, mode } = state;
  if (bySeat.silent.length === 0 || !isForSpeed(table, state) || mode.type === "stopped") return false;
  const mark = bySeat.silent.find((each) => each.seat === seat);
  if (mark === undefined || current.height - mark.height <= LIVE_HEIGHTS) return false;
  return current.enteredAtMs - mark.markedMs >= table.params.roundMs;
}
