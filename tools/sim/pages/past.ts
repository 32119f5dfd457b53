/** Rule 11: a page reads each height with the validators that decided it. */
import { matches } from "@/components/events/selectors/eventMatch";
import { parseQuery } from "@/components/events/selectors/eventQuery";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { keyAt, sizeAt } from "@/extras/simulator/oracle/setBooks";
import type { World } from "@/extras/simulator/world/world";
import { nameParts } from "@/lib/trace/selectors/names";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { type Claims, leadersOf, shownKey } from "./truth";

export function* falsePast(world: World, view: View, events: readonly TraceEvent[]): Claims {
  if (view.seatedFrom <= 1) return;
  const borders = [...view.past.map(({ from }) => from), view.seatedFrom].flatMap((from) => [from - 1, from]);
  for (const height of [1, ...borders.filter((it) => it > 1)]) {
    const then = asOf(view, height);
    const n = sizeAt(world, height);
    if (then.table?.n !== n || then.table.q !== quorumOf(n))
      yield [11, "an old height has another size or quorum", `#${height}`];
    else if (then.table.validators.some((_, seat) => shownKey(then, seat) !== keyAt(world, height, seat)))
      yield [11, "an old height has other validators", `#${height}`];
  }
  for (const { height, proposedRound, proposer } of view.blocks)
    if (shownKey(asOf(view, height), proposer) !== leadersOf(world, height, proposedRound).proposer)
      yield [11, "an old block names the wrong proposer", `#${height}`];
  yield* filteredVotes(world, view, events);
}

const namesOf = (set: Pick<View["past"][number], "validators"> | null): readonly string[] =>
  set?.validators.map(({ name }) => nameParts(name).short) ?? [];

/** The filter of the Events view, by the name of each present validator. */
function* filteredVotes(world: World, view: View, events: readonly TraceEvent[]): Claims {
  const [names, former] = [namesOf(view.table), view.past.flatMap(namesOf)];
  const votes = events.filter((event) => event.type === "counted");
  for (const [seat, name] of names.entries()) {
    const terms = parseQuery(`seat:"${name}"`, names, former);
    if (!terms.ok) yield [11, "the filter refuses a validator's name", name];
    else
      for (const vote of votes) {
        const isOwn = keyAt(world, vote.height, vote.seat) === shownKey(view, seat);
        const { table } = asOf(view, vote.height);
        // A validator that changes its key keeps its name.
        if (matches(terms.value, vote, table) !== (isOwn || namesOf(table)[vote.seat] === name))
          yield [11, "the filter gives a vote to the wrong validator", `${name} at #${vote.height}`];
      }
  }
}
