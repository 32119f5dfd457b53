/**
 * P44: skips the rounds of silent leaders. A round's leaders are its committer and its proposer. If a validator does
 * not vote in a round that times out, its peers mark it as silent until they hear from it again. When a silent
 * validator is to lead a round, its peers vote to nullify that round at once. A validator that is down therefore costs
 * one message delay in each round that it leads, and not a whole timeout.
 *
 * A table that is configured for teaching still waits for the deadline of round 0, so that the audience can watch that
 * round fail. Each node has its own marks, and neither leader election nor block validity depends on them.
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
 * If the current round is waiting for a leader that is marked as silent, returns that leader's mark. Returns undefined
 * in idle mode and from round `SKIPPED_ROUNDS_MAX` on, because those rounds are never skipped.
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
 * True if this validator gives up round 0 at once when the round's leader is silent, as it does in later rounds. False
 * at a table that is meant for teaching, where the audience should see round 0 time out. A table counts as such if its
 * rounds begin with a pause (`clearingMs` > 0). The runtime can force the result to true with `alwaysSkips`.
 */
const isForSpeed = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export function isSkippingSilentLeader(table: ChainConfig, state: State): boolean {
  const { round, phase, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  // If the leader was marked as silent only when the previous round failed, its vote may merely be late. So do not skip
  // until this round's opening pause (the clearing phase) is over. If the vote arrives by then, it removes the mark.
  if (mark === undefined || (phase.clearing && mark.markedMs >= enteredAtMs)) return false;
  return roundInEra(round) > 0 || isForSpeed(table, state);
}

/**
 * Marks the leader that the round was waiting for as silent, unless that leader has voted to nullify the round. Call
 * when a nullify certificate moves this validator out of its current round.
 */
export function markSilent(context: StepContext): void {
  const seat = missedLeader(context);
  if (seat !== null) addMark(context, seat, context.state.current.round);
}

/** The leader that the current round was waiting for, if the round was nullified without that leader's vote. */
function missedLeader(context: StepContext): Seat | null {
  const { state, table } = context;
  const { nullifyCertificate, nullifications, commitment } = currentRound(context);
  const seat = awaitedLeader(table, state);
  if (nullifyCertificate === null || seat === null || seat === state.seat) return null;
  if (nullifications[seat] !== null || nullifyCertificate.signers.includes(seat)) return null;
  // An observer may lack the commitment only because it has no link to the committer. A nullify vote with the reason
  // `noProposal` shows that the voter did get the commitment, so the observer does not mark the committer.
  return state.seat === null && commitment === null && nullifyCertificate.reasons.includes(REASON.noProposal)
    ? null
    : seat;
}

/**
 * Marks as silent every validator that has not voted at this height. Does so only if a leader has already been marked
 * at this height. If several validators go offline together, the table then waits for one timeout, and not for one
 * timeout per validator. An observer does nothing here, because it sees too few votes.
 *
 * Call when a round's opening pause (the clearing phase) ends. By then, every running validator has had time to vote in
 * the previous, failed round.
 */
export function markAbsent(context: StepContext): void {
  const { table, state } = context;
  if (state.seat === null || !hasNewMark(state)) return;
  for (let seat = 0; seat < table.n; seat++)
    if (seat !== state.seat && !hasVoted(state, seat)) addMark(context, seat, state.current.round - 1);
}

/**
 * True if this validator has marked a seat as silent at the current height.
 *
 * `markAbsent` requires this before it marks all validators that have not voted. A mark from an earlier height is not
 * enough: a leader with such a mark has its round skipped at once, often before the slowest running validator has
 * voted. `markAbsent` would then wrongly mark that slow validator after every skipped round.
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
  // Give a validator that has just come back time to catch up before marking it again. With a new mark, this node would
  // stop waiting for the validator, which would then fall behind again. `returned` records when the validator came
  // back, in ticks (a tick is half of `roundMs`).
  if (tickOf(context) - (bySeat.returned?.get(seat) ?? -Infinity) <= LAG_TICKS_MAX) return;
  const [height, nowMs] = [current.height, context.now.monotonicMs];
  changeBySeat(context, { silent: [...bySeat.silent, { seat, height, markedMs: nowMs, toldMs: nowMs }] });
  note(context, { type: "silent", height, round, seat });
}

/**
 * Tells the trace and the web UI that the current round was skipped because its leader is silent. Call when the round
 * gets its nullify certificate.
 *
 * A round counts as skipped only if the certificate arrives early: before the midpoint between the end of the clearing
 * phase and the deadline. A later certificate shows that too few validators skipped the round, so the round counts as
 * an ordinary failure.
 */
export function noteSkipped(context: StepContext, deadlineMs: number): void {
  const { table, state, now } = context;
  const { height, round, enteredAtMs } = state.current;
  if (now.monotonicMs - enteredAtMs >= (table.params.clearingMs + deadlineMs) / 2) return;
  // The other validators may have skipped the round before this node has marked its leader as silent. Each node makes
  // such marks when its own clearing phase ends (`markAbsent`), and some nodes get there sooner. `missed` is the leader
  // in that case, so that the round is still reported as skipped.
  const missed = table.params.clearingMs > 0 && hasNewMark(state) ? missedLeader(context) : null;
  const seat = awaitedMark(table, state)?.seat ?? (missed !== null && !hasVoted(state, missed) ? missed : null);
  if (seat !== null) note(context, { type: "skipped", height, round, seat });
}

export function changeMark(context: StepContext, mark: SilentMark, change: Partial<SilentMark>): void {
  const silent = context.state.bySeat.silent.map((each) => (each === mark ? { ...mark, ...change } : each));
  changeBySeat(context, { silent });
}

/** Clears the record that this seat is silent, if there is one. Call for each vote or commitment from the seat. */
export function unmarkSilent(context: StepContext, seat: Seat): void {
  const { silent } = context.state.bySeat;
  const mark = silent.find((each) => each.seat === seat);
  if (mark === undefined) return;
  changeBySeat(context, { silent: silent.filter((each) => each !== mark) });
  note(context, { type: "heardAgain", seat });
}

/** A validator stops counting as silent when its Status shows that it is at most this many heights behind this node. */
const LAG_MAX = 16;
/**
 * A validator stops counting as silent when it is only a short time behind, even if that is more than `LAG_MAX`
 * heights. Its Status must report a height that this node completed at most this many ticks ago. A tick is half of
 * `roundMs`.
 *
 * The limit is 4 ticks because the reported height is two round trips old when it arrives: the validator first syncs
 * blocks, and then sends its Status. Each round trip may take up to `roundMs`. A validator with a longer round trip
 * could not meet a deadline as a leader anyway.
 */
const LAG_TICKS_MAX = 4;

/**
 * The current time in ticks, where a tick is half of `roundMs`. Ticks limit the length of `SilentMark.passed`, the list
 * of heights that this node has recently completed. That list gets at most one entry per tick, so it stays short
 * however fast blocks are decided.
 */
const tickOf = ({ table, now }: StepContext): number => Math.floor((2 * now.monotonicMs) / table.params.roundMs);

const recentlyPassed = (context: StepContext, { passed = [] }: SilentMark) =>
  passed.filter(({ tick }) => tickOf(context) - tick <= LAG_TICKS_MAX);

/**
 * Adds the current height to the `passed` list of each silent mark, at most once per tick. `noteLag` uses the list to
 * tell how far in time a silent validator is behind. Call before this validator leaves the height.
 */
export function notePassed(context: StepContext): void {
  const { bySeat, current } = context.state;
  const tick = tickOf(context);
  for (const mark of bySeat.silent)
    if (mark.passed?.at(-1)?.tick !== tick)
      changeMark(context, mark, { passed: [...recentlyPassed(context, mark), { tick, height: current.height }] });
}

/**
 * Clears a validator's silent mark if its Status shows that it is not far behind. This node then waits for that
 * validator again when it leads a round (invariant L20). Call for each Status of a validator that may vote.
 *
 * A vote clears the mark too, but a distant or slow validator could not get rid of its mark by voting. Its peers do not
 * wait for a marked validator, so its votes always arrive after they have moved on to the next height.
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
 * This node stops broadcasting to a silent validator once the validator has been marked for more than this many
 * heights, and for at least `roundMs`. The delay protects a validator that was marked by mistake: a round trip takes
 * less than `roundMs`, so its next vote arrives first and clears the mark. Without the delay, a distant validator would
 * have to sync before each round that it leads, and would miss the deadline.
 */
const LIVE_HEIGHTS = 4;

/**
 * True if this seat has been silent for so long that it gets only a periodic Status instead of broadcasts, and must
 * follow the chain by block sync. Broadcasts would queue up at an overloaded or paused validator, which would have to
 * read them all before it could catch up. Sync is faster, because it delivers many blocks in one message.
 */
export function followsBySync(table: ChainConfig, state: State, seat: Seat | null): boolean {
  const { bySeat, current, mode } = state;
  if (bySeat.silent.length === 0 || !isForSpeed(table, state) || mode.type === "stopped") return false;
  const mark = bySeat.silent.find((each) => each.seat === seat);
  if (mark === undefined || current.height - mark.height <= LIVE_HEIGHTS) return false;
  return current.enteredAtMs - mark.markedMs >= table.params.roundMs;
}
