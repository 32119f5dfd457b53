/** A block that was attested but not finalized must be proposed again in the next round (P7). */
import { askWords, blocking, namesOf, toBlock, withholdQuorum } from "./people";
import type { Scenario, Scene } from "./scenario";
import { agree, ahead, allFinal, always, carriedBlock, failedRounds, isSafe, some } from "./sight";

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
        `At height ${ahead(scene)}, ${namesOf(scene, some(scene, blocking(scene)))} will attest, but not vote for finality.${askWords(scene, toBlock(scene), "Pause")}`,
      act: (scene) => withholdQuorum(scene, "finality", "carried"),
      // A fault that has waited for other people would keep every later round from finalizing too.
      meanwhile: (scene) => (toBlock(scene).length > 0 && isHeldUp(scene) ? [{ type: "heal" }] : []),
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
        return `Block ${block?.height} was proposed in round ${block?.proposedRound} and became final, unchanged, in round ${block?.finalRound}.${askWords(scene, toBlock(scene), "Resume")}`;
      },
      expect: {
        text: "All validators agree, and no transaction is lost",
        holds: (scene) => allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};

const isHeldUp = (scene: Scene): boolean =>
  !scene.told.some(({ type }) => type === "heal") &&
  failedRounds(scene).some(({ certificates }) => certificates.attest);
