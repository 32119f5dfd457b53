/**
 * P44: silent leaders. If a validator does not vote in a round that times out, its peers mark it as silent until they
 * hear from it again. They nullify the rounds that it leads at once, so a validator that is down costs only one message
 * delay per turn. A table for teaching still waits out round 0, so that the audience can watch that round fail. Marks
 * are local, and no draw or validity check depends on them.
 */

import { committerOf, proposerOf } from "@/lib/protocol/chain/delegation";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { SKIPPED_ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { REASON } from "@/lib/protocol/chain/votes";
import { emptyRound, type SilentMark, type State } from "@/lib/protocol/consensus/state";
import { changeBySeat, currentRound, note, type StepContext } from "@/lib/protocol/consensus/stepContext";

/**
 * The leader that the current round is waiting for: the committer until the commitment is known, and then the proposer.
 * Null once the round has a proposal or an attest certificate.
 */
export function awaitedLeader(table: ChainConfig, { current }: State): Seat | null {
  const { commitment, received, attestCertificate } = current.rounds.get(current.round) ?? emptyRound(table);
  if (received !== null || attestCertificate !== null) return null;
  return commitment === null ? committerOf(table, current.height, current.round) : proposerOf(table, commitment.beta);
}

/**
 * The awaited leader's silent mark, if any. Undefined in rounds that are never skipped: in idle mode, and from round
 * `SKIPPED_ROUNDS_MAX` on.
 */
export function awaitedMark(table: ChainConfig, state: State): SilentMark | undefined {
  const { current } = state;
  const { silent } = state.bySeat;
  if (silent.length === 0 || current.phase.inIdleMode || roundInEra(current.round) >= SKIPPED_ROUNDS_MAX)
    return undefined;
  const leader = awaitedLeader(table, state);
  return silent.find(({ seat }) => seat === leader);
}

/**
 * True if this validator skips silent leaders in round 0 too. A table with a clearing phase is for teaching and waits
 * out round 0, unless the host has set `alwaysSkips`.
 */
const isForSpeed = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export function isSkippingSilentLeader(table: ChainConfig, state: State): boolean {
  const { round, phase, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  // A leader that has just been marked may only have been the last to vote. The clearing phase gives its vote time to
  // arrive.
  if (mark === undefined || (phase.clearing && mark.markedMs >= enteredAtMs)) return false;
  return roundInEra(round) > 0 || isForSpeed(table, state);
}

/**
 * Marks the awaited leader as silent if it has not voted to nullify. Call when a nullify certificate moves this
 * validator out of its current round.
 */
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
  // An observer has no link to some committers, so it may only have missed a commitment that validators have seen.
  return state.seat === null && commitment === null && nullifyCertificate.reasons.includes(REASON.noProposal)
    ? null
    : seat;
}

/**
 * If a mark was made at this height, also marks every validator that has not voted at this height. Call when a clearing
 * phase ends, because by then every running validator has had time to vote in the failed round. Without these marks,
 * several validators that leave together would cost one deadline each. An observer makes no such marks, because it sees
 * too few votes.
 */
export function markAbsent(context: StepContext): void {
  const { table, state } = context;
  if (state.seat === null || !hasNewMark(state)) return;
  for (let seat = 0; seat < table.n; seat++)
    if (seat !== state.seat && !hasVoted(state, seat)) addMark(context, seat, state.current.round - 1);
}

/**
 * True if a mark was made at the current height. Only such a mark is a reason to suspect other validators. Otherwise
 * each turn of a validator that is down would get the slowest running validator marked.
 */
const hasNewMark = ({ bySeat, current }: State): boolean =>
  bySeat.silent.some(({ height }) => height === current.height);

const hasVoted = ({ current }: State, seat: Seat): boolean =>
  [...current.rounds.values()].some(
    (at) => at.attestations[seat] !== null || at.finalities[seat] !== null || at.nullifications[seat] !== null,
  );

function addMark(context: StepContext, seat: Seat, round: Round): void {
  const { bySeat, current } = context.state;
  if (bySeat.silent.some((each) => each.seat === seat)) return;
  // A validator that has just returned is not marked for `LAG_TICKS_MAX` ticks, because it may lag by that much and
  // needs as long to reach the tip. A new mark would let the quorum outrun it again.
  if (tickOf(context) - (bySeat.returned?.get(seat) ?? -Infinity) <= LAG_TICKS_MAX) return;
  const [height, nowMs] = [current.height, context.now.monotonicMs];
  changeBySeat(context, { silent: [...bySeat.silent, { seat, height, markedMs: nowMs, toldMs: nowMs }] });
  note(context, { type: "silent", height, round, seat });
}

/**
 * Emits a `skipped` note if the round was nullified early because of a silent leader. Call for the nullify certificate
 * of the current round. A round that has lasted halfway from the end of its clearing phase to its deadline counts as
 * failed and not as skipped, because too few validators skipped it.
 */
export function noteSkipped(context: StepContext, deadlineMs: number): void {
  const { table, state, now } = context;
  const { height, round, enteredAtMs } = state.current;
  if (now.monotonicMs - enteredAtMs >= (table.params.clearingMs + deadlineMs) / 2) return;
  // Other validators may have marked an absent leader before this node's own clearing phase has ended.
  const missed = table.params.clearingMs > 0 && hasNewMark(state) ? missedLeader(context) : null;
  const seat = awaitedMark(table, state)?.seat ?? (missed !== null && !hasVoted(state, missed) ? missed : null);
  if (seat !== null) note(context, { type: "skipped", height, round, seat });
}

export function changeMark(context: StepContext, mark: SilentMark, change: Partial<SilentMark>): void {
  const silent = context.state.bySeat.silent.map((each) => (each === mark ? { ...mark, ...change } : each));
  changeBySeat(context, { silent });
}

/** Clears the seat's silent mark, if it has one. Call for each vote or commitment of the seat. */
export function unmarkSilent(context: StepContext, seat: Seat): void {
  const { silent } = context.state.bySeat;
  const mark = silent.find((each) => each.seat === seat);
  if (mark === undefined) return;
  changeBySeat(context, { silent: silent.filter((each) => each !== mark) });
  note(context, { type: "heardAgain", seat });
}

/**
 * A validator that is at most this many heights behind counts as following the chain, however old those heights are.
 */
const LAG_MAX = 16;
/**
 * A validator that is at most this many ticks behind also counts as following the chain, however many heights were
 * decided in that time. A leader needs one round trip to meet a deadline, and a Status after a sync is two round trips
 * old.
 */
const LAG_TICKS_MAX = 4;

/** The current tick. A tick is half of `roundMs`, so a mark records only a few heights at any block rate. */
const tickOf = ({ table, now }: StepContext): number => Math.floor((2 * now.monotonicMs) / table.params.roundMs);

const recentlyPassed = (context: StepContext, { passed = [] }: SilentMark) =>
  passed.filter(({ tick }) => tickOf(context) - tick <= LAG_TICKS_MAX);

/** Records the current height in each mark, at most once per tick. Call before this validator leaves the height. */
export function notePassed(context: StepContext): void {
  const { bySeat, current } = context.state;
  const tick = tickOf(context);
  for (const mark of bySeat.silent)
    if (mark.passed?.at(-1)?.tick !== tick)
      changeMark(context, mark, { passed: [...recentlyPassed(context, mark), { tick, height: current.height }] });
}

/**
 * Clears the mark of a validator whose Status shows that it follows the chain, so that the table waits for it again
 * (L20). Call for the Status of a validator that may vote. Votes alone cannot clear the mark of a distant or slow
 * validator, because a quorum that skips it moves on before its votes arrive.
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
 * A marked validator still gets live traffic for this many heights, and for at least `roundMs`. A mistaken mark is
 * cleared within this many heights, or within a round trip, which is shorter than `roundMs`. If live traffic stopped
 * sooner, a distant validator would need a sync before each turn, and would miss each deadline because of that sync.
 */
const LIVE_HEIGHTS = 4;

/**
 * True if this validator sends the seat no live traffic, but only a periodic Status. An overloaded or paused validator
 * would have to read all that traffic before it could catch up, whereas a sync costs it one message for many blocks.
 */
export function followsBySync(table: ChainConfig, state: State, seat: Seat | null): boolean {
  const { bySeat, current, mode } = state;
  if (bySeat.silent.length === 0 || !isForSpeed(table, state) || mode.type === "stopped") return false;
  const mark = bySeat.silent.find((each) => each.seat === seat);
  if (mark === undefined || current.height - mark.height <= LIVE_HEIGHTS) return false;
  return current.enteredAtMs - mark.markedMs >= table.params.roundMs;
}
