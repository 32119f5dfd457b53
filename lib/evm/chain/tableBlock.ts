/** Reduces a final block, as a validator or an archive stores it, to what the derivation reads. */
import { present } from "@/lib/base/assert";
import { ANSWERS_NAMESPACE, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { EvmGenesis, TableBlock } from "./types";

/** Some of a block's transactions, in the block's order. */
export type Part = Pick<StoredBlock, "txIds"> & { readonly body: readonly Transaction[] };
type Block = Pick<StoredBlock, "header" | "blockId"> & Part;
export type DecidingSet = Pick<ChainConfig, "networkId" | "setHash" | "validators">;

/** A table block whose envelopes are still closed. opening.ts turns it into the input of the derivation. */
export interface FedBlock extends TableBlock {
  /** Present if one of `transactions` is an envelope. `block` has the same transactions in the same order. */
  readonly sealed?: { readonly block: Block; readonly set: DecidingSet };
  /** The transactions of the answers' namespace. Absent if there are none, or the table has no `sealedMax`. */
  readonly answers?: Part;
}

/**
 * @param block has at least the transactions of the EVM's namespace
 * @param setOf gives the set that decided the block; called only if the block has an envelope
 * @param others has at least the block's transactions of the answers' namespace
 */
export function tableBlockOf(
  block: Block,
  { params, sealing }: Pick<EvmGenesis, "params" | "sealing">,
  setOf: () => DecidingSet,
  others: Part = block,
): FedBlock {
  const { header, blockId } = block;
  const own = partOf(block, params.namespace);
  const plain: TableBlock = {
    height: header.height,
    blockId,
    timestampMs: header.timestampMs,
    seed: header.seedAfter,
    isEmpty: header.txCount === 0,
    transactions: own.body.map(({ payload }, at) => ({
      id: present(own.txIds[at], "the ID of each transaction"),
      payload,
    })),
  };
  if (sealing === undefined) return plain;
  const answers = partOf(others, ANSWERS_NAMESPACE);
  const hasEnvelope = own.body.some((tx) => isEnvelope(sealing, tx));
  return {
    ...plain,
    ...(hasEnvelope && { sealed: { block: { header, blockId, ...own }, set: setOf() } }),
    ...(answers.body.length > 0 && { answers }),
  };
}

const partOf = ({ txIds, body }: Part, namespace: number): Part => ({
  txIds: txIds.filter((_, at) => body[at]?.namespace === namespace),
  body: body.filter((tx) => tx.namespace === namespace),
});
