/** Delay and loss slow the table down; blocks still become final, and all seats agree. */
import type { Scenario, Scene } from "./scenario";
import { agree, allFinal, always, atWork, fresh, isSafe, submitEach } from "./sight";

const BLOCKS = 3;

/** Blocks that became final while all injected faults were active. */
function blocksUnder(scene: Scene): number {
  const faults = atWork(scene);
  if (faults === null) return 0;
  const sinceMs = Math.max(scene.before.at, ...faults.map((fault) => fault.sinceMs));
  return scene.view.blocks.filter(({ finalAtMs }) => finalAtMs > sinceMs).length;
}

export const badNetwork: Scenario = {
  id: "bad-network",
  title: "200 ms and 10 % loss",
  sees: "These seats' messages are delayed by 200 ms, and one in ten is lost. Blocks still become final.",
  needs: { seats: [1, 64], cast: 1 },
  steps: [
    {
      when: always,
      say: () => "From now on, these seats' messages are delayed by 200 ms, and one in ten is lost.",
      act: (scene) => [
        ...scene.cast.flatMap(
          (seat) =>
            [
              { type: "inject", seat, fault: { type: "delay", delayMs: 200 } },
              { type: "inject", seat, fault: { type: "loss", percent: 10 } },
            ] as const,
        ),
        ...submitEach(scene.cast, fresh(scene, "through the storm")),
      ],
      expect: {
        text: `${BLOCKS} blocks are final under these conditions`,
        holds: (scene) => blocksUnder(scene) >= BLOCKS,
      },
      within: 60,
    },
    {
      when: always,
      say: () => "Lost messages were sent again: each validator broadcasts its status at every timeout.",
      act: () => [{ type: "heal" }],
      expect: {
        text: "All validators agree, and no transaction is lost",
        holds: (scene) => allFinal(scene) && agree(scene) && isSafe(scene),
      },
      within: 60,
    },
  ],
};
