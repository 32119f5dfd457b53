/** A block that was attested but not finalized must be proposed again in the next round (P7). */
import type { Scenario } from "./scenario";
import { agree, ahead, allFinal, always, carriedBlock, fresh, isSafe, some } from "./sight";

export const carried: Scenario = {
  id: "carried",
  title: "Finality votes split, the block is carried",
  sees: "All validators attest a block, but too few vote for finality. The next proposer must propose the same block again.",
  needs: { seats: [4, 4], cast: 2 },
  steps: [
    {
      when: always,
      say: (scene) => `At height ${ahead(scene)}, two seats will attest but withhold their finality votes.`,
      act: (scene) => [
        ...some(scene, 1).map((seat) => ({ type: "submit", seat, text: fresh(scene, "carried") }) as const),
        ...some(scene, 2).map(
          (seat) =>
            ({
              type: "inject",
              seat,
              fault: { type: "withhold", what: "finality", rounds: 1, from: ahead(scene) },
            }) as const,
        ),
      ],
      expect: {
        text: "A block of one round becomes final in a later one",
        holds: (scene) => carriedBlock(scene) !== undefined,
      },
      within: 40,
    },
    {
      when: always,
      say: (scene) => {
        const block = carriedBlock(scene);
        return `Block ${block?.height} was proposed in round ${block?.proposedRound} and became final, unchanged, in round ${block?.finalRound}.`;
      },
      expect: {
        text: "All validators agree, and no transaction is lost",
        holds: (scene) => allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};
