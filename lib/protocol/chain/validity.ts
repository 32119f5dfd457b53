/**
 * P20: checks whether a block is a valid child of its parent. Each function here needs different data: the header, the
 * VRF output β, the transaction ids, or the transactions.
 *
 * Three tasks are left to the caller, lib/validator/machine. It computes β, checks that no transaction is repeated, and
 * checks the log root. The last two tasks need storage.
 */
import { type Bytes, toHex } from "@/lib/base/bytes";
import { EMPTY_ROOT } from "@/lib/protocol/merkle/hasher";
import { proposerOf } from "./delegation";
import { isEnvelope } from "./envelopeTags";
import type { ChainConfig } from "./genesis";
import { type Header, headerVersionOf } from "./header";
import { type BlockId, genesisBlockId, type Height, type LogRoot, type Seed, type TxId } from "./ids";
import { validateNamespaces } from "./namespaces";
import { type Rejection, reject } from "./rejection";
import { genesisSeed, nextSeed } from "./seed";
import { isStamped, stemOf } from "./stamp";
import { encodedTxBytes, type Transaction, txIdOf, validateTransaction } from "./transaction";

/** The fields of the last final block that the next block depends on. */
export interface Tip {
  readonly height: Height;
  readonly id: BlockId;
  readonly timestampMs: number;
  /** The seed after this block, which is part of the VRF inputs of the next height (P3). */
  readonly seed: Seed;
  readonly logSize: number;
  readonly logRoot: LogRoot;
}

/** The tip before the first block: a virtual block at height 0, derived from the genesis (P1). */
export const genesisTip = ({ networkId, genesis }: ChainConfig): Tip => ({
  height: 0,
  id: genesisBlockId(networkId),
  timestampMs: genesis.genesisTimeMs,
  seed: genesisSeed(networkId),
  logSize: 0,
  logRoot: toHex(EMPTY_ROOT) as LogRoot,
});

export const tipOf = (header: Header, id: BlockId): Tip => ({
  height: header.height,
  id,
  timestampMs: header.timestampMs,
  seed: header.seedAfter,
  logSize: header.logSize,
  logRoot: header.logRoot,
});

/**
 * Checks the header against its parent. Other functions check the rest: that the VRF selected this proposer, the seed,
 * the body, the log root and the next validator set.
 */
export function validateHeader(header: Header, parent: Tip, table: ChainConfig): Rejection | undefined {
  const { n, params } = table;
  if (header.height !== parent.height + 1)
    return reject("wrong-parent", `got height ${header.height}, want ${parent.height + 1}`);
  if (header.parentId !== parent.id) return reject("wrong-parent", `got parent ${header.parentId}, want ${parent.id}`);
  if (header.timestampMs <= parent.timestampMs)
    return reject("bad-timestamp", `got ${header.timestampMs} ms, want more than the parent's ${parent.timestampMs}`);
  if (headerVersionOf(header) !== table.genesis.version)
    return reject("malformed", `got a header of version ${headerVersionOf(header)}, want ${table.genesis.version}`);
  if (header.proposer >= n) return reject("wrong-proposer", `got proposer ${header.proposer}, want a seat below ${n}`);
  if (header.txCount > params.maxBlockTxs)
    return reject("block-too-large", `got ${header.txCount} transactions, want at most ${params.maxBlockTxs}`);
  if (header.logSize !== parent.logSize + header.txCount)
    return reject("bad-log", `got log size ${header.logSize}, want ${parent.logSize + header.txCount}`);
  if (header.logSize > params.maxLogSize)
    return reject("log-full", `got log size ${header.logSize}, want at most ${params.maxLogSize}`);
  return undefined;
}

/** P3, P6: checks that the header's proposer and seed follow from `beta`, the VRF output of the header's commitment. */
export function validateDraw(header: Header, parent: Tip, table: ChainConfig, beta: Bytes): Rejection | undefined {
  const drawn = proposerOf(table, beta);
  if (header.proposer !== drawn)
    return reject("wrong-proposer", `got proposer ${header.proposer}, the draw says ${drawn}`);
  const seed = nextSeed(parent.seed, beta);
  // P40: a block that changes the validator set may have a "stamped" seed, which ends with a hash of the next
  // parameters (stamp.ts). Check only the start of such a seed and the stamp's marker. The hash cannot be checked from
  // the header alone, because the next parameters depend on the block's first transaction.
  const mayBeStamped = header.seatsAfter !== table.setHash && stemOf(header.seedAfter) === stemOf(seed);
  if (header.seedAfter !== seed && !(mayBeStamped && isStamped(header.seedAfter)))
    return reject("wrong-seed", `got seed ${header.seedAfter}, want ${seed}`);
  return undefined;
}

/** Checks a block's list of transaction ids against its header, before any transaction is fetched. */
export function validateIds(header: Header, txIds: readonly TxId[]): Rejection | undefined {
  if (txIds.length !== header.txCount)
    return reject("bad-count", `got ${txIds.length} transaction ids, want ${header.txCount}`);
  if (new Set(txIds).size !== txIds.length)
    return reject("duplicate-transaction", "got a transaction twice in one block");
  return undefined;
}

/** Checks that a block's transactions match its listed ids, the size limits, and the header's namespace fields. */
export function validateBody(
  table: ChainConfig,
  header: Pick<Header, "namespaceCount" | "namespaceRoot">,
  txIds: readonly TxId[],
  body: readonly Transaction[],
): Rejection | undefined {
  if (body.length !== txIds.length) return reject("bad-body", `got ${body.length} transactions, want ${txIds.length}`);
  let size = 0;
  for (let i = 0; i < body.length; i++) {
    const tx = body[i] as Transaction;
    const error = validateTransaction(tx, table.params);
    if (error !== undefined) return error;
    if (txIdOf(table.networkId, tx) !== txIds[i])
      return reject("bad-body", `got another transaction than id ${txIds[i]}`);
    size += encodedTxBytes(tx);
  }
  return validateBytes(size, table) ?? validateNamespaces(header, txIds, body);
}

/**
 * Checks the number of envelopes (encrypted transactions) in a block. A block may have at most `params.sealedMax`
 * envelopes. A block that changes the validator set may have none.
 */
export function validateEnvelopes(
  { params, setHash }: ChainConfig,
  { seatsAfter }: Pick<Header, "seatsAfter">,
  body: readonly Transaction[],
): Rejection | undefined {
  const { sealedMax = 0 } = params;
  const count = sealedMax === 0 ? 0 : body.filter((tx) => isEnvelope(params, tx)).length;
  if (count > 0 && seatsAfter !== setHash)
    return reject("bad-body", `got ${count} envelopes in a block that changes the validator set, want none`);
  return count > sealedMax ? reject("block-too-large", `got ${count} envelopes, want at most ${sealedMax}`) : undefined;
}

/** Checks the total size of a block's transactions. While a block is still arriving, `bytes` is the size so far. */
export const validateBytes = (bytes: number, { params }: ChainConfig): Rejection | undefined =>
  bytes > params.maxBlockBytes
    ? reject("block-too-large", `got ${bytes} bytes of transactions, want at most ${params.maxBlockBytes}`)
    : undefined;
