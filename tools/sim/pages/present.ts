/** Rules 7 to 10 and 12: what a page says of the table's present, of its own return, and of validators that have returned. */

import { phaseCards } from "@/components/learn/selectors/phaseCards";
import { describeLeave } from "@/components/notices/leaving";
import { noticesOf } from "@/components/notices/notices";
import { describePending } from "@/components/pool/selectors/pendingText";
import { gridRows } from "@/components/rounds/selectors/gridRows";
import { seatNews } from "@/components/seats/selectors/seatNews";
import { tabTitle } from "@/components/shell/notifier";
import { ownRole } from "@/components/tile/selectors/ownRole";
import { describeBrowser, describeSpare, healthOf, rosterOf } from "@/components/validators/selectors/roster";
import { keyAt } from "@/extras/simulator/oracle/setBooks";
import type { Host, World } from "@/extras/simulator/world/world";
import { describeLack, rowTop } from "@/lib/page/selectors/blockRow";
import { failureStory } from "@/lib/page/selectors/failureStory";
import { describeVoting, quorumOf, votingOf, votingShare } from "@/lib/page/selectors/quorum";
import { gridColumns } from "@/lib/page/selectors/roundsGrid";
import type { PageState } from "@/lib/page/state/pageSession";
import { isAtStandstill, isCatchingUp, phaseOf } from "@/lib/trace/phase";
import {
  describeAbsentBlock,
  describeCaughtUp,
  describeSearched,
  isOnItsWay,
  newestBlocks,
} from "@/lib/trace/selectors/catchUp";
import { announcement, explain, headline, plain } from "@/lib/trace/selectors/explain";
import { seatName } from "@/lib/trace/selectors/rounds";
import { describeSeat, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { shownRound } from "@/lib/trace/selectors/shownRound";
import type { View } from "@/lib/trace/view";
import type { Heard } from "./heard";
import { isBehind, isOutOfTouch, isStuck, LAG_MIN, type Lag } from "./lag";
import { type Claims, isFaulty, shownKey } from "./truth";

export interface Witness {
  readonly host: Host;
  readonly heard: Heard;
  readonly lag: Lag;
  /** The view of the last check. */
  readonly checked: View;
}

export function* falsePresent(world: World, state: PageState, page: Witness): Claims {
  const { view } = state;
  const { host, lag } = page;
  const behind = !isAtStandstill(view) && isBehind(world, host, lag, view);
  const where = `at #${view.tip.height} of ${world.oracle.chain.size}`;
  if (behind || isCatchingUp(view))
    for (const what of narration(state, page.checked)) yield [7, `a page that is behind shows ${what}`, where];
  if (isCatchingUp(view)) {
    for (const what of verdicts(state, lag)) yield [7, `a page that catches up has ${what}`, where];
    if (!state.left && !tabTitle(state).includes("Catching up"))
      yield [7, "a page that catches up has another title", where];
  }
  // A peer that refuses to serve blocks has answered, and the page must say so.
  if (isOutOfTouch(world, host, lag) && (lag.isPaused || !view.unserved))
    for (const what of verdicts(state, lag))
      yield [10, `a page that stands still or has just woken has ${what}`, where];
  if (isCatchingUp(view) && isStuck(world, host, lag)) yield [7, "a page is catching up without a reason", where];
  const isBlind = behind || isAtStandstill(view) || isOutOfTouch(world, host, lag);
  if (isBlind && /is not final/.test(describeAbsentBlock(view, view.tip.height + 1)))
    yield [12, "a page that cannot tell says that a block is not final", where];
  if (isBlind && describeSearched(view) === "the chain")
    yield [12, "a page that lacks blocks says that it has searched the chain", where];
  yield* fetched(world, view, page, behind);
  yield* newest(world, view);
  yield* news(world, state, page);
}

/** The parts of the page that describe a round as the current one. */
function narration(state: PageState, before: View): readonly string[] {
  const { view } = state;
  const rounds = [shownRound(view, false), shownRound(view, true)];
  const parts = {
    "a round on the ring": rounds.some((it) => it !== undefined),
    "a headline": rounds.some((it) => headline(it, view).length > 0),
    "a role": rounds.some((it) => /committer|proposer|voter/.test(ownRole(it, view))),
    "a phase": rounds.some((it) => phaseCards(it, view, phaseOf(view, view.at)).step !== null),
    "a sentence about a round": /round|propos|attest|about \d/i.test(plain(explain(view, view.at), view.at)),
    "an open column": gridColumns(view, 1).some(({ outcome }) => outcome === "open"),
    "a pending block's votes": /\d/.test(describePending(view)),
    "a round that cannot end": failureStory(view, [], true)?.isStuck === true,
    "a seat's part in a round": rosterOf(view, state, null).some(({ role }) => role !== "–"),
    "an announcement": announcement(before, view) !== null,
  };
  return Object.entries(parts).flatMap(([what, isShown]) => (isShown ? [what] : []));
}

const ABSENT = /offline|not voting|no link|since/;

/** What a page with only old news must leave unsaid. It knows since when its own node is paused. */
function verdicts(state: PageState, { isPaused }: Lag): readonly string[] {
  const { view } = state;
  const voting = votingOf(state);
  const health = healthOf(view, voting, rosterOf(view, state, null), new Set());
  const notices = noticesOf(state);
  const parts = {
    "an absent seat": seatSummaries(view, state).some((it) => ABSENT.test(describeSeat(it))),
    "an absent row": gridRows(view, view, state, []).some(
      ({ note, isSelf }) => ABSENT.test(note) && !(isSelf && isPaused && note === `paused since #${view.height}`),
    ),
    "a count of voters": /\d/.test(
      `${describeVoting(voting)} ${votingShare(voting)} ${describeSpare(health)} ${describeBrowser(health)}`,
    ),
    "a forecast for the table": /remain|stalls/.test(describeLeave(state)),
    "a verdict on the quorum": quorumOf(state) !== "unknown",
    "news of seats": seatNews(view, state, view.at).length > 0,
    "a notice about the others": notices.some(({ kind }) =>
      /quorum|partitioned|late|behind|listening|stuck/.test(kind),
    ),
    "another validator's height": rosterOf(view, state, null).some((it) => it.seat !== view.seat && it.head !== null),
  };
  return Object.entries(parts).flatMap(([what, isSaid]) => (isSaid ? [what] : []));
}

/** Rule 8. */
function* fetched(world: World, view: View, { lag }: Witness, behind: boolean): Claims {
  const words = describeCaughtUp(view);
  if (words === null) return;
  const [from = 0, to = from] = (words.match(/\d+/g) ?? []).map(Number);
  const where = `"${words}" at #${view.tip.height} of ${world.oracle.chain.size}`;
  // A node that hears nothing after its return cannot know what it has missed.
  if (behind || Math.min(lag.missedUntil, lag.proved) - to >= LAG_MIN) yield [8, '"Caught up" comes too early', where];
  if (from > to || to > view.tip.height) yield [8, '"Caught up" names blocks that the node lacks', where];
}

function* newest({ oracle }: World, view: View): Claims {
  for (const { height, id } of newestBlocks(view).slice(-1))
    if (oracle.chain.get(height)?.blockId !== id) yield [8, "the newest block is not final", `#${height}`];
  // A certificate may exist before any node has stored its block, and a node that repairs a block counts that one.
  const beyond = oracle.chain.size + 2;
  if (isOnItsWay(view, beyond) || rowTop(view, 0) >= beyond)
    yield [8, "a block that is not final is said to be missing here", describeLack(view.tip.height, rowTop(view, 0))];
}

/** P31 calls a validator absent after 90 s without a vote or Status. */
const HEARD_WITHIN_MS = 60_000;

/** Rule 9. */
function* news(world: World, state: PageState, { heard, host }: Witness): Claims {
  const { view } = state;
  const titles = seatNews(view, state, view.at).map(({ title }) => title);
  for (const seat of view.seats.keys()) {
    const [key, name] = [shownKey(view, seat), seatName(view, seat)];
    const isHeard = world.nowMs - (heard.heardMs.get(key) ?? Number.NEGATIVE_INFINITY) < HEARD_WITHIN_MS;
    const isOffline = titles.includes(`${name} is offline`);
    if (isHeard && (isOffline || view.away.some((it) => it.seat === seat)))
      yield [9, "a validator that votes is called offline", `key ${key}`];
    const isLinked = [...(host.node?.peers.values() ?? [])].some((it) => it.seat === seat);
    if (isOffline && isLinked && !isFaulty(world, key))
      yield [9, "a connected validator is called offline", `key ${key}`];
  }
  for (const title of titles) {
    const [, name, seat, from] = /^(.*) has seat (\d+) from #(\d+)$/.exec(title) ?? [];
    const isOwner = () =>
      name === seatName(view, Number(seat)) &&
      shownKey(view, Number(seat)) === keyAt(world, Number(from), Number(seat));
    if (name !== undefined && !isOwner()) yield [2, "the news gives a seat to the wrong validator", title];
    if (/ voting, /.test(title) && title !== describeVoting(votingOf(state)))
      yield [5, "the news and the bar count different voters", title];
  }
}
