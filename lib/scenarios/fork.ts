/**
 * The failure beyond the threshold: one liar of four cannot fork the chain, two can, and the table halts (P24). Only a
 * sandbox plays it, because it ends the table.
 */
import { chainsOf, halvesOf, shortName } from "./chains";
import type { Chains, Scenario, Scene, Step } from "./scenario";
import { agree, allFinal, always, finalSince } from "./sight";

/** The observer is honest, and stays in the half that always has a quorum. */
function rolesOf({ first }: Scene) {
  const near = first.seat ?? 0;
  const [liar, accomplice, far] = [0, 1, 2, 3].filter((seat) => seat !== near) as [number, number, number];
  return { near, liar, accomplice, far };
}

function namesOf(scene: Scene) {
  const { near, liar, accomplice, far } = rolesOf(scene);
  const name = (seat: number): string => shortName(scene, seat);
  return { near: name(near), liar: name(liar), accomplice: name(accomplice), far: name(far) };
}

/** Time to read a sentence, since a fast table would pass through all steps within seconds. */
const READ_MS = 6_000;
export const AFTER_READING = {
  when: ({ nowMs, before }) => nowMs - before.at >= READ_MS,
  within: 60,
  plusMs: READ_MS,
} as const satisfies Partial<Step>;

/** The blocks that each half has and the other lacks. */
const grownBy = (scene: Scene): readonly number[] => chainsOf(scene, null)?.halves.map(({ count }) => count) ?? [];

/** After this long the halves meet, whatever their certificates will prove. */
const MEET_MS = 30_000;

/**
 * The halves will compare the newest height that both have. Its certificates name the liars only if they are of one round
 * (P24).
 */
function wouldName(scene: Scene): boolean {
  const { near, far } = rolesOf(scene);
  const views = [near, far].map((seat) => scene.views.get(seat));
  const height = Math.min(...views.map((view) => view?.tip.height ?? 0));
  const [one, other] = views.map((view) => view?.blocks.find((it) => it.height === height)?.finalRound);
  return one === other;
}

function haveHalted(scene: Scene): boolean {
  const { near, far } = rolesOf(scene);
  return [near, far].every((seat) => scene.views.get(seat)?.halt?.liars.every((it) => it !== near && it !== far));
}

function describeHalt(scene: Scene): string {
  const { near, liar, accomplice, far } = namesOf(scene);
  const halt = scene.views.get(rolesOf(scene).near)?.halt;
  const proof = halt?.liars.length
    ? `${liar} and ${accomplice} signed both in one round, which proves that they lied.`
    : "They are of different rounds, so they prove the fork, but not who lied.";
  return `${near} and ${far} have halted. The chains differ at every height since the split, and ${near} compared the two final blocks at #${halt?.height}. ${proof} A table of 4 survives one liar, but not two.`;
}

export const fork: Scenario = {
  id: "fork",
  title: "Two liars fork the chain",
  sees: "Liars sign for both halves of a split table. One liar of four achieves nothing. Two make two chains final, and the table halts when the halves meet.",
  needs: { seats: [4, 4], cast: 4, sandbox: true },
  // The picture of the first attempt stays while its failure is explained.
  chains: (scene: Scene, drawn: Chains | null) =>
    scene.told.at(-1)?.type === "heal" && halvesOf(scene)?.liars.length === 1 ? drawn : chainsOf(scene, drawn),
  steps: [
    {
      when: ({ views }) => [...views.values()].every(({ blocks }) => blocks.length > 0),
      say(scene) {
        const { liar, far } = namesOf(scene);
        return `One liar tries first. ${far} is cut off from the table, and ${liar} signs in both halves.`;
      },
      focus: (scene) => rolesOf(scene).liar,
      act: (scene) => [{ type: "split", apart: rolesOf(scene).far, liars: [rolesOf(scene).liar] }],
      waits: () => "Waiting for two blocks. A round fails if its leader is in the other half.",
      expect: {
        text: "With one liar, only one half finalizes blocks",
        holds(scene) {
          const [near = 0, far] = grownBy(scene);
          return near >= 2 && far === 0;
        },
      },
      within: 60,
    },
    {
      ...AFTER_READING,
      say(scene) {
        const { liar, far } = namesOf(scene);
        return `The trick fails. A block needs 3 of 4 signatures, and ${far} and ${liar} are only 2. The halves meet, and ${far} catches up.`;
      },
      act: () => [{ type: "heal" }],
      waits: () => "Waiting for the next block.",
      expect: {
        text: "The halves meet, and there is one chain",
        holds: (scene) =>
          finalSince(scene) >= 1 &&
          agree(scene) &&
          [...scene.views.values()].every(({ tip }) => tip.height > scene.before.tip.height),
      },
    },
    {
      ...AFTER_READING,
      say(scene) {
        const { near, liar, accomplice, far } = namesOf(scene);
        return `Now ${liar} and ${accomplice} both lie, so each half has 3 signers. They pay the same coin to ${near} in one half, and to ${far} in the other.`;
      },
      act(scene) {
        const { near, liar, accomplice, far } = rolesOf(scene);
        return [
          { type: "split", apart: far, liars: [liar, accomplice] },
          ...[near, far].map((seat) => ({ type: "submit", seat, text: `coin to ${shortName(scene, seat)}` }) as const),
        ];
      },
      waits: () => "Waiting for two blocks in each half.",
      expect: {
        text: "With two liars, both halves finalize different blocks",
        holds: (scene) => allFinal(scene) && grownBy(scene).filter((count) => count >= 2).length === 2,
      },
    },
    {
      ...AFTER_READING,
      say(scene) {
        const { near, far } = namesOf(scene);
        return `The chain has forked. ${near} and ${far} followed every rule, and each holds a final block that pays them the coin. Next, the halves meet.`;
      },
    },
    {
      ...AFTER_READING,
      when: (scene) => scene.nowMs - scene.before.at >= (wouldName(scene) ? READ_MS : MEET_MS),
      plusMs: MEET_MS,
      say: () => "The halves meet, and compare their newest certificates.",
      act: () => [{ type: "heal" }],
      expect: { text: "The honest validators halt, and accuse no honest validator", holds: haveHalted },
    },
    {
      when: always,
      say: describeHalt,
      within: 1,
    },
  ],
};
