/** A practice seat proposes two blocks in one round, and all others keep the evidence (P18). */
import { EVIDENCE_PER_KEY_MAX } from "@/lib/protocol/chain/evidence";
import type { Scenario, Scene } from "./scenario";
import { agree, always, finalSince, hasNewEvidence, isSafe, name } from "./sight";

const liar = ({ liars }: Scene): number | null => liars[0] ?? null;

export const equivocation: Scenario = {
  id: "equivocation",
  title: "Equivocating proposer, evidence captured",
  sees: "A proposer signs two blocks in one round and sends one to each half of the table. The two signatures are evidence against it.",
  needs: { seats: [4, 64], cast: 1, liars: 1 },
  obstacle: ({ view, liars }) =>
    (view.seats[liars[0] ?? -1]?.evidence ?? 0) < EVIDENCE_PER_KEY_MAX
      ? null
      : `It needs a new table: the validators store at most ${EVIDENCE_PER_KEY_MAX} pieces of evidence against one liar.`,
  steps: [
    {
      when: always,
      say: (scene) =>
        `When ${name(scene, liar(scene))} is drawn, it will propose two blocks, one to each half of the table.`,
      focus: liar,
      act: (scene) =>
        scene.liars.slice(0, 1).map((seat) => ({
          type: "inject",
          seat,
          fault: { type: "lie", how: "equivocate proposal" },
        })),
      expect: {
        text: "Every honest validator holds both signatures",
        holds: (scene) =>
          [...scene.views.keys()].every(
            (seat) => seat === liar(scene) || hasNewEvidence(scene, seat, liar(scene) ?? -1),
          ),
      },
      within: 100,
    },
    {
      when: always,
      say: (scene) =>
        `${name(scene, liar(scene))} signed twice. Both messages are stored as evidence and can be exported.`,
      focus: liar,
      act: () => [{ type: "heal" }],
      expect: {
        text: "The honest validators agree on one chain, and it grows",
        holds: (scene) => {
          const honest = new Map([...scene.views].filter(([seat]) => seat !== liar(scene)));
          return finalSince(scene) >= 1 && agree({ ...scene, views: honest }) && isSafe(scene);
        },
      },
      within: 40,
    },
  ],
};
