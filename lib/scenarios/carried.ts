/** A block that was attested but not finalized must be proposed again in the next round (P7). */
import { blocking, describeAsk, formatHeight, hasPassed, namesOf, toBlock, withholdQuorum } from "./people";
import type { Act, Scenario, Scene } from "./scenario";
import { agree, ahead, allFinal, always, carriedBlock, fresh, isSafe, some } from "./sight";

export const carried: Scenario = {
  id: "carried",
  title: "Finality votes split, the block is carried",
  sees: "All validators attest a block, but too few vote for finality. The next proposer must propose the same block again.",
  needs: { seats: [4, 64], cast: 1 },
  steps: [
    {
      when: always,
      asks: toBlock,
      say: (scene) =>
        `${formatHeight(scene)}, ${namesOf(scene, some(scene, blocking(scene)))} will attest, but not vote for finality.${describeAsk(scene, toBlock(scene), "Pause")}`,
      act: withholdFinality,
      failed(scene) {
        const block = carriedBlock(scene);
        return block && { height: block.height, round: block.proposedRound };
      },
      // Other people take their time to pause. A lasting fault would keep the later round from finalizing too.
      meanwhile: (scene) => (toBlock(scene).length > 0 && hasPassed(scene) ? withholdFinality(scene) : []),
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
        return `Block ${block?.height} was proposed in round ${block?.proposedRound} and became final, unchanged, in round ${block?.finalRound}.${describeAsk(scene, toBlock(scene), "Resume")}`;
      },
      expect: {
        text: "All validators agree, and no transaction is lost",
        holds: (scene) => allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};

function withholdFinality(scene: Scene): readonly Act[] {
  const text = fresh(scene, `carried at ${ahead(scene)}`);
  const submissions = some(scene, 1).map((seat): Act => ({ type: "submit", seat, text }));
  return [...submissions, ...withholdQuorum(scene, "finality", 1)];
}
