/**
 * The parts of the derivation (docs/specification/evm.md) that both versions of the rules share: block 0, the queue and the step.
 * They change only a draft and the draft's batch; chain.ts writes the batch.
 */
import type { Hex } from "ox/Hex";
import type {
  AccountOverride,
  BlockContext,
  Engine,
  Execution,
  Metering,
  SignedTransaction,
} from "@/extras/ethereum/engine/types";
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { firstAccountOf, type Origin } from "./alloc";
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
import { baseFeeAfter, completeHeader, EMPTY_BODY, GENESIS_BASE_FEE, NO_TRANSACTIONS, sizeInBlock } from "./header";
import { NONE_OPENED } from "./opened";
import { pruneBlocks, pruneStates, type Retention } from "./pruning";
import { BODY, blockHashKey, HEADER, LOCATION, NUMBER, type Opened, type Queued, transactionHashKey } from "./records";
import { addState, stateIn } from "./states";
import type {
  Derived,
  EvmBlock,
  EvmBody,
  EvmGenesis,
  EvmHeader,
  EvmTransaction,
  Pacing,
  Settlement,
  Settling,
  TableBlock,
} from "./types";

/** EIP-7934 allows a block 8 MiB, of which 16 KiB are left for the header, the withdrawals and the lists' prefixes (E5). */
const TRANSACTION_BYTES_MAX = 8 * 1024 * 1024 - 16 * 1024;

/** Bounds the time, and the memory for logs and new state, that one table block takes (E4). */
export const TABLE_BLOCK_GAS_MAX = 250_000_000;

/** Of the transactions that wait for a later table block (E6). */
export const QUEUE_LENGTH_MAX = 20_000;
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;

const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;

/** What the next block depends on. */
export interface Tip {
  readonly tableHeight: number;
  readonly head: EvmHeader;
  readonly oldestState: number;
  readonly firstBlock: number;
  readonly opened: Opened;
  readonly queue: readonly Queued[];
  readonly faucet: Faucet;
  /** Null under the first rules. */
  readonly pacing: Pacing | null;
  /** Null while the parameters are those of the genesis (E20). */
  readonly amended: EvmParams | null;
  /** The state of the bridge; null without a Layer 1. */
  readonly bridge: Bytes | null;
}

/** A tip while table blocks are applied to it, and what has been derived so far. */
export type Draft = { -readonly [K in keyof Tip]: Tip[K] } & {
  readonly batch: Batch;
  /** Of the table block that is being applied. */
  params: EvmParams;
  settling?: Settling | undefined;
  readonly blocks: EvmBlock[];
  readonly skipped: Derived["skipped"][number][];
  readonly faucetRefusals: FaucetRefusal[];
  readonly controls: Derived["controls"][number][];
  readonly reverts: Map<Hex, Hex>;
};

export interface Derivation {
  readonly engine: Pick<Engine, "execute" | "rehearse">;
  readonly recover: Engine["recover"];
  /** A transaction that this node has recovered before. Nodes differ in that, so the result may only be reported. */
  readonly recall: Engine["recover"];
  /** False while the chain has recorded no opened transaction (E13), which saves a read for each transaction. */
  mayHaveOpened: boolean;
  readonly retention: Retention;
  readonly settlement: Settlement | undefined;
}

/** Adds block 0 and its state to the batch (E2). */
export function deriveGenesis(
  engine: Engine,
  genesis: EvmGenesis,
  { contracts, pacing }: Pick<Tip, "pacing"> & { readonly contracts: Parameters<Engine["genesis"]>[1] },
  origin: Origin,
  batch: Batch,
): Tip {
  const { accounts, gasLimit } = genesis.params;
  const { stateRoot, changes } = engine.genesis(
    [
      ...accounts.map(({ address, balance }) => ({ address, balance: BigInt(balance) })),
      ...origin.alloc.map(firstAccountOf),
    ],
    contracts,
  );
  const head = completeHeader(
    {
      chainId: chainIdOf(genesis.networkId, genesis.params),
      number: 0,
      parentHash: ZERO_HASH,
      coinbase: `0x${"00".repeat(20)}`,
      timestamp: secondOf(genesis.genesisTimeMs),
      gasLimit,
      baseFeePerGas: GENESIS_BASE_FEE,
      prevRandao: `0x${genesis.networkId}`,
      parentBeaconBlockRoot: ZERO_HASH,
      stateRoot,
      ...NO_TRANSACTIONS,
      tableHeight: 0,
    },
    EMPTY_BODY,
  );
  addBlock(batch, head, EMPTY_BODY);
  addState(batch, 0, changes);
  const { tableHeight } = origin;
  return {
    tableHeight,
    head,
    oldestState: 0,
    firstBlock: 0,
    opened: NONE_OPENED,
    queue: [],
    faucet: UNUSED_FAUCET,
    pacing,
    amended: null,
    bridge: genesis.settlement?.first ?? null,
  };
}

/** The payload at this index as a transaction of the queue; null if it is no Ethereum transaction (E3). */
export function queuedOf({ recover }: Derivation, source: TableBlock, tableIndex: number): Queued | null {
  const { id, payload } = present(source.transactions[tableIndex], "a transaction of the table block");
  const transaction = sizeInBlock(payload) <= TRANSACTION_BYTES_MAX ? recover(payload) : null;
  if (transaction === null) return null;
  const { raw, hash, from } = transaction;
  return { raw, hash, from, tableId: id, tableHeight: source.height, tableIndex };
}

/** E9 */
export function decideRequests(draft: Draft, { transactions, timestampMs }: TableBlock): void {
  for (const { payload } of draft.params.faucet ? transactions : []) {
    const address = requestedAddress(payload);
    if (address === null) continue;
    const refusal = refusalOf(draft.faucet, address, timestampMs);
    if (refusal === null) draft.faucet = withGrant(draft.faucet, { address, atMs: timestampMs });
    else draft.faucetRefusals.push(refusal);
  }
}

/** E6 */
export function cutQueue(draft: Draft): void {
  const kept = Math.min(QUEUE_LENGTH_MAX, countWithin(draft.queue, QUEUE_BYTES_MAX));
  skipQueued(draft, (_, at) => at >= kept);
}

/** Removes transactions from the queue without a step. */
export function skipQueued(draft: Draft, isSkipped: (queued: Queued, at: number) => boolean): void {
  const skipped = draft.queue.filter(isSkipped);
  for (const queued of skipped) draft.skipped.push({ transaction: signed(queued), reason: "queue-full" });
  if (skipped.length > 0) draft.queue = draft.queue.filter((queued, at) => !isSkipped(queued, at));
}

/**
 * Removes a step's transactions from the queue, and adds a block if one is valid or a grant is unpaid (E5).
 * @param isDue whether the step makes a block in any case
 */
export function applyStep(
  derivation: Derivation,
  draft: Draft,
  context: BlockContext,
  execution: Execution,
  isDue = false,
): void {
  const candidates = draft.queue;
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
      if (outcome.revertData !== "0x") draft.reverts.set(hash, outcome.revertData);
      transactions.push({ raw, hash, from, tableId, success, gasUsed, logs });
    }
  }
  const body = { transactions, withdrawals: withdrawalsOf(draft.faucet) };
  // Without a block, the changes of the system calls are discarded too.
  if (transactions.length === 0 && body.withdrawals.length === 0 && !isDue) return;
  addHead(derivation, draft, context, execution, body);
}

/**
 * Adds a block without transactions that changes accounts (E14, E20). The change gets a block of its own, so that every
 * transaction can still be replayed from its block's parent.
 */
export function addOverrides(
  derivation: Derivation,
  draft: Draft,
  context: BlockContext,
  accounts: readonly (Pick<AccountOverride, "address"> &
    Partial<Pick<AccountOverride, "balance" | "nonce" | "code">>)[],
): void {
  const unchanged = { balance: null, nonce: null, code: null, clearsStorage: false, slots: [] };
  const overrides = accounts.map((account) => ({ ...unchanged, ...account }));
  const { state } = derivation.engine.rehearse(stateIn(draft.batch, draft.head.stateRoot), context, {
    actions: [{ type: "system-calls" }, { type: "overrides", overrides }],
    keepsState: true,
    watch() {},
  });
  const execution = { ...NO_TRANSACTIONS, ...present(state ?? undefined, "the new state") };
  addHead(derivation, draft, context, execution, EMPTY_BODY);
}

function addHead(
  derivation: Derivation,
  draft: Draft,
  context: BlockContext,
  execution: Omit<Execution, "outcomes" | "work">,
  body: EvmBody,
): void {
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
      tableHeight: draft.tableHeight,
    },
    body,
  );
  if (body.withdrawals.length > 0) draft.faucet = afterPayment(draft.faucet);
  addBlock(draft.batch, draft.head, body);
  addState(draft.batch, draft.head.number, execution.changes);
  draft.blocks.push({ ...draft.head, ...body });
  const { retention } = derivation;
  const pinnedFrom = Math.min(retention.pinnedFrom, draft.settling?.pinnedFrom() ?? Number.POSITIVE_INFINITY);
  draft.oldestState = pruneStates(draft.batch, draft.oldestState, draft.head, { ...retention, pinnedFrom });
  draft.firstBlock = pruneBlocks(draft.batch, draft.firstBlock, draft.oldestState, retention);
}

/** E5: the first transactions of the queue that fit into a block, and at most `count`. */
export function candidatesOf({ queue }: Draft, count: number): readonly Queued[] {
  const first = queue.slice(0, count);
  return first.slice(0, countWithin(first, TRANSACTION_BYTES_MAX));
}

/** Runs the engine on the head's state, and changes nothing. */
export const executeStep = (
  { engine }: Derivation,
  draft: Draft,
  context: BlockContext,
  candidates: readonly Queued[],
  metering?: Metering,
): Execution =>
  engine.execute(
    stateIn(draft.batch, draft.head.stateRoot),
    context,
    candidates,
    withdrawalsOf(draft.faucet),
    metering,
  );

/** E7 */
export const contextAfter = (
  { head: parent, params }: Pick<Draft, "head" | "params">,
  source: Pick<TableBlock, "seed" | "blockId">,
  timestamp: number,
): BlockContext => ({
  chainId: parent.chainId,
  number: parent.number + 1,
  parentHash: parent.hash,
  coinbase: parent.coinbase,
  timestamp,
  gasLimit: params.gasLimit,
  baseFeePerGas: baseFeeAfter(parent),
  prevRandao: `0x${source.seed}`,
  parentBeaconBlockRoot: `0x${source.blockId}`,
});

export function addBlock(batch: Batch, header: EvmHeader, body: EvmBody): void {
  const { number } = header;
  const key = NUMBER.encode(number);
  batch.set("headers", key, HEADER.encode(header));
  batch.set("bodies", key, BODY.encode(body));
  batch.set("hashes", blockHashKey(header.hash), key);
  for (const [index, { hash }] of body.transactions.entries())
    batch.set("hashes", transactionHashKey(hash), LOCATION.encode({ number, index }));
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
export const secondOf = (timeMs: number): number => Math.floor(timeMs / 1000);
