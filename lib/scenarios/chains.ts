/** The chains of the two halves of a split table, as the honest validator of each half has them. */
import type { View } from "@/lib/trace/view";
import type { ChainBlock, Chains, Half, Scene } from "./scenario";

export const BLOCKS_SHOWN = 3;

/** The latest split of the play. */
export const halvesOf = ({ told }: Scene) => told.findLast((act) => act.type === "split");

export const shortName = ({ view }: Scene, seat: number): string =>
  view.table?.validators[seat]?.name ?? `seat ${seat}`;

/**
 * Null before a split.
 * @param drawn the result of the look before, because a view keeps only the newest blocks
 */
export function chainsOf(scene: Scene, drawn: Chains | null): Chains | null {
  const split = halvesOf(scene);
  const own = scene.first.seat ?? 0;
  const [near, far] = [scene.views.get(own), scene.views.get(split?.apart ?? -1)];
  if (split === undefined || near === undefined || far === undefined || near.table === null) return null;
  const common = near.blocks.findLast(({ id }) => far.blocks.some((it) => it.id === id));
  const shared = common === undefined ? drawn?.shared : { height: common.height, id: common.id, text: null };
  if (shared === undefined) return null;
  const halfOf = (view: View, seats: readonly number[], before: Half | undefined): Half => ({
    signers: [...new Set(seats)].map((seat) => ({ name: shortName(scene, seat), isLiar: split.liars.includes(seat) })),
    blocks: common === undefined ? (before?.blocks ?? []) : blocksAfter(scene, view, shared.height),
    count: view.tip.height - shared.height,
    isHalted: view.halt !== null,
  });
  const honest = [...near.seats.keys()].filter((seat) => seat !== split.apart && !split.liars.includes(seat));
  return {
    shared,
    liars: split.liars,
    quorum: near.table.q,
    halves: [
      halfOf(near, [own, ...honest, ...split.liars], drawn?.halves[0]),
      halfOf(far, [split.apart, ...split.liars], drawn?.halves[1]),
    ],
  };
}

function blocksAfter({ told, sent }: Scene, { blocks }: View, shared: number): readonly ChainBlock[] {
  const texts = told.flatMap((act) => (act.type === "submit" ? [act.text] : []));
  return blocks
    .filter(({ height }) => height > shared)
    .slice(0, BLOCKS_SHOWN)
    .map(({ height, id, txIds }) => ({
      height,
      id,
      text: texts[sent.findIndex((it) => txIds.some((txId) => txId === it.id))] ?? null,
    }));
}
