/** The whitepaper's first edge case: the validator whose turn it is does not commit. */

import { committerOf } from "@/lib/protocol/chain/delegation";
import { REASON } from "@/lib/protocol/chain/votes";
import { withoutOne } from "./oneMessage";
import type { Scenario, Scene } from "./scenario";
import { describeTimeout, withheldFrom } from "./waiting";

export const committerSilent: Scenario = {
  id: "committer-silent",
  title: "Fails to commit",
  sees: "The committer sends nothing. After the timeout the others vote to give up the round, and the next seat commits.",
  needs: { seats: [4, 64], cast: 0 },
  steps: withoutOne({
    what: "commitment",
    reason: REASON.noCommitment,
    culprit: ({ committer }) => committer,
    next: nextCommitter,
    waits: (scene) => describeTimeout(scene, nextTurn(scene)),
    within: 80,
  }),
};

/** P5: the commitment for the next height may have been sent already, and the view may be a height old. */
const AHEAD = 2;

function nextCommitter({ view: { table, height }, cast }: Scene) {
  const turns = Array.from({ length: table?.n ?? 0 }, (_, at) => {
    const from = height + AHEAD + at;
    return { seat: table === null ? 0 : committerOf(table, from, 0), from };
  });
  return turns.find(({ seat }) => cast.includes(seat)) ?? { seat: turns[0]?.seat ?? 0, from: height };
}

/** A seat that got its fault too late for one turn withholds at its next. */
function nextTurn(scene: Scene): number {
  const [from, n] = [withheldFrom(scene), scene.view.table?.n ?? 1];
  return from + n * Math.max(0, Math.ceil((scene.view.height - from) / n));
}
