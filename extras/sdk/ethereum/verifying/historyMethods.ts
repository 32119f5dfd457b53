/**
 * The methods that return blocks, transactions and receipts. The gateway only says where to look: each result is formatted
 * here from a proven block. No proof shows that a hash is not in the chain, so null and "pending" remain the gateway's word.
 */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import {
  formatBlock,
  formatReceipt,
  formatReceipts,
  formatTransaction,
  type Place,
  transactionAt,
} from "@/extras/ethereum/rpc/format";
import {
  bytesOf,
  isAbsent,
  isRecord,
  parseData,
  parseFlag,
  parseHash,
  parseQuantity,
  quantity,
} from "@/extras/ethereum/rpc/params";
import { headersAt } from "@/extras/sdk/ancestors";
import { read } from "@/extras/sdk/responses";
import { hasCode } from "@/extras/sdk/retry";
import type { Transport } from "@/extras/sdk/transport";
import { notProven } from "@/lib/client/refusals";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { fields, orNull } from "@/lib/protocol/lightClient/forms";
import { loadChecks } from "./bodies";
import { type Ask, dataForm, quantityForm } from "./gateway";
import type { History } from "./history";
import { expectValue, type ProvenBlock } from "./proofs";

type Params = readonly unknown[];

export function historyMethods(history: History, ask: Ask, transport: Transport) {
  async function find(id: unknown) {
    const header = await history.find(id);
    return header && history.blockOf(header);
  }
  async function getBlock([id, full]: Params) {
    const [isFull, block] = [parseFlag(full, "fullTransactions"), await find(id)];
    if (block === null) return null;
    const { tableHeight: _, ...formatted } = formatBlock(block, isFull);
    return { ...formatted, ...(await proveTableHeight(ask, transport, block)) };
  }
  async function getCount([id]: Params) {
    const block = await find(id);
    return block && quantity(block.transactions.length);
  }
  async function getAtIndex([id, position]: Params) {
    const [index, block] = [Number(parseQuantity(position, "index")), await find(id)];
    const transaction = block?.transactions[index];
    return block && transaction ? formatTransaction(transaction, { block, index }) : null;
  }
  return {
    eth_getBlockByNumber: getBlock,
    eth_getBlockByHash: getBlock,
    eth_getBlockTransactionCountByNumber: getCount,
    eth_getBlockTransactionCountByHash: getCount,
    eth_getTransactionByBlockNumberAndIndex: getAtIndex,
    eth_getTransactionByBlockHashAndIndex: getAtIndex,
    async eth_getBlockReceipts([id]: Params) {
      const block = await find(id);
      return block && formatReceipts(block);
    },
    ...transactionMethods(history, ask),
  };
}

const placedForm = fields({ blockNumber: quantityForm });
const maybePlacedForm = orNull(fields({ blockNumber: orNull(quantityForm) }));

function transactionMethods(history: History, ask: Ask) {
  async function placeOf(hash: Hex, number: bigint): Promise<Place> {
    const block = await history.blockOf(await history.headerAt(Number(number)));
    const index = block.transactions.findIndex((transaction) => transaction.hash === hash);
    if (index < 0) throw notProven(`the gateway places transaction ${hash} in block ${number}, which does not have it`);
    return { block, index };
  }
  async function proveReceipt(hash: Hex, given: unknown) {
    const receipt = formatReceipt(await placeOf(hash, read(placedForm, given).blockNumber));
    expectFields("the receipt", given, receipt);
    return receipt;
  }
  async function proveRaw(hash: Hex): Promise<Hex> {
    const raw = await ask(dataForm, "eth_getRawTransactionByHash", hash);
    if (raw !== "0x") expectValue("the hash of the transaction", keccak256(raw), hash);
    return raw;
  }
  return {
    async eth_getTransactionReceipt([hash]: Params) {
      const given = await ask((value) => value, "eth_getTransactionReceipt", parseHash(hash));
      return isAbsent(given) ? null : proveReceipt(parseHash(hash), given);
    },
    eth_getRawTransactionByHash: async ([hash]: Params) => proveRaw(parseHash(hash)),
    async eth_getTransactionByHash([value]: Params) {
      const hash = parseHash(value);
      const given = await ask(maybePlacedForm, "eth_getTransactionByHash", hash);
      if (given === null) return null;
      if (given.blockNumber !== null) {
        const place = await placeOf(hash, given.blockNumber);
        return formatTransaction(transactionAt(place), place);
      }
      const [raw, { recover }] = await Promise.all([proveRaw(hash), loadChecks()]);
      const pending = raw === "0x" ? null : recover(bytesOf(raw));
      return pending && formatTransaction(pending, null);
    },
    /** Checks the receipt with which another transport has answered `eth_sendRawTransactionSync`. */
    proveSent: async ([raw, given]: Params) => proveReceipt(keccak256(parseData(raw, "transaction")), given),
  };
}

/** Compares the fields that both values have, because a gateway of another release may have more or fewer. */
function expectFields(what: string, given: unknown, proven: unknown): void {
  if (Array.isArray(given) && Array.isArray(proven)) {
    expectValue(`the length of ${what}`, given.length, proven.length);
    for (const [at, item] of proven.entries()) expectFields(`${what}[${at}]`, given[at], item);
  } else if (isRecord(given) && isRecord(proven)) {
    for (const name of Object.keys(proven))
      if (name in given) expectFields(`${what}.${name}`, given[name], proven[name]);
  } else expectValue(what, JSON.stringify(given)?.toLowerCase(), JSON.stringify(proven));
}

const heightForm = fields({ tableHeight: quantityForm });

/** E7: the header names a block of the table by its ID. The field is left out unless the gateway shows that block's header. */
async function proveTableHeight(ask: Ask, transport: Transport, block: ProvenBlock): Promise<{ tableHeight?: Hex }> {
  if (BigInt(block.parentBeaconBlockRoot) === 0n) return { tableHeight: "0x0" };
  const { tableHeight } = await ask(heightForm, "eth_getBlockByNumber", quantity(block.number), false);
  try {
    const { headers } = await headersAt(transport, Number(tableHeight), 1);
    const isNamed = headers.some((header) => `0x${blockIdOf(header)}` === block.parentBeaconBlockRoot);
    return isNamed ? { tableHeight: quantity(tableHeight) } : {};
  } catch (error) {
    if (hasCode(error, "pruned") || hasCode(error, "stale")) return {};
    throw error;
  }
}
