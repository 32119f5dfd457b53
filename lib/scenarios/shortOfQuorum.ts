/** The whitepaper's third edge case: too few have signed when the round ends. */

import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound } from "@/lib/trace/phase";
import type { FailedRoundView } from "@/lib/trace/view";
import { afterwards } from "./oneMessage";
import { payInRound } from "./payment";
import { blocking, describeAsk, formatHeight, hasPassed, namesOf, toBlock, withholdQuorum } from "./people";
import type { Scenario, Scene } from "./scenario";
import { ahead, always, failedFor, some } from "./sight";
import { describeTimeout, withheldFrom } from "./waiting";

/** The failed round that lacked attestations. On a busy machine others may fail because votes arrive late. */
const meant = (scene: Scene): FailedRoundView | undefined =>
  failedFor(
    scene,
    REASON.noQuorum,
    ({ attested, height }) => height >= withheldFrom(scene) && attested.length < (scene.view.table?.q ?? 0),
  );

/** The faults must reach all their seats before the clearing phase ends. */
const INJECTION_MS = 400;

/** The present height if a transaction waits for it and no block can have been proposed yet. */
function struckHeight(scene: Scene): number {
  const { view, nowMs } = scene;
  const { enteredAt = 0, clearingMs = 0 } = currentRound(view) ?? {};
  return view.pool.shown.length > 0 && nowMs + INJECTION_MS < enteredAt + clearingMs ? view.height : ahead(scene);
}

export const shortOfQuorum: Scenario = {
  id: "short-of-quorum",
  title: "Too few signatures",
  sees: "A block is proposed, but falls one signature short of a quorum. The block is dropped; its transactions stay in the mempool.",
  needs: { seats: [4, 64], cast: 1 },
  steps: [
    {
      when: always,
      asks: toBlock,
      failed: meant,
      waits: (scene) => describeTimeout(scene, withheldFrom(scene)),
      say: (scene) =>
        `${formatHeight(scene, struckHeight(scene))}, ${namesOf(scene, some(scene, blocking(scene)))} will not sign the proposed block, which needs ${scene.view.table?.q} signatures.${describeAsk(scene, toBlock(scene), "Pause")}`,
      // Other people take their time to pause.
      act: (scene) => withholdQuorum(scene, "attestation", toBlock(scene).length === 0 ? 1 : null, struckHeight(scene)),
      meanwhile(scene) {
        if (toBlock(scene).length > 0) return payInRound(scene, false);
        // A seat has got its fault too late.
        if (hasPassed(scene)) return withholdQuorum(scene, "attestation", 1);
        return payInRound(scene, scene.view.height >= withheldFrom(scene));
      },
      expect: {
        text: 'A round fails, and the signed reason is "no quorum"',
        holds: (scene) => meant(scene) !== undefined,
      },
      within: 40,
    },
    afterwards((scene) => {
      const failed = meant(scene);
      return `Round ${failed?.round} of block ${failed?.height} ended with ${failed?.attested.length} of ${scene.view.table?.q} signatures.${describeAsk(scene, toBlock(scene), "Resume")}`;
    }),
  ],
};
