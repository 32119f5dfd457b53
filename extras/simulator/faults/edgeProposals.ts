/**
 * P20: a liar adds a final transaction to its proposal, from one side or the other of the window's edge. The block is
 * otherwise valid, so correct validators must refuse it exactly if the transaction is still in the window.
 */
import { logSizeAt, windowOf } from "@/extras/simulator/oracle/window";
import { chance, pick, randomStream } from "@/extras/simulator/world/random";
import { type Host, isTwin, type World } from "@/extras/simulator/world/world";
import type { ImmediateAct } from "@/lib/validator/faults/behaviour";
import { injectFault } from "./draws";
import { forgedProposal } from "./forgedProposal";

/** What the host does in place of the act; null if it does the act. */
export function atWindowEdge(world: World, host: Host, act: ImmediateAct): readonly ImmediateAct[] | null {
  const { window } = world.config;
  if (window === undefined || !host.liar || host.behaviours.length > 0 || isTwin(world, host)) return null;
  return forgedProposal(host, act, ({ header: { height, round }, txIds, body }) => {
    // The stream belongs to the round, so that a proposal that is sent again is altered in the same way.
    const random = randomStream(world.seed, `edge ${height}/${round}`);
    const id = world.oracle.log.ids[logSizeAt(world, height - 1) - windowOf(world) - pick(random, [0, 1])];
    const tx = id === undefined ? undefined : world.oracle.log.bodies.get(id);
    if (id === undefined || tx === undefined || txIds.includes(id) || !chance(random, window.lies)) return null;
    return injectFault(world, "proposal at the window's edge", `${height}/${round}`) ? [...body, tx] : null;
  });
}
