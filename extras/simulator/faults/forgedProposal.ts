/** Lets a liar replace the transactions of its own fresh proposal. The rest of the block stays valid. */

import type { Host } from "@/extras/simulator/world/world";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { Seed } from "@/lib/protocol/chain/ids";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { type Assembled, assembled } from "@/lib/protocol/gossip/assembly";
import type { ImmediateAct } from "@/lib/validator/faults/behaviour";
import { growLog } from "@/lib/validator/machine/state/log";

/**
 * The acts that send the altered proposal; null if the act is no fresh proposal of the host, or `rewrite` returns null.
 * @param rewrite must give the same body when a proposal is sent again
 * @param seedOf gives the block's seed. Default: the true one.
 */
export function forgedProposal(
  { node, seat: ownSeat }: Host,
  act: ImmediateAct,
  rewrite: (block: Assembled) => readonly Transaction[] | null,
  seedOf = (header: Header): Seed => header.seedAfter,
): readonly ImmediateAct[] | null {
  if (node === null || act.type !== "send" || act.message.type !== "proposal") return null;
  const { bundle } = act.message;
  const { height, round, seat, blockId, carriedFrom } = bundle.proposal;
  const block = assembled(node.blocks.assembly, blockId);
  if (seat !== ownSeat || carriedFrom !== null || !block || height !== node.core.current.height) return null;
  const body = rewrite(block);
  if (body === null) return null;
  const txIds = txIdsOf(node.table.networkId, body);
  const { log, root } = growLog(node.log, txIds);
  const header = {
    ...block.header,
    seedAfter: seedOf(block.header),
    txCount: txIds.length,
    logSize: log.range.size,
    logRoot: root,
    ...extensionOf(node.table, txIds, body, block.header.seatsAfter),
  };
  const unsigned = { type: "propose", height, round, seat, blockId: blockIdOf(header), carriedFrom } as const;
  const txs = body.filter((tx) => !block.body.includes(tx));
  return [
    { type: "forge", to: act.to, unsigned, as: { type: "proposal", bundle: { ...bundle, header, txIds } } },
    // Without a known predecessor, a transaction completes the block but enters no mempool.
    { type: "send", to: act.to, message: { type: "transactions", txs, after: txs.map(() => "unknown") } },
  ];
}
