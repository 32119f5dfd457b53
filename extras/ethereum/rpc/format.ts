/** Blocks, transactions, receipts and logs in the JSON shapes that geth returns. A header also has `tableHeight`. */
import * as ContractAddress from "ox/ContractAddress";
import * as Hash from "ox/Hash";
import type { Hex } from "ox/Hex";
import { FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { EvmBlock, EvmHeader, EvmTransaction } from "@/extras/ethereum/chain/types";
import type { Log, SignedTransaction } from "@/extras/ethereum/engine/types";
import { assert } from "@/lib/base/assert";
import { remember } from "@/lib/base/recent";
import { hexOf, quantity } from "./params";
import { decodeFields, effectiveGasPrice } from "./transaction";

export function formatHeader(header: EvmHeader) {
  return {
    ...FIXED_HEADER,
    number: quantity(header.number),
    hash: header.hash,
    parentHash: header.parentHash,
    miner: header.coinbase,
    timestamp: quantity(header.timestamp),
    gasLimit: quantity(header.gasLimit),
    gasUsed: quantity(header.gasUsed),
    baseFeePerGas: quantity(header.baseFeePerGas),
    mixHash: header.prevRandao,
    parentBeaconBlockRoot: header.parentBeaconBlockRoot,
    stateRoot: header.stateRoot,
    transactionsRoot: header.transactionsRoot,
    receiptsRoot: header.receiptsRoot,
    withdrawalsRoot: header.withdrawalsRoot,
    tableHeight: quantity(header.tableHeight),
    logsBloom: header.logsBloom,
  };
}

export function formatBlock(block: EvmBlock, full: boolean) {
  const transactions = block.transactions.map((tx, index) =>
    full ? formatTransaction(tx, { block, index }) : tx.hash,
  );
  const withdrawals = block.withdrawals.map(({ index, address, amountGwei }) => ({
    index: quantity(index),
    validatorIndex: "0x0",
    address,
    amount: quantity(amountGwei),
  }));
  return { ...formatHeader(block), size: quantity(block.size), transactions, uncles: [], withdrawals };
}

/** The position of an executed transaction. */
export interface Place {
  readonly block: EvmBlock;
  readonly index: number;
}

/** @param place null for a pending transaction */
export function formatTransaction(tx: SignedTransaction, place: Place | null) {
  const fields = decodeFields(tx.raw);
  const { type, deposit } = fields;
  const common = {
    blockHash: place?.block.hash ?? null,
    blockNumber: place && quantity(place.block.number),
    blockTimestamp: place && quantity(place.block.timestamp),
    transactionIndex: place && quantity(place.index),
    hash: tx.hash,
    type: quantity(type),
    from: tx.from,
    to: fields.to,
    nonce: quantity(fields.nonce),
    value: quantity(fields.value),
    input: fields.input,
    gas: quantity(fields.gas),
    gasPrice: quantity(place ? effectiveGasPrice(fields, place.block.baseFeePerGas) : fields.feeCap),
    v: quantity(fields.v),
    r: quantity(fields.r),
    s: quantity(fields.s),
  };
  // op-geth omits an `isSystemTx` that is false, and Foundry cannot read one.
  if (deposit) return { ...common, sourceHash: deposit.sourceHash, mint: quantity(deposit.mint) };
  return {
    ...common,
    ...(fields.chainId !== null && { chainId: quantity(fields.chainId) }),
    ...(type >= 1 && { accessList: fields.accessList, yParity: quantity(fields.v) }),
    ...(type >= 2 && { maxFeePerGas: quantity(fields.feeCap), maxPriorityFeePerGas: quantity(fields.tipCap) }),
    ...(type === 4 && {
      authorizationList: fields.authorizations.map(({ chainId, address, nonce, yParity, r, s }) => ({
        chainId: quantity(chainId),
        address,
        nonce: quantity(nonce),
        yParity: quantity(yParity),
        r: quantity(r),
        s: quantity(s),
      })),
    }),
  };
}

export function formatReceipt(place: Place) {
  return receiptAfter(place.block.transactions.slice(0, place.index).reduce(including, NO_TOTALS), place);
}

export function formatReceipts(block: EvmBlock) {
  let totals = NO_TOTALS;
  return block.transactions.map((tx, index) => {
    const receipt = receiptAfter(totals, { block, index });
    totals = including(totals, tx);
    return receipt;
  });
}

/** Of the transactions that come earlier in the block. */
const NO_TOTALS = { gas: 0, logs: 0 };
type Totals = typeof NO_TOTALS;

const including = ({ gas, logs }: Totals, tx: EvmTransaction): Totals => ({
  gas: gas + tx.gasUsed,
  logs: logs + tx.logs.length,
});

function receiptAfter(earlier: Totals, place: Place) {
  const { block, index } = place;
  const tx = transactionAt(place);
  const fields = decodeFields(tx.raw);
  const created = fields.to === null ? ContractAddress.fromCreate({ from: tx.from, nonce: fields.nonce }) : null;
  return {
    blockHash: block.hash,
    blockNumber: quantity(block.number),
    transactionHash: tx.hash,
    transactionIndex: quantity(index),
    type: quantity(fields.type),
    from: tx.from,
    to: fields.to,
    contractAddress: created?.toLowerCase() ?? null,
    status: quantity(tx.success ? 1 : 0),
    gasUsed: quantity(tx.gasUsed),
    cumulativeGasUsed: quantity(earlier.gas + tx.gasUsed),
    effectiveGasPrice: quantity(effectiveGasPrice(fields, block.baseFeePerGas)),
    logs: tx.logs.map((log, i) => formatLog(log, place, earlier.logs + i)),
    logsBloom: bloomOf(tx.logs),
  };
}

export function formatLog(log: Log, place: Place, logIndex: number) {
  return {
    address: log.address,
    topics: log.topics,
    data: log.data,
    blockHash: place.block.hash,
    blockNumber: quantity(place.block.number),
    blockTimestamp: quantity(place.block.timestamp),
    transactionHash: transactionAt(place).hash,
    transactionIndex: quantity(place.index),
    logIndex: quantity(logIndex),
    removed: false,
  };
}

export function transactionAt({ block, index }: Place): EvmTransaction {
  const tx = block.transactions[index];
  assert(tx !== undefined, "the block has a transaction at this index");
  return tx;
}

/** Contracts, event signatures and active accounts recur in many logs. */
const recentBits = new Map<Hex, readonly number[]>();
const RECENT_TERMS_MAX = 4096;

/** The three bits that an address or a topic sets in a bloom filter (Yellow Paper §4.4.1), counted from the left. */
export function bloomBits(term: Hex): readonly number[] {
  const known = recentBits.get(term);
  if (known !== undefined) return known;
  const hash = Hash.keccak256(term, { as: "Hex" });
  const bits = [2, 6, 10].map((at) => 2047 - (Number.parseInt(hash.slice(at, at + 4), 16) & 2047));
  remember(recentBits, term, bits, RECENT_TERMS_MAX);
  return bits;
}

const bloom = new Uint8Array(256);

function addToBloom(term: Hex): void {
  for (const bit of bloomBits(term)) bloom[bit >> 3] = (bloom[bit >> 3] ?? 0) | (0x80 >> (bit & 7));
}

export function bloomOf(logs: readonly Log[]): Hex {
  bloom.fill(0);
  for (const { address, topics } of logs) {
    addToBloom(address);
    topics.forEach(addToBloom);
  }
  return hexOf(bloom);
}
