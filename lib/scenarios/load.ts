/** Many transactions at once make larger blocks, not failed rounds. */
import type { Scenario, Scene } from "./scenario";
import { agree, allFinal, always, fresh, isEachOnce, isSafe } from "./sight";

/** Two seconds at 100 transactions a second, submitted in one burst. */
const TRANSACTIONS = 200;

const blocks = ({ places }: Scene): string => {
  const heights = [...places.values()].flat().map(({ height }) => height);
  const [first, last] = [Math.min(...heights), Math.max(...heights)];
  return first === last ? `block ${first}` : `blocks ${first} to ${last}`;
};

export const load: Scenario = {
  id: "load",
  title: "100 transactions a second",
  sees: "Two hundred transactions arrive in a burst. They wait in every validator's mempool and fill the next blocks.",
  needs: { seats: [1, 64], cast: 1 },
  steps: [
    {
      when: always,
      say: () => `${TRANSACTIONS} transactions arrive at once.`,
      act: (scene) =>
        Array.from({ length: TRANSACTIONS }, (_, i) => ({
          type: "submit",
          seat: scene.cast[i % scene.cast.length] as number,
          text: fresh(scene, `load ${i}`),
        })),
      expect: {
        text: "All of them are final, each at its own position",
        holds: (scene) =>
          new Set(scene.sent.map(({ id }) => id)).size === TRANSACTIONS && allFinal(scene) && isEachOnce(scene),
      },
      within: 40,
    },
    {
      when: always,
      say: (scene) => `${scene.sent.length} transactions are final, in ${blocks(scene)}.`,
      expect: {
        text: "All validators agree",
        holds: (scene) => agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};
