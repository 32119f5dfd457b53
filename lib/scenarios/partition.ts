/** The table is cut in two: neither side can finalize, and after healing there is one chain. */

import { currentRound } from "@/lib/trace/phase";
import { blocking, blockingOf } from "./people";
import type { Scenario, Scene } from "./scenario";
import { agree, allFinal, always, finalSince, fresh, isSafe, some } from "./sight";

const LIST = new Intl.ListFormat("en-GB");

const sides = (scene: Scene): readonly [readonly number[], readonly number[]] => {
  const one = some(scene, blocking(scene));
  const n = scene.view.table?.n ?? 0;
  return [one, Array.from({ length: n }, (_, seat) => seat).filter((seat) => !one.includes(seat))];
};

export const partition: Scenario = {
  id: "partition",
  title: "Partition and heal",
  sees: "The table is cut in two. Neither side has a quorum, so nothing becomes final until the partition heals.",
  needs: { seats: [4, 64], cast: blockingOf },
  steps: [
    {
      when: always,
      say: (scene) => `Seats ${LIST.format(sides(scene)[0].map(String))} are cut off from the others.`,
      act: (scene) => [
        ...some(scene, 1).map((seat) => ({ type: "submit", seat, text: fresh(scene, "cut") }) as const),
        ...sides(scene)[0].map(
          (seat) => ({ type: "inject", seat, fault: { type: "cut", seats: sides(scene)[1] } }) as const,
        ),
      ],
      expect: {
        text: "The round times out, and one side alone cannot give it up",
        // Votes on their way may still finish a height or two, depending on the machine; then one stays undecided.
        holds: ({ view, before, nowMs }) => {
          const round = currentRound(view);
          if (round === undefined || nowMs <= Math.max(round.enteredAt, before.at) + 2 * round.deadlineMs) return false;
          return round.nullified.length > 0 && !round.certificates.nullify;
        },
      },
      within: 20,
    },
    {
      when: always,
      say: ({ view }) =>
        `${currentRound(view)?.nullified.length} of ${view.table?.n} have voted to give up the round, but ${view.table?.q} are needed: neither side can decide alone. Now the partition heals.`,
      act: () => [{ type: "heal" }],
      expect: {
        text: "One chain: all validators agree, and no transaction is lost",
        holds: (scene) => finalSince(scene) >= 1 && allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};
