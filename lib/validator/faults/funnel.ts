/** The fault `funnel`. It only leaves messages out, as a network could, so it is safe with any key. */
import type { Round, Seat } from "@/lib/protocol/chain/ids";
import { pooledTx } from "@/lib/protocol/mempool/pool";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Act, Liar, Send } from "./behaviour";
import { hideCertificates } from "./withhold";

export function funnel(effect: Send, to: Seat, liar: Liar): readonly Act[] {
  const { node } = liar;
  if (node.core.seat === to) return keepToItself(effect, liar);
  const { message } = effect;
  const vote = message.type === "vote" && message.vote.type === "attest" ? message.vote : null;
  if (vote?.height !== node.core.current.height || !hasUnspreadTx(node, vote.round, to)) return [effect];
  return [{ ...effect, to: effect.to.filter((peer) => node.peers.get(peer)?.seat === to) }];
}

function keepToItself(effect: Send, liar: Liar): readonly Act[] {
  const { message } = effect;
  if (message.type === "announce") return [];
  if (message.type === "vote") return message.vote.seat === liar.node.core.seat ? [effect] : [];
  if (message.type !== "transactions") return hideCertificates.alter(effect, liar);
  // P19: without predecessors, the receiver uses the transactions for a proposed block, and does not pool them.
  return [{ ...effect, message: { ...message, after: message.txs.map(() => "unknown") } }];
}

/** True if that seat has proposed a block in this round with a transaction that is not in this node's mempool. */
function hasUnspreadTx({ core, pool, blocks }: NodeState, round: Round, proposer: Seat): boolean {
  return [...blocks.assembly.blocks.values()].some(
    ({ header, txIds }) =>
      header?.proposer === proposer &&
      header.height === core.current.height &&
      header.round === round &&
      txIds.some((id) => pooledTx(pool, id) === undefined),
  );
}
