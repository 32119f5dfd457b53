/** Reads the votes that a validator has counted by a weaker rule than P12. No validator acts on the result. */
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { RoundView, View } from "@/lib/trace/view";

export const finalIdAt = ({ blocks }: View, height: number): BlockId | null =>
  blocks.find((it) => it.height === height)?.id ?? null;

/**
 * The block that this validator would have stored at that height, if one round of attestations made a block final. The
 * whitepaper's rule needs a quorum of them. Null if the validator would still wait.
 */
export function storedByOneRound(view: View, height: number, needed = view.table?.q ?? 0): BlockId | null {
  const past = [...view.failed, ...view.decided].filter((it) => it.height === height);
  const reached = (view.height === height ? view.rounds : past).flatMap((round) => firstWith(round, needed) ?? []);
  return reached.toSorted((a, b) => a.at - b.at)[0]?.blockId ?? finalIdAt(view, height);
}

function firstWith({ attested }: RoundView, needed: number) {
  return attested.find(
    ({ blockId }, at) => attested.slice(0, at + 1).filter((it) => it.blockId === blockId).length === needed,
  );
}
