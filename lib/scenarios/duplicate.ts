/** The same bytes twice are one transaction, sequenced once in the whole chain (P19). */
import type { Scenario } from "./scenario";
import { agree, allFinal, always, finalSince, fresh, isEachOnce, isSafe } from "./sight";

export const duplicate: Scenario = {
  id: "duplicate",
  title: "Duplicate transaction",
  sees: "The same bytes are submitted repeatedly, at several seats. They count as one transaction and become final once.",
  needs: { seats: [1, 64], cast: 1 },
  steps: [
    {
      when: always,
      say: () => "The same bytes are submitted at every seat that this scenario controls.",
      act: (scene) => scene.cast.map((seat) => ({ type: "submit", seat, text: fresh(scene, "twice") })),
      expect: {
        text: "The submissions count as one transaction, and it is final",
        holds: (scene) => new Set(scene.sent.map(({ id }) => id)).size === 1 && allFinal(scene),
      },
      within: 20,
    },
    {
      when: always,
      say: () => "Now the same bytes are submitted again, after they are final.",
      act: (scene) => scene.cast.slice(0, 1).map((seat) => ({ type: "submit", seat, text: fresh(scene, "twice") })),
      expect: {
        text: "It is reported as a duplicate, and the next two blocks do not repeat it",
        holds: (scene) =>
          scene.sent.at(-1)?.duplicate === true &&
          finalSince(scene) >= 2 &&
          isEachOnce(scene) &&
          agree(scene) &&
          isSafe(scene),
      },
      within: 40,
    },
  ],
};
