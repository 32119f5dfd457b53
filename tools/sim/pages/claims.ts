/** Compares what the real selectors make of one node's trace with the truth. The rules are in tools/sim/README.md. */

import { noticesOf } from "@/components/notices/notices";
import { gapsAroundMissedTurns, withAbsences, withStopped } from "@/components/rounds/selectors/gridGaps";
import { type GridRow, gridRows } from "@/components/rounds/selectors/gridRows";
import { voteRows } from "@/components/tile/selectors/voteRows";
import { timelineOf } from "@/components/timeline/selectors/timeline";
import type { RoundFailed } from "@/extras/headless/failedRounds";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { keyAt, seatAt, sizeAt } from "@/extras/simulator/oracle/setBooks";
import type { World } from "@/extras/simulator/world/world";
import { votingOf } from "@/lib/page/selectors/quorum";
import { type Column, gridColumns } from "@/lib/page/selectors/roundsGrid";
import type { PageState } from "@/lib/page/state/pageSession";
import { failureOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { shownRound } from "@/lib/trace/selectors/shownRound";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { Heard } from "./heard";
import { falsePast } from "./past";
import { falsePresent, type Witness } from "./present";
import { type Claims, hasCast, hasVotedAt, isFaulty, keyOf, leadersOf, shownKey, type VoteKind } from "./truth";
import { describeFalse, falseRecords } from "./words";

const COLUMNS = 8;

/** Events for the Timeline, and the table before the first of them. */
export interface Excerpt {
  readonly table: View["table"];
  readonly events: readonly TraceEvent[];
}

export function* falseClaims(
  world: World,
  state: PageState,
  page: Witness & { readonly recent: readonly Excerpt[] },
): Claims {
  const { view } = state;
  const { recent, heard } = page;
  yield* accusations(world, view);
  // After a fork there is no single chain to compare with.
  if (!world.oracle.judging) return;
  const rows = gridRows(view, view, state, []);
  const gaps = [...withStopped([], rows, view.height), ...gapsAroundMissedTurns(view)];
  const columns = gridColumns(view, COLUMNS).map((it) => withAbsences(it, rows, gaps));
  for (const column of columns) {
    yield* cells(world, view, column);
    yield* cause(world, view, column);
  }
  for (const row of rows) yield* standing(world, view, row, heard);
  for (const lingers of [false, true]) yield* ring(world, state, columns, lingers);
  yield* voters(state, rows);
  yield* falseRecords(world, state, columns.at(-2));
  yield* falsePresent(world, state, page);
  yield* timeline(world, view, recent);
  yield* falsePast(
    world,
    view,
    recent.flatMap(({ events }) => events),
  );
  // watch.ts gives a pause the index of its host as its ID.
  for (const { id, seat } of view.faults)
    if (shownKey(view, seat) !== world.hosts[id]?.key) yield [2, "the wrong validator is paused", `seat ${seat}`];
}

/** P8: an honest proposer's block may be refused for these. */
const OBJECTIONS = ["unjustified", "unanswered", "clock-off"];

/** What a headless validator logs about a failed round. */
export function* falseLogs(world: World, { height, round, waitedFor, rejected }: RoundFailed): Claims {
  const leaders = Object.values(leadersOf(world, height, round));
  for (const member of [waitedFor, rejected])
    if (member?.signingKey && !leaders.includes(keyOf(member.signingKey)))
      yield [2, "the log names a validator that did not lead the round", `${height}/${round}`];
  const { signingKey, code } = rejected ?? {};
  if (signingKey && code && !OBJECTIONS.includes(code) && !isFaulty(world, keyOf(signingKey)))
    yield [1, "the log calls an honest block invalid", `${code} in ${height}/${round}`];
}

function* accusations(world: World, view: View): Claims {
  for (const [seat, { evidence, blamed }] of view.seats.entries())
    if ((evidence > 0 || blamed !== null) && !isFaulty(world, shownKey(view, seat)))
      yield [1, "an honest validator is flagged", `seat ${seat}, ${blamed?.code ?? "evidence"}`];
  const { height = 0, liars = [] } = view.halt ?? {};
  for (const seat of liars)
    if (!isFaulty(world, shownKey(asOf(view, height), seat)))
      yield [1, "a fork is blamed on an honest validator", `seat ${seat}`];
}

const VOTES: Readonly<Record<string, VoteKind>> = { attest: "attest", finality: "finality", skip: "nullify" };
const SPARED: Readonly<Record<string, string>> = {
  spareAttest: "attest",
  spareFinality: "finality",
  spareSkip: "skip",
};

const countIn = ({ cells }: Column, mark: string): number =>
  cells.filter((marks) => marks?.some((it) => it.startsWith(mark))).length;

function* cells(world: World, view: View, column: Column): Claims {
  const { height, round } = column;
  if (round === null) return;
  const { committer, proposer } = leadersOf(world, height, round);
  for (const [seat, marks] of column.cells.entries()) {
    const key = shownKey(view, seat);
    for (const mark of marks ?? []) {
      const where = `${mark} of key ${key} in ${height}/${round}`;
      const [vote, spared] = [VOTES[mark.split(" ")[0] ?? ""], SPARED[mark]];
      const holder = /commit/i.test(mark) ? committer : /propos/i.test(mark) ? proposer : key;
      if (mark === "twice" && !isFaulty(world, key)) yield [1, "the grid accuses an honest validator", where];
      if (key !== holder || seatAt(world, height, { key }) < 0) yield [2, "a mark is in the wrong row", where];
      if (vote && !hasCast(world, key, vote, height, round)) yield [3, "the grid invents a vote", where];
      if (spared && countIn(column, spared) < quorumOf(sizeAt(world, height)))
        yield [3, "a vote is called not needed without a quorum", where];
    }
  }
}

function* cause(world: World, view: View, { height, outcome, seen }: Column): Claims {
  if (seen === undefined || outcome === "final" || outcome === "open") return;
  const { seat, words, isAccused } = failureOf(view, { ...seen, height });
  if (seat === null) return;
  const key = shownKey(asOf(view, height), seat);
  const where = `${words}, in ${height}/${seen.round}`;
  if (isAccused && !isFaulty(world, key)) yield [1, "an honest leader is called a liar", where];
  if (!Object.values(leadersOf(world, height, seen.round)).includes(key))
    yield [2, "a round's failure is given to a validator that did not lead it", where];
}

/** The last votes of a validator may be stored and never sent, or be on their way. */
const SINCE_SLACK = 1;

function* standing(world: World, view: View, row: GridRow, heard: Heard): Claims {
  const { seat, since, lastVote, head, isSelf, note } = row;
  const key = shownKey(view, seat);
  if (isFaulty(world, key)) return;
  if (lastVote !== null && !hasVotedAt(world, key, lastVote))
    yield [3, "a last vote was not cast", `key ${key} at ${lastVote}`];
  const block = view.blocks.find(({ id }) => id === head);
  if (block !== undefined && block.height > (lastVote ?? 0))
    yield [2, "a validator's head is a block that another key signed", `key ${key} at ${block.height}`];
  // A validator may pause before it goes offline, and may vote behind a broken link.
  if (/since/.test(note) && !row.isPaused) yield [4, "a row names a start that this node cannot know", note];
  if (since === null) return;
  // No node can tell a validator that has stopped from one that missed its turn, and whose later votes have not arrived.
  if (heard.missedTurns.has(`${key}/${since}`) && !isSelf && (heard.votedAt.get(key) ?? 0) <= since + SINCE_SLACK)
    return;
  for (let height = view.tip.height; height > since + SINCE_SLACK; height--)
    if (hasVotedAt(world, key, height))
      return yield [4, "a validator voted after it is said to have stopped", `key ${key}: ${since}, not ${height}`];
}

function* ring(world: World, state: PageState, columns: readonly Column[], lingers: boolean): Claims {
  const { view } = state;
  const shown = shownRound(view, lingers);
  if (shown === undefined) return;
  const { height, round } = shown;
  const { committer, proposer } = leadersOf(world, height, round);
  yield* describeFalse(world, view, shown);
  const seats = seatSummaries(view, state, shown);
  for (const it of seats) {
    const key = shownKey(view, it.seat);
    const where = `key ${key} in ${height}/${round}`;
    if ((it.isCommitter && key !== committer) || ((it.isProposer || it.hasProposed) && key !== proposer))
      yield [2, "the ring gives a role to the wrong validator", where];
    const votes = [it.attested && "attest", it.votedFinal && "finality", it.nullified !== null && "nullify"] as const;
    if (votes.some((vote) => vote && !hasCast(world, key, vote, height, round)))
      yield [3, "the ring invents a vote", where];
  }
  const column = columns.find((it) => it.height === height && it.round === round);
  if (!lingers && view.tip.height < height && column !== columns.at(-1))
    yield [5, "the ring and the grid are in different rounds", `${height}/${round}`];
  if (column === undefined) return;
  for (const { kind, tally } of voteRows(shown, view)) {
    const [inTile, inGrid] = [tally.of - tally.missing.length, countIn(column, kind === "failed" ? "skip" : kind)];
    if (inTile !== inGrid)
      yield [5, "the tally and the grid differ", `${kind} in ${height}/${round}: ${inTile} and ${inGrid}`];
  }
}

function* voters(state: PageState, rows: readonly GridRow[]): Claims {
  const { seats, need } = votingOf(state);
  const following = rows.filter(({ isFollowing }) => isFollowing).length;
  if (following !== seats.length) yield [5, "the bar and the grid count different voters", `${seats}; ${following}`];
  if (seats.length >= need && noticesOf(state).some(({ kind }) => kind === "no-quorum" || kind === "partitioned"))
    yield [5, "a notice denies the quorum that the bar counts", `${seats}`];
}

function* timeline(world: World, view: View, recent: readonly Excerpt[]): Claims {
  const events = recent.flatMap((it) => it.events);
  const { marks } = timelineOf(events, view.table, view.seat, recent[0]?.table);
  const bySeq = new Map(events.map((event) => [event.seq, event]));
  for (const { seq, seat, sign } of marks) {
    const event = bySeq.get(seq);
    if (event?.type !== "counted" && event?.type !== "drawn" && event?.type !== "proposed") continue;
    const actor = event.type === "counted" ? event.seat : event.type === "drawn" ? event.committer : event.proposer;
    if (shownKey(view, seat) !== keyAt(world, event.height, actor))
      yield [2, "a mark of the Timeline is in the wrong lane", `${sign} in ${event.height}/${event.round}`];
  }
}
