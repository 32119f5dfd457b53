/** The limits of the JSON-RPC server. docs/reference/json-rpc.md states each of them. */
const MIB = 1024 * 1024;

/** JSON-RPC text is ASCII, so the sizes of requests and responses are counted in characters. */
export const REQUEST_BYTES_MAX = 5 * MIB;
export const RESPONSE_BYTES_MAX = 25 * MIB;
export const BATCH_REQUESTS_MAX = 1000;
/** After this time, the remaining requests of a batch are refused, because the thread also has to derive blocks. */
export const BATCH_MS_MAX = 3000;
/** Of one search: for logs, for a gas estimate, or through the fees of past blocks. Also of a sender's pending transactions. */
export const SEARCH_MS_MAX = 1000;

/** Of one request for traces, an access list or a simulation. A full block of jumps takes more than half a second to replay. */
export const REHEARSAL_MS_MAX = 1500;
/** Of what the engine records for such a request. The JSON is about twice as large. */
export const RECORDED_BYTES_MAX = 8 * MIB;
/** The slots in all `storage` fields of a trace of instructions, each of which takes 138 characters. */
export const TRACED_SLOTS_MAX = 100_000;
export const SIMULATED_BLOCKS_MAX = 256;
/** More transfers than this would not fit into {@link CALL_GAS_MAX}. */
export const SIMULATED_CALLS_MAX = 2500;
/** The encoded transactions that `txpool_content` lists. */
export const LISTED_POOL_BYTES_MAX = 4 * MIB;

/** Of a call, and of all calls of a simulation together. It is geth's default, and takes about 0.9 s in a loop of jumps. */
export const CALL_GAS_MAX = 50_000_000;
/** EIP-7825. It also bounds `eth_estimateGas`. */
export const TRANSACTION_GAS_MAX = 2 ** 24;
export const TRANSACTION_BYTES_MAX = 128 * 1024;
/** Of each list in a call: addresses and keys of the access list, authorizations, overridden accounts and slots. */
export const CALL_ITEMS_MAX = 10_000;
/** Of one request for a proof or for storage values. */
export const READ_SLOTS_MAX = 1024;
export const FEE_BLOCKS_MAX = 1024;
export const FEE_PERCENTILES_MAX = 100;

export const LOGS_MAX = 10_000;
/** The addresses of a log filter, and its alternatives for one topic. */
export const FILTER_TERMS_MAX = 1000;
export const FILTERS_MAX = 1024;
export const FILTER_IDLE_MS = 5 * 60_000;
/** The hashes that one poll of a filter returns. */
export const FILTER_HASHES_MAX = 4096;
export const SUBSCRIPTIONS_MAX = 4096;
export const CONNECTION_SUBSCRIPTIONS_MAX = 128;

/** A window of nonces that begins at the account's nonce, so that a sender can always fill a gap. */
export const SENDER_TRANSACTIONS_MAX = 4096;
/** Transactions that cannot be submitted yet are accepted only while the pool is less than half full. */
export const POOL_TRANSACTIONS_MAX = 16_384;
export const POOL_BYTES_MAX = 32 * MIB;
export const POOL_LIFETIME_MS = 3 * 3_600_000;
/** After a submission of this many transactions, the pool gathers further ones for at most {@link RETRY_MS_MIN}. */
export const LARGE_SUBMISSION_MIN = 64;
/** The pause after a refused submission doubles from the first value to the second. */
export const RETRY_MS_MIN = 250;
export const RETRY_MS_MAX = 30_000;
export const REFUSALS_MAX = 30;
/** How often the derivation may skip a transaction while its sender's nonce stays the same. */
export const SKIPS_MAX = 16;
/** The pause when the queue of a chain with one block a second was full. */
export const QUEUE_PAUSE_MS = 2000;
/** A submission counts as lost when both have passed without an outcome. The time doubles with each loss. */
export const LOST_MS = 30_000;
export const LOST_TABLE_BLOCKS = 8;

/** Over a WebSocket, the delay of a request for the receipt of a transaction in the pool. */
export const PENDING_RECEIPT_MS = 300;
export const SYNC_WAIT_MS_DEFAULT = 20_000;
export const SYNC_WAIT_MS_MAX = 60_000;
export const FUNDS_WAIT_MS = 20_000;
