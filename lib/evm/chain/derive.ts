/**
 * The derivation (docs/specification/evm.md): which Ethereum blocks follow from a genesis and from the table's blocks.
 * It changes only a draft and the draft's batch; chain.ts writes the batch.
 */
import type { Hex } from "ox/Hex";
import { assert, present } from "@/lib/base/assert";
import type { BlockContext, Engine, Execution, SignedTransaction, StateChanges } from "@/lib/evm/engine/types";
import type { Batch } from "./batch";
import { chainIdOf } from "./chainId";
import {
  afterPayment,
  type Faucet,
  type FaucetRefusal,
  refusalOf,
  requestedAddress,
  UNUSED_FAUCET,
  withdrawalsOf,
  withGrant,
} from "./faucet";
import { baseFeeAfter, completeHeader, EMPTY_ROOT, GENESIS_BASE_FEE, sizeInBlock } from "./header";
import { BODY, blockHashKey, HEADER, LOCATION, NUMBER, type Queued, transactionHashKey } from "./records";
import { addState, pruneStates, stateIn } from "./states";
import type { Derived, EvmBlock, EvmBody, EvmGenesis, EvmHeader, EvmTransaction, TableBlock } from "./types";

/** EIP-7934 allows a block 8 MiB, of which 16 KiB are left for the header, the withdrawals and the lists' prefixes (E5). */
const TRANSACTION_BYTES_MAX = 8 * 1024 * 1024 - 16 * 1024;

/** Bounds the time, and the memory for logs and new state, that one table block takes (E4). */
const TABLE_BLOCK_GAS_MAX = 250_000_000;

/** Of the transactions that wait for a later table block (E6). */
export const QUEUE_LENGTH_MAX = 20_000;
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;

const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;

/** What the next block depends on. */
export interface Tip {
  readonly tableHeight: number;
  readonly head: EvmHeader;
  readonly oldestState: number;
  readonly queue: readonly Queued[];
  readonly faucet: Faucet;
}

/** A tip while table blocks are applied to it, and what has been derived so far. */
export type Draft = { -readonly [K in keyof Tip]: Tip[K] } & {
  readonly batch: Batch;
  readonly blocks: EvmBlock[];
  readonly skipped: Derived["skipped"][number][];
  readonly faucetRefusals: FaucetRefusal[];
};

export interface Derivation {
  readonly engine: Pick<Engine, "execute">;
  readonly recover: Engine["recover"];
  readonly blockSeconds: 0 | 1;
  readonly hasFaucet: boolean;
}

/** Adds block 0 and its state to the batch (E2). */
export function deriveGenesis(engine: Engine, genesis: EvmGenesis, batch: Batch): Tip {
  const { accounts, gasLimit } = genesis.params;
  const { stateRoot, changes } = engine.genesis(
    accounts.map(({ address, balance }) => ({ address, balance: BigInt(balance) })),
  );
  const body = { transactions: [], withdrawals: [] };
  const head = completeHeader(
    {
      chainId: chainIdOf(genesis.networkId),
      number: 0,
      parentHash: ZERO_HASH,
      coinbase: `0x${"00".repeat(20)}`,
      timestamp: secondOf(genesis.genesisTimeMs),
      gasLimit,
      baseFeePerGas: GENESIS_BASE_FEE,
      prevRandao: `0x${genesis.networkId}`,
      parentBeaconBlockRoot: ZERO_HASH,
      stateRoot,
      transactionsRoot: EMPTY_ROOT,
      receiptsRoot: EMPTY_ROOT,
      withdrawalsRoot: EMPTY_ROOT,
      logsBloom: `0x${"00".repeat(256)}`,
      gasUsed: 0,
      tableHeight: 0,
    },
    body,
  );
  addBlock(batch, head, body, changes);
  return { tableHeight: 0, head, oldestState: 0, queue: [], faucet: UNUSED_FAUCET };
}

/** Applies the table's next block (E4). */
export function deriveFrom(derivation: Derivation, draft: Draft, source: TableBlock): void {
  if (source.height !== draft.tableHeight + 1)
    throw new RangeError(`got the table's block ${source.height}, want block ${draft.tableHeight + 1}`);
  draft.tableHeight = source.height;
  draft.queue = draft.queue.concat(signedIn(source, derivation.recover));
  if (derivation.hasFaucet) decideRequests(draft, source);

  const hasWork = () => draft.queue.length > 0 || draft.faucet.unpaid.length > 0;
  const isTime = () => derivation.blockSeconds === 0 || secondOf(source.timestampMs) > draft.head.timestamp;
  let expected = draft.queue.length;
  for (let gas = 0; hasWork() && gas < TABLE_BLOCK_GAS_MAX && isTime(); ) {
    const { outcomes, gasUsed } = executeNext(derivation, draft, source, expected);
    gas += gasUsed;
    expected = outcomes.length;
  }

  // E6
  const kept = Math.min(QUEUE_LENGTH_MAX, countWithin(draft.queue, QUEUE_BYTES_MAX));
  for (const queued of draft.queue.slice(kept))
    draft.skipped.push({ transaction: signed(queued), reason: "queue-full" });
  draft.queue = draft.queue.slice(0, kept);
}

/** E9 */
function decideRequests(draft: Draft, { transactions, timestampMs }: TableBlock): void {
  for (const { payload } of transactions) {
    const address = requestedAddress(payload);
    if (address === null) continue;
    const refusal = refusalOf(draft.faucet, address, timestampMs);
    if (refusal === null) draft.faucet = withGrant(draft.faucet, { address, atMs: timestampMs });
    else draft.faucetRefusals.push(refusal);
  }
}

/** Leaves out the payloads that are no Ethereum transactions (E3). */
function signedIn(source: TableBlock, recover: Engine["recover"]): Queued[] {
  return source.transactions.flatMap(({ id, payload }, tableIndex) => {
    const transaction = sizeInBlock(payload) <= TRANSACTION_BYTES_MAX ? recover(payload) : null;
    if (transaction === null) return [];
    const { raw, hash, from } = transaction;
    return [{ raw, hash, from, tableId: id, tableHeight: source.height, tableIndex }];
  });
}

/** Takes one block's worth of transactions from the queue, and adds a block if one is valid or a grant is unpaid (E5). */
function executeNext(derivation: Derivation, draft: Draft, source: TableBlock, expected: number): Execution {
  const context = contextAfter(draft.head, source);
  const candidates = draft.queue;
  const execution = executeCandidates(derivation, draft, context, 2 * expected);
  assert(
    execution.outcomes.length > 0 || candidates.length === 0,
    "the engine includes or skips the first transaction",
  );
  draft.queue = draft.queue.slice(execution.outcomes.length);

  const transactions: EvmTransaction[] = [];
  for (const [index, outcome] of execution.outcomes.entries()) {
    const queued = present(candidates[index], "the transaction of an outcome");
    if (outcome.type === "skipped") {
      draft.skipped.push({ transaction: signed(queued), reason: outcome.reason });
    } else {
      const { success, gasUsed, logs } = outcome;
      const { raw, hash, from, tableId } = queued;
      transactions.push({ raw, hash, from, tableId, success, gasUsed, logs });
    }
  }
  const body = { transactions, withdrawals: withdrawalsOf(draft.faucet) };
  // Without a block, the changes of the system calls are discarded too.
  if (transactions.length === 0 && body.withdrawals.length === 0) return execution;

  const { stateRoot, transactionsRoot, receiptsRoot, withdrawalsRoot, logsBloom, gasUsed } = execution;
  draft.head = completeHeader(
    {
      ...context,
      stateRoot,
      transactionsRoot,
      receiptsRoot,
      withdrawalsRoot,
      logsBloom,
      gasUsed,
      tableHeight: source.height,
    },
    body,
  );
  if (body.withdrawals.length > 0) draft.faucet = afterPayment(draft.faucet);
  addBlock(draft.batch, draft.head, body, execution.changes);
  draft.blocks.push({ ...draft.head, ...body });
  draft.oldestState = pruneStates(draft.batch, draft.oldestState, draft.head);
  return execution;
}

/**
 * Has the result of executing all candidates of E5. Copying them all to the engine for each block would take quadratic
 * time, so the engine gets only the first `count`, and starts again with more if these do not fill the block.
 */
function executeCandidates(derivation: Derivation, draft: Draft, context: BlockContext, count: number): Execution {
  const first = draft.queue.slice(0, count);
  const candidates = first.slice(0, countWithin(first, TRANSACTION_BYTES_MAX));
  const state = stateIn(draft.batch, draft.head.stateRoot);
  const execution = derivation.engine.execute(state, context, candidates, withdrawalsOf(draft.faucet));
  const isComplete = execution.outcomes.length < count || count >= draft.queue.length;
  return isComplete ? execution : executeCandidates(derivation, draft, context, 8 * count);
}

/** E7 */
export const contextAfter = (
  parent: EvmHeader,
  source: Pick<TableBlock, "timestampMs" | "seed" | "blockId">,
): BlockContext => ({
  chainId: parent.chainId,
  number: parent.number + 1,
  parentHash: parent.hash,
  coinbase: parent.coinbase,
  timestamp: secondOf(source.timestampMs),
  gasLimit: parent.gasLimit,
  baseFeePerGas: baseFeeAfter(parent),
  prevRandao: `0x${source.seed}`,
  parentBeaconBlockRoot: `0x${source.blockId}`,
});

function addBlock(batch: Batch, header: EvmHeader, body: EvmBody, changes: StateChanges): void {
  const { number } = header;
  const key = NUMBER.encode(number);
  batch.set("headers", key, HEADER.encode(header));
  batch.set("bodies", key, BODY.encode(body));
  batch.set("hashes", blockHashKey(header.hash), key);
  for (const [index, { hash }] of body.transactions.entries())
    batch.set("hashes", transactionHashKey(hash), LOCATION.encode({ number, index }));
  addState(batch, number, changes);
}

/** How many of the first transactions take at most `bytesMax` in a block. */
function countWithin(queue: readonly Queued[], bytesMax: number): number {
  let bytes = 0;
  for (const [index, { raw }] of queue.entries()) {
    bytes += sizeInBlock(raw);
    if (bytes > bytesMax) return index;
  }
  return queue.length;
}

const signed = ({ raw, hash, from }: Queued): SignedTransaction => ({ raw, hash, from });
const secondOf = (timeMs: number): number => Math.floor(timeMs / 1000);
