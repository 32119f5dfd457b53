/** A seat changes hands while the chain goes on: its owner leaves for good, and somebody who waited gets it (P28 – P32). */
import { vouchersNeeded } from "@/lib/protocol/chain/seatChange";
import type { Scenario, Scene } from "./scenario";
import { agree, allFinal, always, finalSince, fresh, isSafe, name, some } from "./sight";

/** Who leaves: the first of the cast. */
const leaver = ({ cast, told }: Scene): number | null =>
  told.find((act) => act.type === "handOver")?.seat ?? cast[0] ?? null;

/** Who waited when the play began. */
const newcomer = ({ first }: Scene): string => first.standIns[0]?.name ?? "nobody";

const hasNewOwner = ({ view, first }: Scene): boolean =>
  view.seatedFrom > first.seatedFrom &&
  view.table?.validators.some(({ signingKey }) => signingKey === first.standIns[0]?.signingKey) === true;

/** Whether the newcomer has voted in its seat. */
function hasVoted(scene: Scene): boolean {
  const { view } = scene;
  return (view.seats[leaver(scene) ?? -1]?.votedAt ?? 0) >= view.seatedFrom;
}

export const succession: Scenario = {
  id: "succession",
  title: "A seat changes hands",
  sees: "A validator leaves permanently. A quorum gives its seat to a waiting candidate, and no block is missed.",
  needs: { seats: [4, 64], cast: (table) => Math.max(3, vouchersNeeded(table)), newcomer: true },
  steps: [
    {
      when: always,
      say: (scene) =>
        `${newcomer(scene)} is waiting for a seat. The validators know this candidate and vouch for them.`,
      act: ({ cast }) => cast.map((seat) => ({ type: "vouch", seat, given: null })),
      expect: {
        text: "Enough people vouch: as many as it would take to fork the chain",
        holds: ({ cast, views }) =>
          cast.every((seat) => views.get(seat)?.standIns.some(({ isVouched }) => isVouched) === true),
      },
      within: 20,
    },
    {
      when: always,
      say: (scene) => `${name(scene, leaver(scene))} submits a last transaction and gives up the seat permanently.`,
      focus: leaver,
      act: (scene) =>
        some(scene, 1).flatMap((seat) => [
          { type: "submit", seat, text: fresh(scene, "farewell") } as const,
          { type: "handOver", seat } as const,
        ]),
      expect: { text: "A final block records the next validator set", holds: hasNewOwner },
      within: 90,
    },
    {
      when: always,
      say: (scene) =>
        `From block ${scene.view.seatedFrom} on ${newcomer(scene)} has seat ${leaver(scene)}, and votes like the others.`,
      focus: leaver,
      expect: {
        text: "The new validator votes, and the chain continues and includes that last transaction",
        holds: (scene) => hasVoted(scene) && finalSince(scene) >= 1 && allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 60,
    },
  ],
};
