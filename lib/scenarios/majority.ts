/** Why a quorum is more than two thirds (P2): among five validators, one liar can give two blocks a majority. */

import type { TxId } from "@/lib/protocol/chain/ids";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { storedByOneRound } from "@/lib/trace/selectors/weakerRule";
import type { TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { shortName } from "./chains";
import { compareRules } from "./comparison";
import { AFTER_READING } from "./fork";
import type { Scenario, Scene } from "./scenario";
import { agree, always } from "./sight";

const MAJORITY = 3;

function rolesOf({ first }: Scene) {
  const own = first.seat ?? 0;
  const [liar, second, ...apart] = [0, 1, 2, 3, 4].filter((seat) => seat !== own) as [number, number, number, number];
  return { liar, near: [own, second] as const, apart };
}

const names = (scene: Scene, seats: readonly number[]): string =>
  seats.map((seat) => shortName(scene, seat)).join(" and ");

/** One payment of the same coin for each half. Equal texts are one transaction (P19), so each play has its own coin. */
function textsOf(scene: Scene): readonly [string, string] {
  const { near, apart } = rolesOf(scene);
  const to = (seat: number) => `coin ${scene.first.height} to ${shortName(scene, seat)}`;
  return [to(near[0]), to(apart[0])];
}

/** The height at which the two halves have counted a majority for different blocks. */
function splitHeight(scene: Scene): number | undefined {
  const { near, apart } = rolesOf(scene);
  const { view, views, first } = scene;
  const heights = [...view.failed.map(({ height }) => height), view.height].filter((height) => height >= first.height);
  return heights.find((height) => {
    const ids = [...near, ...apart].map((seat) => storedByOneRound(views.get(seat) ?? view, height, MAJORITY));
    return !ids.includes(null) && ids[0] !== ids.at(-1);
  });
}

/** The liar's payment that comes first in a final block. A block that only a majority signed has that of its half. */
function textIn(scene: Scene, id: string, { blocks, table, seat }: View): string | null {
  const texts = textsOf(scene);
  const block = blocks.find((it) => it.id === id);
  if (block === undefined || table === null) return texts[Number(rolesOf(scene).apart.includes(seat ?? -1))] ?? null;
  return block.txIds.flatMap((txId) => texts.filter((text) => idOf(table, text) === txId))[0] ?? null;
}

const idOf = ({ networkId }: TableView, text: string): TxId =>
  txIdOf(networkId, { version: 1, namespace: 0, salt: new Uint8Array(), payload: new TextEncoder().encode(text) });

const hasBoth = (scene: Scene, { blocks, table }: View): boolean =>
  textsOf(scene).every((text) => table !== null && blocks.some(({ txIds }) => txIds.includes(idOf(table, text))));

export const majority: Scenario = {
  id: "majority",
  title: "A simple majority",
  sees: "Among five validators, a proposer signs two blocks for two halves. Each gets three signatures, which is a majority and no quorum.",
  needs: { seats: [5, 5], cast: 5, sandbox: true },
  compare(scene, drawn) {
    const height = drawn === null ? splitHeight(scene) : drawn.shared.height + 1;
    if (height === undefined) return null;
    const { liar, near, apart } = rolesOf(scene);
    return compareRules(scene, drawn, {
      height,
      seats: [...near, ...apart],
      needed: MAJORITY,
      rule: "By a simple majority",
      needs: "3 of 5 signatures make a block final.",
      ours: "A quorum is more than two thirds: 4 of 5.",
      loss: `The liar, ${shortName(scene, liar)}, has spent one coin twice.`,
      textOf: (id, view) => textIn(scene, id, view),
    });
  },
  steps: [
    {
      when: ({ views }) => [...views.values()].every(({ blocks }) => blocks.length > 0),
      say(scene) {
        const { liar, near, apart } = rolesOf(scene);
        return `${shortName(scene, liar)} lies. When it is drawn, the network will split. It then signs one block for ${names(scene, near)}, and another for ${names(scene, apart)}.`;
      },
      focus: (scene) => rolesOf(scene).liar,
      act(scene) {
        const { liar, apart } = rolesOf(scene);
        return [{ type: "doubleSpend", liar, apart, texts: textsOf(scene) }];
      },
      waits: (scene) => `Waiting for a draw to pick ${shortName(scene, rolesOf(scene).liar)}.`,
      expect: {
        text: "Two blocks of one height get 3 of 5 signatures each, and neither is final",
        holds: (scene) => [...scene.views.values()].every(({ tip }) => tip.height < (splitHeight(scene) ?? 0)),
      },
      within: 200,
    },
    {
      when: always,
      say: (scene) =>
        `Each block has 3 of 5 signatures, because ${shortName(scene, rolesOf(scene).liar)} counts in both halves. A majority would make both final. Our quorum is 4, which one liar cannot give to two blocks, so both halves wait.`,
      within: 1,
    },
    {
      ...AFTER_READING,
      say: () =>
        "The halves meet, and finalize one chain. It puts the two payments in one order, so an application rejects the second.",
      act: () => [{ type: "heal" }],
      waits: () => "Waiting for the next block.",
      expect: {
        text: "The halves meet, and one chain has both payments",
        holds: (scene) => agree(scene) && [...scene.views.values()].every((view) => hasBoth(scene, view)),
      },
    },
  ],
};
