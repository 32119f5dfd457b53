/** A validator restarts in the middle of a round: its votes were durable before anybody heard them (P16, P17). */
import type { View } from "@/lib/trace/view";
import type { Scenario, Scene } from "./scenario";
import { agree, allFinal, always, atWork, finalSince, fresh, isSafe, name, some } from "./sight";

const restarted = ({ cast, told }: Scene): number | null =>
  told.find((act) => act.type === "restart")?.seat ?? cast[0] ?? null;

const viewAfter = (scene: Scene): View | undefined => scene.views.get(restarted(scene) ?? -1);

/** Whether its view is from after the restart, which takes a moment. */
const hasRestarted = (scene: Scene): boolean => (viewAfter(scene)?.beganAt ?? 0) > scene.before.at;

/** Whether it has voted since the restart: two heights further it cannot have voted before. */
function hasVoted(scene: Scene): boolean {
  const { view, before } = scene;
  return (view.seats[restarted(scene) ?? -1]?.votedAt ?? 0) > before.height + 1;
}

/** Otherwise a proposal is final within milliseconds, and no look at the table would fall into its round. */
const HOLD_OPEN = { type: "withhold", what: "finality", rounds: null } as const;

export const reload: Scenario = {
  id: "reload",
  title: "Reload mid-round, no double vote",
  sees: "A validator restarts in the middle of a round. It reloads its stored votes and resends them, and never casts a conflicting vote.",
  needs: { seats: [4, 64], cast: 2 },
  steps: [
    {
      when: always,
      say: () => "These seats withhold their finality votes, so that the next block stays undecided.",
      act: ({ cast }) => cast.map((seat) => ({ type: "inject", seat, fault: HOLD_OPEN })),
      expect: { text: "The seats withhold their finality votes", holds: (scene) => atWork(scene) !== null },
      within: 20,
    },
    {
      when: ({ view }) => view.rounds.some(({ proposal }) => proposal !== null),
      say: (scene) => `A block is proposed, and now ${name(scene, restarted(scene))} restarts from its stored state.`,
      focus: restarted,
      act: (scene) => [
        ...some(scene, 2)
          .slice(1)
          .map((seat) => ({ type: "submit", seat, text: fresh(scene, "reload") }) as const),
        ...some(scene, 1).map((seat) => ({ type: "restart", seat }) as const),
      ],
      expect: { text: "It has restarted from its stored state", holds: hasRestarted },
      within: 60,
    },
    {
      when: always,
      say: (scene) => `${name(scene, restarted(scene))} is back, and waits for its peers' status before it votes.`,
      focus: restarted,
      act: () => [{ type: "heal" }],
      expect: {
        text: "It votes again, and no validator holds conflicting votes from it",
        holds: (scene) => viewAfter(scene)?.mode.type === "validating" && hasVoted(scene) && isSafe(scene),
      },
      within: 60,
    },
    {
      when: always,
      say: (scene) => `${name(scene, restarted(scene))} stored each vote before sending it.`,
      expect: {
        text: "All validators agree, and no transaction is lost",
        holds: (scene) => finalSince(scene) >= 1 && allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 40,
    },
  ],
};
