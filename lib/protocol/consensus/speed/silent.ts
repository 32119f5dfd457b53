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
 * True if this validator skips a silent leader in round 0 too, and not only in later rounds. A table with a clearing
 * phase is meant for teaching, and lets the audience see round 0 time out. `alwaysSkips` overrides that exception.
 */
const isForSpeed = ({ params }: ChainConfig, { alwaysSkips }: State): boolean => alwaysSkips || params.clearingMs === 0;

/** True if this validator does not wait for the leader of its current round. */
export function isSkippingSilentLeader(table: ChainConfig, state: State): boolean {
  const { round, phase, enteredAtMs } = state.current;
  const mark = awaitedMark(table, state);
  // If the leader's mark is new in this round, wait until the clearing phase ends. The leader's vote in the previous
  // round may merely be late, and would clear the mark.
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
  // An observer does not mark the committer if a nullify vote has the reason `noProposal`. That reason shows that the
  // voter received the commitment. The observer may just have no link to the committer.
  return state.seat === null && commitment === null && nullifyCertificate.reasons.includes(REASON.noProposal)
    ? null
    : seat;
}

/**
 * Marks as silent every validator that has not voted at this height, if this height already has a mark. Several
 * validators that go offline together then cost one timeout in total. An observer does nothing here, because it sees
 * too few votes.
 *
 * Call when a round's clearing phase ends. By then, every running validator has had time to vote in the previous round.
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
 * Older marks must not trigger `markAbsent`. They make the table skip a round at once, often before the slowest running
 * validator has voted. `markAbsent` would then wrongly mark that validator.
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
  // Do not mark a validator that came back in the last `LAG_TICKS_MAX` ticks while more than `LAG_MAX` heights behind.
  // It needs time to catch up, and would fall behind again if this node stopped waiting for it.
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
  // Report the round as skipped even if this node has not marked the leader yet (`missed`). Other validators may have
  // ended their clearing phase sooner, and so may already have marked the leader in `markAbsent`.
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
 * A validator's silent mark is cleared if its Status reports a height that this node completed at most this many ticks
 * ago. This holds even if the validator is more than `LAG_MAX` heights behind. A tick is half of `roundMs`.
 *
 * Four ticks allow for two round trips of `roundMs` each: the validator first syncs blocks, and then sends its Status.
 * A validator with a longer round trip would miss its deadlines as a leader anyway.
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
 * Clears a validator's silent mark if its Status shows that it is not far behind. This node then waits again in the
 * rounds that the validator leads (invariant L20). Call for each Status of a validator that may vote.
 *
 * A distant or slow validator needs this rule. Peers do not wait for a marked validator, so its votes arrive too late
 * to clear the mark.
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
 * This node stops broadcasting to a validator whose silent mark is more than this many heights old. The mark must also
 * be at least `roundMs` old. This delay lets a wrongly marked validator clear the mark with its next vote. Without the
 * delay, a distant validator would have to sync before each round that it leads, and would miss the deadline.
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
