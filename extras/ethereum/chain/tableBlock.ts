/** Reduces a final block, as a validator or an archive stores it, to what the derivation reads. */
import { present } from "@/lib/base/assert";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG, hasTag, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { isStamped } from "@/lib/protocol/chain/stamp";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { TableBlock } from "./types";

/** Some of a block's transactions, in the block's order. */
export type Part = Pick<StoredBlock, "txIds"> & { readonly body: readonly Transaction[] };
type Block = Pick<StoredBlock, "header" | "blockId"> & Part;
type DecidingSet = Pick<ChainConfig, "networkId" | "setHash" | "validators">;
type Chain = Pick<EvmParams, "namespace" | "l1">;
export type NextSet = DecidingSet & Pick<ChainConfig, "from" | "params">;

/** A table block whose envelopes are still closed. opening.ts turns it into the input of the derivation. */
export interface FedBlock extends TableBlock {
  /** Present if one of `transactions` is an envelope. `block` has the same transactions in the same order. */
  readonly sealed?: { readonly block: Block; readonly set: DecidingSet };
  /** The transactions of the answers' namespace. Absent if there are none. */
  readonly answers?: Part;
}

/**
 * @param block has at least the transactions of the EVM's namespace
 * @param nextSet gives the set that decides the block after this one; called only if {@link needsNextSet}
 * @param others has at least the block's transactions of the answers' namespace
 * @throws if the header names another set, which a node does not know yet
 */
export function tableBlockOf(block: Block, chain: Chain, nextSet: () => NextSet, others: Part = block): FedBlock {
  const { header, blockId } = block;
  const [own, answers] = [partOf(block, chain.namespace), partOf(others, ANSWERS_NAMESPACE)];
  const plain: FedBlock = {
    height: header.height,
    blockId,
    timestampMs: header.timestampMs,
    seed: header.seedAfter,
    isEmpty: header.txCount === 0,
    transactions: own.body.map(({ payload }, at) => ({
      id: present(own.txIds[at], "the ID of each transaction"),
      payload,
    })),
    ...(answers.body.length > 0 && { answers }),
  };
  if (!needsNextSet(block, chain)) return plain;
  const { networkId, setHash, validators, from, params } = nextSet();
  if (setHash !== header.seatsAfter) throw new Error(`the validator set after block ${header.height} is not known yet`);
  // P20: a block that changes the set has no envelope, also if it turns sealing on.
  if (from > header.height)
    return {
      ...plain,
      ...(isStamped(header.seedAfter) && { amended: params.evm }),
      ...(chain.l1 && { seats: { from, signingKeys: validators.map(({ signingKey }) => signingKey) } }),
    };
  if (!own.body.some((tx) => isEnvelope(params, tx))) return plain;
  return { ...plain, sealed: { block: { header, blockId, ...own }, set: { networkId, setHash, validators } } };
}

/** Whether the block may amend the parameters (E20), may have an envelope (E10), or may change a committee (B2). */
export const needsNextSet = ({ header, body }: Pick<Block, "header" | "body">, { namespace, l1 }: Chain): boolean =>
  l1 !== undefined ||
  isStamped(header.seedAfter) ||
  body.some((tx) => tx.namespace === namespace && hasTag(tx.payload, ENVELOPE_TAG));

const partOf = ({ txIds, body }: Part, namespace: number): Part => ({
  txIds: txIds.filter((_, at) => body[at]?.namespace === namespace),
  body: body.filter((tx) => tx.namespace === namespace),
});
