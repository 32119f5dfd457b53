/** The whitepaper's second edge case: a seat is drawn and does not propose. */

import { drawModulus } from "@/lib/protocol/chain/delegation";
import { REASON } from "@/lib/protocol/chain/votes";
import { currentRound } from "@/lib/trace/phase";
import { withoutOne } from "./oneMessage";
import type { Scenario, Scene } from "./scenario";
import { name } from "./sight";
import { about } from "./waiting";

export const proposerSilent: Scenario = {
  id: "proposer-silent",
  title: "Fails to propose",
  sees: "The drawn proposer sends no block. The round times out, and the next round draws again.",
  needs: { seats: [4, 64], cast: 0 },
  steps: withoutOne({
    what: "proposal",
    reason: REASON.noProposal,
    culprit: ({ drawn }) => drawn?.proposer,
    next: nextProposer,
    waits: describeDraw,
    when: (scene) =>
      waiting(scene) !== undefined || scene.cast.length <= 1 || scene.view.height > scene.first.height + 2,
    // Chance draws it: with four seats it is spared a hundred times in a row once in 10¹².
    within: 100,
  }),
};

/** A shorter clearing phase is over before the page has seen the draw. */
const CLEARING_MS_MIN = 1_000;

/** The drawn seat, if it is in the cast and still waits for transactions (P7). */
function waiting({ view, cast, nowMs }: Scene): number | undefined {
  const round = currentRound(view);
  if (round === undefined || round.proposal !== null) return undefined;
  // With transactions it proposes when the clearing phase ends, and the fault must arrive before that.
  const isBusy = view.pool.waiting > 0 || view.blocks.slice(-2).some(({ txIds }) => txIds.length > 0);
  if (nowMs > round.enteredAt + (isBusy && round.clearingMs >= CLEARING_MS_MIN ? round.clearingMs : round.idleMs) * 0.6)
    return undefined;
  return cast.find((seat) => seat === round.drawn?.proposer);
}

function nextProposer(scene: Scene) {
  const { table, height } = scene.view;
  const drawn = waiting(scene);
  if (drawn !== undefined) return { seat: drawn, from: height };
  // At the present height, a seat that lags could use up its fault in a round that the others have left.
  return { seat: scene.cast.find((seat) => table !== null && seat < drawModulus(table)) ?? 0, from: height + 1 };
}

function describeDraw(scene: Scene, seat: number | undefined): string {
  const { n = 0, params } = scene.view.table ?? {};
  const { idleMs = 0, roundMs = 0 } = params ?? {};
  return seat === undefined
    ? `Waiting for a draw and a timeout: ${about(idleMs + roundMs)}.`
    : `Waiting for a draw to pick ${name(scene, seat)}: ${about(n * idleMs + roundMs)} on average.`;
}
