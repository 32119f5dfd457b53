/** One height of each validator's chain, by a weaker rule and by ours. */
import { finalIdAt, storedByOneRound } from "@/lib/trace/selectors/weakerRule";
import type { View } from "@/lib/trace/view";
import { shortName } from "./chains";
import type { ChainBlock, Comparison, Scene } from "./scenario";

interface Reading extends Pick<Comparison, "rule" | "needs" | "ours" | "loss"> {
  readonly height: number;
  readonly seats: readonly number[];
  /** The attestations that the weaker rule needs. Default: a quorum. */
  readonly needed?: number;
  /** The scenario's payment in that block of that validator, if it has one. */
  readonly textOf: (id: string, view: View) => string | null;
}

/** @param drawn the result of the look before, because a view keeps only the newest rounds */
export function compareRules(scene: Scene, drawn: Comparison | null, reading: Reading): Comparison | null {
  const { height, seats, needed, textOf, ...words } = reading;
  const known = drawn?.shared.height === height - 1 ? drawn : null;
  const sharedId = known?.shared.id ?? finalIdAt(scene.view, height - 1);
  if (sharedId === null) return null;
  const rows = seats.map((seat, at) => {
    const view = scene.views.get(seat);
    const blockOf = (id: string | null | undefined): ChainBlock | null =>
      id && view ? { height, id, text: textOf(id, view) } : null;
    return {
      name: shortName(scene, seat),
      weak: known?.rows[at]?.weak ?? blockOf(view && storedByOneRound(view, height, needed)),
      ours: known?.rows[at]?.ours ?? blockOf(view && finalIdAt(view, height)),
    };
  });
  return { ...words, shared: { height: height - 1, id: sharedId, text: null }, rows };
}

/** The number of different blocks that the validators have by that rule. */
export const versionsIn = ({ rows }: Pick<Comparison, "rows">, rule: "weak" | "ours"): number =>
  new Set(rows.flatMap((row) => row[rule]?.id ?? [])).size;
