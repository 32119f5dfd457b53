/** P40: a liar's block changes the set, but its seed stamps other parameters. */
import { chance, randomStream } from "@/extras/simulator/world/random";
import { type Host, isTwin, type World } from "@/extras/simulator/world/world";
import { stamped } from "@/lib/protocol/chain/stamp";
import type { ImmediateAct } from "@/lib/validator/faults/behaviour";
import { injectFault } from "./draws";
import { forgedProposal } from "./forgedProposal";

/** What the host does in place of the act; null if it does the act. */
export function withFalseStamp(world: World, host: Host, act: ImmediateAct): readonly ImmediateAct[] | null {
  const table = host.node?.table;
  if (!world.config.amendments || !table || !host.liar || host.behaviours.length > 0 || isTwin(world, host))
    return null;
  return forgedProposal(
    host,
    act,
    ({ header: { height, round, seatsAfter }, body }) => {
      const isFalse = seatsAfter !== table.setHash && chance(randomStream(world.seed, `stamp ${height}/${round}`), 0.7);
      return isFalse && injectFault(world, "false stamp", `${height}/${round}`) ? body : null;
    },
    ({ seedAfter }) => stamped(seedAfter, { ...table.params, maxBlockTxs: 1_234 }),
  );
}
