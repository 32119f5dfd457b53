/** Rules 2, 3 and 5 for the selectors that put a round into words, and for the list of validators. */

import { silencesOf } from "@/components/inspect/selectors/silences";
import { phaseCards } from "@/components/learn/selectors/phaseCards";
import { statementsOf } from "@/components/rounds/selectors/signed";
import { ownRole } from "@/components/tile/selectors/ownRole";
import { rosterOf } from "@/components/validators/selectors/roster";
import type { World } from "@/extras/simulator/world/world";
import { failureStory } from "@/lib/page/selectors/failureStory";
import type { Column } from "@/lib/page/selectors/roundsGrid";
import type { PageState } from "@/lib/page/state/pageSession";
import { phaseOf } from "@/lib/trace/phase";
import { drawSentences, shownDraw } from "@/lib/trace/selectors/drawText";
import { explain, explainOutcome, headline, type Part } from "@/lib/trace/selectors/explain";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { describeMissingVote, seatName } from "@/lib/trace/selectors/rounds";
import type { ShownRound } from "@/lib/trace/selectors/shownRound";
import type { View } from "@/lib/trace/view";
import { type Claims, hasCast, hasVotedAt, isFaulty, leadersOf, shownKey } from "./truth";

/** The sentences, the badge, the cards and the captions of the round on the ring. */
export function* describeFalse(world: World, now: View, shown: ShownRound): Claims {
  const { height, round, outcome, drawn } = shown;
  const [view, where] = [asOf(now, height), `${height}/${round}`];
  const { committer, proposer } = leadersOf(world, height, round);
  const named = (parts: readonly Part[]) =>
    parts.flatMap((it) => (typeof it === "object" && "seat" in it ? [shownKey(view, it.seat)] : []));
  const nameOf = (key: number | undefined) =>
    seatName(view, view.table?.validators.findIndex((_, it) => shownKey(view, it) === key) ?? -1);
  if (named(headline(shown, now)).some((key) => key !== (drawn === null ? committer : proposer)))
    yield [2, "the headline names the wrong leader", where];
  if (outcome === null && named(explain(now, now.at)).some((key) => key !== committer && key !== proposer))
    yield [2, "the sentence waits for a validator that does not lead the round", where];
  const [role, own] = [ownRole(shown, now), shownKey(now, now.seat ?? -1)];
  if ((role === "committer" && own !== committer) || (role === "proposer" && own !== proposer))
    yield [2, "the badge has the wrong role", where];
  const { commit, propose } = phaseCards(shown, now, phaseOf(now, now.at)).notes;
  if ((commit && commit !== nameOf(committer)) || (propose && propose !== nameOf(proposer)))
    yield [2, "a card names the wrong leader", where];
  const draw = view.table && drawn?.beta && drawSentences(view.table, { height, round, beta: drawn.beta });
  if (draw && !(draw[0]?.includes(nameOf(committer)) && draw[2]?.includes(nameOf(proposer))))
    yield [2, "the draw is explained with the wrong leader", where];
  const equation = shownDraw(shown, now);
  if (equation && (equation.committer !== nameOf(committer) || equation.proposer !== nameOf(proposer)))
    yield [2, "a tile's draw names the wrong leader", where];
  if (outcome !== null && /is final/.test(explainOutcome(shown, now).join("")) && !world.oracle.chain.has(height))
    yield [3, "a block is called final too early", where];
  for (const kind of ["attest", "finality"] as const)
    if (describeMissingVote(view, shown, kind, outcome !== null) === "all have signed")
      for (const seat of view.table?.validators.keys() ?? [])
        if (!hasCast(world, shownKey(view, seat), kind, height, round)) yield [3, "a caption invents a vote", where];
}

/** The list of validators, and what the page says of earlier rounds. */
export function* falseRecords(world: World, state: PageState, column: Column | undefined): Claims {
  const { view } = state;
  for (const { seat, head } of rosterOf(view, state, null)) {
    const key = shownKey(view, seat);
    if (head !== null && seat !== view.seat && !isFaulty(world, key) && !hasVotedAt(world, key, head + 1))
      yield [3, "the list gives a validator a block that it may lack", `key ${key} at ${head}`];
    for (const { mark, text } of column ? statementsOf(view, column, seat) : [])
      if (!column?.cells[seat]?.includes(mark)) yield [5, "a cell and its explanation differ", text];
  }
  const failed = [...view.failed, ...view.rounds.map(({ round }) => ({ height: view.height, round }))];
  const hasLed = (key: number) =>
    failed.some((it) => Object.values(leadersOf(world, it.height, it.round)).includes(key));
  for (const { seat, words } of silencesOf(view).causes)
    if (seat !== null && !hasLed(shownKey(view, seat)))
      yield [2, "failed rounds are given to the wrong validator", words];
  const story = failureStory(view);
  const last = view.blocks.at(-1);
  if (story !== null && story.height === last?.height && story.round === last.finalRound)
    yield [5, "the round that decided a block is said to have failed", `${story.height}/${story.round}`];
}
