/** Why the whitepaper's single round of signatures is unsafe even if nobody lies, and why the finality vote (P9) is safe. */
import { finalIdAt, storedByOneRound } from "@/lib/trace/selectors/weakerRule";
import type { View } from "@/lib/trace/view";
import { shortName } from "./chains";
import { compareRules } from "./comparison";
import type { Act, Scenario, Scene } from "./scenario";
import { agree, allFinal, always, atWork, failedRounds, isSafe } from "./sight";
import { about } from "./waiting";

const injections = ({ told }: Scene) => told.flatMap((act) => (act.type === "inject" ? [act] : []));

/** The validator that alone gets the attestations. It is not the observer, so the page shows the round that fails. */
function loneOf(scene: Scene): number {
  const [funnel] = injections(scene).flatMap(({ fault }) => (fault.type === "funnel" ? [fault.to] : []));
  return funnel ?? scene.cast.find((seat) => seat !== scene.view.seat) ?? 0;
}

const SEATS = [0, 1, 2, 3];
const othersOf = (scene: Scene): readonly number[] => SEATS.filter((seat) => seat !== loneOf(scene));
const loneName = (scene: Scene): string => shortName(scene, loneOf(scene));
const funnelAt = (scene: Scene, seat: number): Act => ({
  type: "inject",
  seat,
  fault: { type: "funnel", to: loneOf(scene) },
});

/** Equal texts are one transaction (P19), so the amount differs with the height. */
const pay = (scene: Scene): Act => ({
  type: "submit",
  seat: loneOf(scene),
  text: `Uma pays Vic ${100 + scene.view.height}`,
});
const paymentOf = ({ told }: Scene): string => told.findLast((act) => act.type === "submit")?.text ?? "";

/** The first round of the play that the lone validator proposed and saw attested, and that the observer did not. */
function struckRound(scene: Scene) {
  const { view, views } = scene;
  const lone = views.get(loneOf(scene));
  const present = view.rounds.map((round) => ({ ...round, height: view.height }));
  return [...failedRounds(scene), ...present].find(
    ({ height, proposal, nullified, certificates }) =>
      proposal?.proposer === loneOf(scene) &&
      proposal.txCount > 0 &&
      lone !== undefined &&
      storedByOneRound(lone, height) === proposal.blockId &&
      !certificates.attest &&
      // At a healthy table too, one validator is the first to have a quorum.
      (nullified.length > 0 || (lone.tip.height < height && scene.nowMs - proposal.at > STRANDED_MS)),
  );
}

const STRANDED_MS = 400;

const hasReplaced = (scene: Scene, view: View | undefined): boolean => {
  const struck = struckRound(scene);
  const id = struck && view && finalIdAt(view, struck.height);
  return Boolean(id) && id !== struck?.proposal?.blockId;
};

function describeWait(scene: Scene): string {
  const { n = 0, params } = scene.view.table ?? {};
  return `Waiting for a draw to pick ${loneName(scene)}: ${about(n * (params?.idleMs ?? 0))} on average.`;
}

export const oneRound: Scenario = {
  id: "one-round",
  title: "One round of signatures",
  sees: "Only one validator receives the attestations for a block, and is then cut off. Nobody lies, and yet the whitepaper's rule would fork the chain.",
  needs: { seats: [4, 4], cast: 4 },
  compare(scene, drawn) {
    const struck = struckRound(scene);
    if (struck === undefined) return drawn;
    return compareRules(scene, drawn, {
      height: struck.height,
      seats: SEATS,
      rule: "By the whitepaper's rule",
      needs: "3 attestations make a block final.",
      ours: "After the attestations, 3 must vote for finality.",
      loss: `“${paymentOf(scene)}” was final at ${loneName(scene)}, and would be taken back.`,
      textOf: (id) => (id === struck.proposal?.blockId ? paymentOf(scene) : null),
    });
  },
  steps: [
    {
      // A validator that was paused must first catch up.
      when: ({ cast, views, view }) =>
        cast.length === SEATS.length && [...views.values()].every(({ height }) => height >= view.height),
      waits: () => "Waiting until all four validators run.",
      say: (scene) => `Nobody lies here. The network will deliver one block's attestations to ${loneName(scene)} only.`,
      focus: loneOf,
      act: (scene) => othersOf(scene).map((seat) => funnelAt(scene, seat)),
      expect: { text: "The faults are in force", holds: (scene) => atWork(scene) !== null },
      within: 10,
    },
    {
      when: always,
      say: (scene) => `${loneName(scene)} gets a payment, and will propose a block with it.`,
      focus: loneOf,
      act: (scene) => [funnelAt(scene, loneOf(scene)), pay(scene)],
      // The payment may have spread before the fault took effect.
      meanwhile: (scene) =>
        allFinal(scene) && scene.sent.length === scene.told.filter(({ type }) => type === "submit").length
          ? [pay(scene)]
          : [],
      waits: describeWait,
      expect: {
        text: "Only one validator has a quorum of attestations for that block",
        holds: (scene) => struckRound(scene) !== undefined,
      },
      // Chance draws it: with four seats it is spared a hundred times in a row once in 10¹².
      within: 100,
    },
    {
      when: always,
      say: (scene) =>
        `Only ${loneName(scene)} has seen a quorum attest the block, and is now cut off. By the whitepaper's rule, ${loneName(scene)} stores it. The other three time out, and go on.`,
      focus: loneOf,
      act: (scene) => [
        { type: "inject", seat: loneOf(scene), fault: { type: "cut", seats: othersOf(scene), observers: true } },
      ],
      waits: () => "Waiting for the other three to time out, and to finalize a block.",
      expect: {
        text: "The other three finalize another block at that height",
        holds: (scene) => othersOf(scene).every((seat) => hasReplaced(scene, scene.views.get(seat))),
      },
      within: 20,
    },
    {
      when: always,
      say: (scene) =>
        `By the whitepaper's rule, there are now two blocks #${struckRound(scene)?.height}. By ours, ${loneName(scene)} has stored nothing, because no quorum voted for finality. The links return.`,
      act: () => [{ type: "heal" }],
      waits: (scene) => `Waiting for ${loneName(scene)} to catch up.`,
      failed: struckRound,
      expect: {
        text: "All four have one chain, and the payment is final in a later block",
        holds: (scene) =>
          hasReplaced(scene, scene.views.get(loneOf(scene))) && allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};
