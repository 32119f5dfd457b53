/** Test support: builds chains of valid blocks. The signatures in their certificates are placeholders. */

import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { nextSeed } from "@/lib/protocol/chain/seed";
import { TRANSACTION_VERSION, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { genesisTip, type Tip, tipOf } from "@/lib/protocol/chain/validity";
import { betaOf, finalized, proofOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { Range, RangeBlock } from "@/lib/protocol/wire/message";
import { EMPTY_LOG, type Grown, growLog, type Log } from "@/lib/validator/machine/state/log";
import type { FinalBlock } from "@/lib/validator/records/blocks";

export interface TestBlock extends Omit<FinalBlock, "body" | "certificate"> {
  readonly body: readonly Transaction[];
  readonly certificate: FinalityCertificate;
  readonly grown: Grown;
  readonly tip: Tip;
}

/** Builds a transaction whose payload is `text`. If `bytes` is given, pads the transaction to at least that size. */
export function txOf(text: string, bytes = 0): Transaction {
  const payload = new Uint8Array(Math.max(text.length, bytes - 13));
  for (let i = 0; i < text.length; i++) payload[i] = text.charCodeAt(i);
  return { version: TRANSACTION_VERSION, namespace: 0, salt: new Uint8Array(0), payload };
}

export const idIn = ({ networkId }: ChainConfig, tx: Transaction): TxId => txIdOf(networkId, tx);

/** The seat of the default proposer in these tests. */
export const PROPOSER = 3;

/**
 * Builds a child of `parent` that contains these transactions. A test can override header fields to make the block
 * invalid.
 */
export function nextBlock(
  table: ChainConfig,
  { tip: parent, log }: { readonly tip: Tip; readonly log: Log },
  body: readonly Transaction[],
  { round = 0, proposer = PROPOSER, ...change }: Partial<Header> = {},
): TestBlock {
  const txIds = body.map((tx) => idIn(table, tx));
  const grown = growLog(log, txIds);
  const height = parent.height + 1;
  const header: Header = {
    height,
    round,
    parentId: parent.id,
    timestampMs: parent.timestampMs + 1,
    proposer,
    commitmentProof: proofOf(height, round),
    seedAfter: nextSeed(parent.seed, betaOf(proposer)),
    txCount: body.length,
    logSize: grown.log.range.size,
    logRoot: grown.root,
    ...extensionOf(table, txIds, body),
    ...change,
  };
  const blockId = blockIdOf(header);
  const certificate = finalized(blockId, [0, 1, 2], { height, round });
  return { blockId, header, txIds, body, certificate, certified: true, grown, tip: tipOf(header, blockId) };
}

/** Builds a chain that starts at the genesis. Each list of texts becomes the transactions of one block. */
export function chainOf(table: ChainConfig, bodies: readonly (readonly string[])[]): TestBlock[] {
  const blocks: TestBlock[] = [];
  let at: { tip: Tip; log: Log } = { tip: genesisTip(table), log: EMPTY_LOG };
  for (const texts of bodies) {
    const block = nextBlock(
      table,
      at,
      texts.map((text) => txOf(text)),
    );
    blocks.push(block);
    at = { tip: block.tip, log: block.grown.log };
  }
  return blocks;
}

export const rangeBlock = ({ header, body, certificate }: TestBlock): RangeBlock => ({ header, body, certificate });

export const rangeOf = (from: number, blocks: readonly RangeBlock[]): Range => ({
  type: "range",
  from,
  blocks,
  prunedBelow: 0,
});
