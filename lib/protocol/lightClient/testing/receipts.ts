/** Test support: the receipt of any transaction of a test chain. */
import type { Receipt } from "@/lib/protocol/chain/proof";
import { referenceInclusion } from "@/lib/protocol/merkle/testing/reference";
import { type GrowingChain, leavesOf } from "./growingChain";

/** @param descent the number of blocks from the transaction's block to the certified block */
export function receiptOf(chain: GrowingChain, height: number, position: number, descent = 0): Receipt {
  const { blocks, signedGenesis, table } = chain;
  const own = blocks[height - 1];
  const certified = blocks[height - 1 + descent];
  const [txId, tx] = [own?.txIds[position], own?.body?.[position]];
  if (!own || !certified?.certificate || !txId || !tx) throw new Error(`no transaction ${position} at ${height}`);
  const index = own.header.logSize - own.header.txCount + position;
  return {
    networkId: table.networkId,
    txId,
    height,
    index,
    position,
    sealed: signedGenesis,
    steps: chain.steps.filter(({ header }) => header.height <= certified.header.height),
    tx,
    path: referenceInclusion(index, leavesOf(blocks.slice(0, height))),
    headers: blocks
      .slice(height - 1, height + descent)
      .map(({ header }) => header)
      .toReversed(),
    certificate: certified.certificate,
  };
}
