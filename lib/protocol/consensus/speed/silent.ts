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
 * The silent mark of the leader that the current round is waiting for, if that leader has one. Always undefined in idle
 * mode and from round `SKIPPED_ROUNDS_MAX` on, because those rounds are never skipped.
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
 * True if this validator skips silent leaders in round 0 too. A table with a clearing phase (a pause at the start of
 * each round) is meant for teaching, and waits for the deadline of round 0, unless the runtime has set `alwaysSkips`.
 */
const isForSpeed = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export function isSkippingSilentLeader(table: ChainConfig, state: State): boolean {
  const { round, phase, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  // If the leader got its silent mark just now, when the previous round failed, the leader's vote may merely be late.
  // This validator then waits for the end of the clearing phase, so that the vote can arrive and remove the mark.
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
 * If a leader was marked as silent at this height, also marks every other validator that has not voted at this height.
 * Without these marks, if several validators went offline together, the table would wait for a whole timeout for each
 * of them. An observer makes no such marks, because it sees too few votes.
 *
 * Call when a clearing phase ends, because by then every running validator has had time to vote in the failed round.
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
 * `markAbsent`, which marks the validators that have not voted, runs only after such a new mark. If a leader's mark is
 * from an earlier height, the leader's round is skipped at once, and often ends before the slowest running validator
 * has voted. If `markAbsent` ran after those rounds too, it would mark that slow validator each time.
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
  // Do not mark a validator whose last mark was cleared at most `LAG_TICKS_MAX` ticks ago, while it was still catching
  // up. That validator needs time to reach the tip. With a new mark, this node would stop waiting for it, and it would
  // fall behind again. `returned` holds the tick (a unit of half `roundMs`) at which the mark was cleared.
  if (tickOf(context) - (bySeat.returned?.get(seat) ?? -Infinity) <= LAG_TICKS_MAX) return;
  const [height, nowMs] = [current.height, context.now.monotonicMs];
  changeBySeat(context, { silent: [...bySeat.silent, { seat, height, markedMs: nowMs, toldMs: nowMs }] });
  note(context, { type: "silent", height, round, seat });
}

/**
 * Emits a `skipped` note (an event for the trace and the web UI) if the round was nullified early because its leader
 * is silent. Call when the current round gets its nullify certificate.
 *
 * The cutoff for "early" is halfway between the end of the clearing phase and the deadline. If the certificate arrives
 * after the cutoff, the round counts as failed and gets no note, because the delay shows that too few validators
 * skipped the round.
 */
export function noteSkipped(context: StepContext, deadlineMs: number): void {
  const { table, state, now } = context;
  const { height, round, enteredAtMs } = state.current;
  if (now.monotonicMs - enteredAtMs >= (table.params.clearingMs + deadlineMs) / 2) return;
  // The round also counts as skipped if only other nodes have marked its leader so far. That can happen because each
  // node marks the validators that have not voted when its own clearing phase ends (`markAbsent`), and some nodes reach
  // that point sooner.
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

/**
 * If a silent validator's Status shows that it is at most this many heights behind this node, the validator no longer
 * counts as silent, however long those heights took (see `noteLag`).
 */
const LAG_MAX = 16;
/**
 * If a silent validator's Status reports a height that this node completed at most this many ticks ago, the validator
 * no longer counts as silent, even if it is more than `LAG_MAX` heights behind. A tick is half of `roundMs`.
 *
 * A block sync and the Status after it take time, so the reported height is two round trips old when it arrives. Four
 * ticks allow for two round trips of up to `roundMs` each. A validator with a longer round trip could not meet a
 * deadline as a leader anyway.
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
 * Clears a validator's silent mark if its Status shows that it is not far behind, so that this node waits for that
 * validator again (invariant L20). Call for each Status of a validator that may vote.
 *
 * A vote clears the mark too, but that does not help a distant or slow validator. Its peers do not wait for it while it
 * is marked, so they have left each height before its votes for that height arrive.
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
 * Broadcasts to a silent validator stop only after it has been marked for more than this many heights, and for at least
 * `roundMs`. A round trip takes less than `roundMs`, so a validator that was marked by mistake is heard in time. If the
 * broadcasts stopped sooner, a distant validator would have to sync before each round that it leads, and would miss the
 * deadline.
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
