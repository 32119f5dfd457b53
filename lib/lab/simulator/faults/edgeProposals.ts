/**
 * P20: a liar adds a final transaction to its proposal, from one side or the other of the window's edge. The block is
 * otherwise valid, so correct validators must refuse it exactly if the transaction is still in the window.
 */
import { logSizeAt, windowOf } from "@/lib/lab/simulator/oracle/window";
import { chance, pick, randomStream } from "@/lib/lab/simulator/world/random";
import type { Host, World } from "@/lib/lab/simulator/world/world";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { assembled } from "@/lib/protocol/gossip/assembly";
import type { ImmediateAct } from "@/lib/validator/faults/behaviour";
import { growLog } from "@/lib/validator/machine/state/log";
import { injectFault } from "./draws";

/** What the host does in place of the act; null if it does the act. */
export function atWindowEdge(world: World, host: Host, act: ImmediateAct): readonly ImmediateAct[] | null {
  const { window } = world.dials;
  const { node } = host;
  if (window === undefined || !host.liar || host.behaviours.length > 0 || isTwin(world, host)) return null;
  if (node === null || act.type !== "send" || act.message.type !== "proposal") return null;
  const { bundle } = act.message;
  const { height, round, seat, blockId, carriedFrom } = bundle.proposal;
  const block = assembled(node.assembly, blockId);
  if (seat !== host.seat || carriedFrom !== null || !block || height !== node.core.current.height) return null;
  // The stream belongs to the round, so that a proposal that is sent again is altered in the same way.
  const random = randomStream(world.seed, `edge ${height}/${round}`);
  const id = world.oracle.log.ids[logSizeAt(world, height - 1) - windowOf(world) - pick(random, [0, 1])];
  const tx = id === undefined ? undefined : world.oracle.log.bodies.get(id);
  if (id === undefined || tx === undefined || block.txIds.includes(id) || !chance(random, window.lies)) return null;
  if (!injectFault(world, "proposal at the window's edge", `${height}/${round}`)) return null;
  const txIds = [...block.txIds, id];
  const { log, root } = growLog(node.log, txIds);
  const header = {
    ...block.header,
    txCount: txIds.length,
    logSize: log.range.size,
    logRoot: root,
    ...extensionOf(node.table, txIds, [...block.body, tx], block.header.seatsAfter),
  };
  const unsigned = { type: "propose", height, round, seat, blockId: blockIdOf(header), carriedFrom } as const;
  return [
    { type: "forge", to: act.to, unsigned, as: { type: "proposal", bundle: { ...bundle, header, txIds } } },
    // Without a known predecessor, the transaction completes the block but enters no mempool.
    { type: "send", to: act.to, message: { type: "transactions", txs: [tx], after: ["unknown"] } },
  ];
}

const isTwin = ({ dials }: World, { key }: Host): boolean =>
  dials.weak.some(({ seat, kind }) => seat === key && kind === "twin");
