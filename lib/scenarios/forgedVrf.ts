/** A commitment with a forged VRF proof does not verify and is ignored (P3, P5). */
import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound } from "@/lib/trace/phase";
import { afterwards } from "./oneMessage";
import type { Scenario, Scene } from "./scenario";
import { always, failedRounds, fresh, name, some } from "./sight";

const forger = ({ liars }: Scene): number | null => liars[0] ?? null;

const refused = (scene: Scene) =>
  failedRounds(scene).find(
    ({ committer, nullified, enteredAt }) =>
      enteredAt > scene.first.at &&
      committer === forger(scene) &&
      nullified.some(({ seat, reason }) => seat !== committer && reason === REASON.noCommitment),
  );

export const forgedVrf: Scenario = {
  id: "forged-vrf",
  title: "Forged VRF rejected",
  sees: "A committer forges its random value. The proof fails verification, so the other validators ignore the commitment.",
  needs: { seats: [4, 64], cast: 1, liars: 1 },
  steps: [
    {
      when: always,
      say: (scene) => `${name(scene, forger(scene))} will forge its random value when its turn comes.`,
      focus: forger,
      failed: refused,
      act: (scene) => [
        ...some(scene, 1).map((seat) => ({ type: "submit", seat, text: fresh(scene, "forged") }) as const),
        ...scene.liars
          .slice(0, 1)
          .map((seat) => ({ type: "inject", seat, fault: { type: "lie", how: "forged VRF" } }) as const),
      ],
      expect: {
        text: 'Its round fails for "no commitment": the forged value was ignored',
        holds: (scene) => refused(scene) !== undefined && currentRound(scene.view) !== undefined,
      },
      within: 80,
    },
    {
      when: always,
      say: () => "No validator can choose the draw: a VRF proof is valid for only one value.",
      act: () => [{ type: "heal" }],
      within: 2,
    },
    afterwards((scene) => `The only cost was round ${refused(scene)?.round} of block ${refused(scene)?.height}.`, {
      needsOwn: true,
    }),
  ],
};
