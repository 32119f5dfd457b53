/** The table of limits in docs/reference/json-rpc.md. */

import { TARIFF } from "@/extras/ethereum/engine/work";
import * as limits from "@/extras/ethereum/rpc/limits";
import { JSON_LIMITS } from "@/lib/base/json";
import { table } from "./markdown";

export const rpcLimitTable = (): string => table(["what", "limit", "when it is exceeded"], ROWS);

const count = (value: number): string => value.toLocaleString("en-US");

const ROWS = [
  ["request body", `${limits.REQUEST_BYTES_MAX / 2 ** 20} MiB`, "HTTP status 413; a WebSocket closes with code 1009"],
  [
    "JSON of a request or a batch",
    `${count(JSON_LIMITS.message.valuesMax)} values, nested ${JSON_LIMITS.message.depthMax} levels deep`,
    "−32600",
  ],
  ["requests in a batch", `${count(limits.BATCH_REQUESTS_MAX)}`, "−32600"],
  [
    "response to a request or a batch",
    `${limits.RESPONSE_BYTES_MAX / 2 ** 20} MiB`,
    "−32003 for the remaining requests",
  ],
  ["time to start the requests of a batch", `${limits.BATCH_MS_MAX / 1_000} s`, "−32002 for the remaining requests"],
  ["gas of a call", count(limits.CALL_GAS_MAX), "the call gets that much gas"],
  [
    "surcharge for the precompiles of a call",
    `${count(TARIFF.surchargeMax)}; under the first rules, ${count(limits.TRANSACTION_GAS_MAX)} gas in slow precompiles`,
    "`the call spends too much work`",
  ],
  [
    "gas of an estimate",
    `${count(limits.TRANSACTION_GAS_MAX)}, or the block's gas limit if that is lower`,
    "the call gets that much gas",
  ],
  ["time of a gas estimate's search", `${limits.SEARCH_MS_MAX / 1_000} s`, "returns the least gas that has succeeded"],
  ["time to execute the sender's pending transactions first", `${limits.SEARCH_MS_MAX / 1_000} s`, "−32005"],
  ["items in each list of a call or of its state overrides", count(limits.CALL_ITEMS_MAX), "−32602"],
  ["time of a request for traces, an access list or a simulation", `${limits.REHEARSAL_MS_MAX / 1_000} s`, "−32005"],
  ["what the engine records for such a request", `${limits.RECORDED_BYTES_MAX / 2 ** 20} MiB`, "−32003"],
  ["slots in all `storage` fields of a trace of instructions", count(limits.TRACED_SLOTS_MAX), "−32003"],
  [
    "size of a simulation",
    `${count(limits.SIMULATED_BLOCKS_MAX)} blocks, ${count(limits.SIMULATED_CALLS_MAX)} calls, and ${count(limits.CALL_GAS_MAX)} gas in all`,
    "−38026",
  ],
  ["transactions that `txpool_content` lists", `${limits.LISTED_POOL_BYTES_MAX / 2 ** 20} MiB`, "−32003"],
  ["storage keys in `eth_getProof` or `eth_getStorageValues`", `${count(limits.READ_SLOTS_MAX)}`, "−32602"],
  [
    "blocks in `eth_feeHistory`",
    `${count(limits.FEE_BLOCKS_MAX)}, and ${limits.SEARCH_MS_MAX / 1_000} s`,
    "returns fewer blocks",
  ],
  ["percentiles in `eth_feeHistory`", `${count(limits.FEE_PERCENTILES_MAX)}`, "−32602"],
  ["logs from more than one block", `${count(limits.LOGS_MAX)}, and ${limits.SEARCH_MS_MAX / 1_000} s`, "−32005"],
  ["addresses of a log filter, and alternatives for a topic", `${count(limits.FILTER_TERMS_MAX)}`, "−32602"],
  ["filters", `${count(limits.FILTERS_MAX)}`, "−32005"],
  ["time between two polls of a filter", `${limits.FILTER_IDLE_MS / 60_000} minutes`, "the filter is removed"],
  [
    "hashes in one poll",
    `${count(limits.FILTER_HASHES_MAX)}`,
    "blocks follow in the next poll; −32005 if pending transactions were lost",
  ],
  [
    "subscriptions",
    `${count(limits.CONNECTION_SUBSCRIPTIONS_MAX)} for a connection, ${count(limits.SUBSCRIPTIONS_MAX)} in all`,
    "−32005",
  ],
  ["size of a transaction", `${limits.TRANSACTION_BYTES_MAX / 1_024} KiB`, "`oversized data`"],
  ["gas limit of a transaction", `${count(limits.TRANSACTION_GAS_MAX)} (EIP-7825)`, "`transaction gas limit too high`"],
  [
    "a sender's transactions in the pool",
    `${count(limits.SENDER_TRANSACTIONS_MAX)} nonces, from the account's nonce on`,
    "`nonce too high`",
  ],
  [
    "all transactions in the pool",
    `${count(limits.POOL_TRANSACTIONS_MAX)} or ${limits.POOL_BYTES_MAX / 2 ** 20} MiB; half of that for a transaction that would be held`,
    "`txpool is full`",
  ],
  [
    "wait of `eth_sendRawTransactionSync`",
    `${limits.SYNC_WAIT_MS_MAX / 1_000} s; default ${limits.SYNC_WAIT_MS_DEFAULT / 1_000} s`,
    "4",
  ],
  ["wait of `roundtable_requestFunds`", `${limits.FUNDS_WAIT_MS / 1_000} s`, "−32002"],
];
