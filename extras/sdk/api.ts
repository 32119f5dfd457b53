/**
 * The public types of the SDK's client and its options. This file imports only from its own folder, so the package's type
 * declarations are self-contained. `npm run docs` copies the docstrings into docs/reference/sdk.md.
 */
import type { CallOptions, Payload, Submission, WatchOptions } from "@/lib/client/options";
import type {
  Block,
  Checkpoint,
  Head,
  Opening,
  Readiness,
  Receipt,
  RoundtableFault,
  Submitted,
  Table,
  TransactionState,
} from "@/lib/client/values";

/** The options of `createClient`. After a link, leave out `url` and `table`. */
export interface ClientOptions {
  /**
   * The server's URL, such as `https://table.example.org`, or the link of a table on that server. The URL may include a
   * path prefix and the password of a reverse proxy: `https://user:password@example.org/tables`.
   */
  readonly url: string;
  /**
   * The table's link, network ID or 8-character code. Prefer the link, because it includes the network ID, and the
   * client verifies the server's responses against that ID.
   */
  readonly table: string;
  /**
   * The expected network ID, or the table's link. If the link has lost its network ID, this option throws `malformed`.
   * If neither this option nor the link gives a network ID, the client throws `malformed`, unless `url` is a loopback
   * address. The client then trusts that server's ID, and the SDK warns once on the console.
   */
  readonly networkId?: string;
  /** Set it to trust the server's network ID, without an error or a warning, if the link has none. Default: false. */
  readonly allowUnknownNetwork?: boolean;
  /**
   * An API key, for gateways that require one. The client sends it as `Authorization: Bearer`, or as `X-API-Key` if
   * `url` includes a password.
   */
  readonly key?: string;
  /** A store that keeps the newest verified block across restarts. Default: the head is kept in memory only. */
  readonly checkpoint?: CheckpointStore;
  /**
   * How long a request is retried after retryable errors, in milliseconds. `Infinity` means no limit. Default: 60,000.
   */
  readonly timeoutMs?: number;
  /**
   * `submitSealed` seals only if the gateway's head is at most this old by the local clock, in milliseconds. This limits
   * how long a gateway can hide a change of the validator set. `Infinity` means no limit. Default: 120,000 plus
   * four times the table's `roundMs`.
   */
  readonly headAgeMaxMs?: number;
  /** Called with the error each time a failed request is about to be retried. */
  readonly onRetry?: (error: Error) => void;
}

/** The options that can follow a table's link, which gives `url` and `table`. */
export type LinkOptions<Options extends ClientOptions = ClientOptions> = Omit<Options, "url" | "table">;

/** Storage for one checkpoint, which your program provides. */
export interface CheckpointStore {
  /** Returns the checkpoint that was saved last, or null if none was saved. */
  load(): Checkpoint | null | Promise<Checkpoint | null>;
  /**
   * Stores the checkpoint. Whenever a read, a receipt or a watch has verified a newer block, the client awaits this call
   * before it passes the block on. If the call throws, so does the read.
   */
  save(point: Checkpoint): void | Promise<void>;
}

/** A range of consecutive heights. */
export interface RangeOptions {
  /** The first height. Default: 1. */
  readonly from?: number;
  /** The maximum number of blocks to return, from 1 to 256. Default: 20. */
  readonly count?: number;
}

/**
 * A client of one table. It verifies blocks against the signatures of a quorum of validators, and transactions against
 * the Merkle roots in their block's header. A call that fails throws a `RoundtableError`.
 */
export interface Client {
  /**
   * Fetches the table's genesis and verifies that all initial validators signed it. It also fetches and verifies the
   * table's amendments, at most every 2 seconds. A gateway can withhold one only together with all later blocks.
   *
   * @example
   * const { name, validators } = await client.getTable();
   * console.log(`${name} started with ${validators.length} validators`);
   * @returns A `Table`.
   */
  getTable(options?: CallOptions): Promise<Table>;
  /**
   * Fetches the newest final block that the gateway has. The client verifies that the block's log extends the log of
   * the previous verified head, and then saves the new head as its checkpoint.
   *
   * @example
   * const { header, blockId } = await client.getHead();
   * console.log(`block ${header.height} is ${blockId}`);
   * @returns A `Head`.
   * @throws `not-final` if the table has no final block yet.
   */
  getHead(options?: CallOptions): Promise<Head>;
  /**
   * Asks whether the gateway is connected to a validator and has archived every final block that it knows of. The
   * response cannot be verified.
   *
   * @example
   * const readiness = await client.getReadiness();
   * console.log(readiness.ready ? "ready" : readiness.detail);
   * @returns `{ ready: true }`, or `{ ready: false, detail, deserted }`. `detail` gives the reason. `deserted` is true
   * if no validator is present, so the gateway will receive no new block until a validator returns. `height`, if present,
   * is the last height in the gateway's archive.
   */
  getReadiness(options?: CallOptions): Promise<Readiness>;
  /**
   * Fetches the headers of consecutive final blocks.
   *
   * @example
   * const heads = await client.getHeaders({ from: 1, count: 2 });
   * console.log(heads.map(({ header }) => header.height));
   * @param from The first height. Default: 1.
   * @param count The maximum number of headers to return, from 1 to 256. Default: 20.
   * @returns An array of `Head`, in height order. The array is empty if `from` is above the newest final block.
   */
  getHeaders(range?: RangeOptions & CallOptions): Promise<readonly Head[]>;
  /**
   * Fetches one final block with all its transactions.
   *
   * @example
   * const { body } = await client.getBlock({ height: 1 });
   * console.log(`${body.length} transactions`);
   * @param height The height of the block, 1 or higher.
   * @returns A `Block`.
   * @throws `not-final` if the gateway has no final block at this height yet. The call does not wait for the block.
   */
  getBlock(wanted: { readonly height: number } & CallOptions): Promise<Block>;
  /**
   * Fetches consecutive final blocks with all their transactions.
   *
   * @example
   * const blocks = await client.getBlocks({ from: 1, count: 100 });
   * console.log(`continue from height ${1 + blocks.length}`);
   * @param from The first height. Default: 1.
   * @param count The maximum number of blocks to return, from 1 to 256. Default: 20.
   * @param opened Whether to open sealed transactions, as `getNamespaceBlocks` does. Default: false, so blocks are raw.
   * @param wait With `opened`: as for `getNamespaceBlocks`.
   * @returns An array of `Block`, in height order. If the blocks are large, the gateway returns fewer than `count`. The
   * array is empty if `from` is above the newest final block.
   */
  getBlocks(
    range?: RangeOptions & { readonly opened?: boolean; readonly wait?: boolean } & CallOptions,
  ): Promise<readonly Block[]>;
  /**
   * Fetches consecutive final blocks with the transactions of one namespace. The client verifies that the gateway has
   * omitted no transaction of that namespace. Sealed transactions appear with their opened payloads, and void ones appear
   * only in the block's `voided`.
   *
   * @example
   * const blocks = await client.getNamespaceBlocks({ namespace: 7, from: 1 });
   * console.log(blocks.flatMap(({ body }) => body.map(({ payload }) => new TextDecoder().decode(payload))));
   * @param namespace An integer from 0 to 2^32 - 1.
   * @param from The first height. Default: 1.
   * @param count The maximum number of blocks to return, from 1 to 256. Default: 20.
   * @param wait Whether to wait for the opening of the block at `from`. If false, the array is empty until then. Default: true.
   * @returns An array of `Block`, as for `getBlocks`. A block without transactions in the namespace has an empty
   * `body`. The array ends before the first block with a sealed transaction that cannot be opened yet. If that is the
   * block at `from`, the call waits by default, so an empty array still means that `from` is not final.
   * @throws `timeout` if the block at `from` is not opened within the client's `timeoutMs`.
   */
  getNamespaceBlocks(
    range: RangeOptions & { readonly namespace: number; readonly wait?: boolean } & CallOptions,
  ): Promise<readonly Block[]>;
  /**
   * Fetches the current state of a transaction, without waiting for finality.
   *
   * @example
   * const { type } = await client.getTransaction({ id });
   * console.log(type);
   * @param id The ID of the transaction.
   * @returns `{ id, type }`. `type` is `unknown`, `pooled` (in the mempool), `proposed`
   * or `attested` (in a block that validators are voting on), `refused` (with `code` and `detail`), or `final` (with
   * `height` and `index`). Only `final` is verified. If the gateway lacks the oldest blocks, `unknown` comes with `first`,
   * the first height that it has. The transaction may be final below that height, so submitting it again could order it
   * twice. Without `first`, submit it again.
   */
  getTransaction(wanted: { readonly id: string } & CallOptions): Promise<TransactionState>;
  /**
   * Fetches and verifies the receipt of a transaction that is already final.
   *
   * @example
   * const receipt = await client.getReceipt({ id });
   * console.log(receipt.text);
   * @param id The ID of the transaction.
   * @returns A `Receipt`.
   * @throws `not-final` if the transaction is pending or unknown. Use `waitForReceipt` to wait for it.
   */
  getReceipt(wanted: { readonly id: string } & CallOptions): Promise<Receipt>;
  /**
   * Submits one transaction. The call resolves when the gateway has stored the transaction on its disk, without waiting
   * for finality. Submitting the same payload, namespace and salt again is safe, because it is the same transaction
   * and is ordered only once. With genesis version 3 this holds within the deduplication window, and beyond the window
   * if the gateway's archive has the first entry.
   *
   * @example
   * const salt = crypto.getRandomValues(new Uint8Array(16));
   * const { id, duplicate } = await client.submit("pay ben 3", 7, salt);
   * console.log(id, duplicate);
   * @param payload A `Uint8Array` or a string, at least 1 byte. A string is encoded as UTF-8.
   * @param namespace An integer from 0 to 2^32 - 3. Default: 0.
   * @param salt Up to 16 bytes. Use a new salt for each command that may repeat, and the same salt to retry. Default: empty.
   * @returns A `Submitted`: the transaction's `id`, and `duplicate`, which is true if the gateway already had the
   * transaction.
   * @throws `oversize` if the encoded transaction exceeds the table's `maxTxBytes`.
   * @throws `body-too-large` if a proxy rejects the request as too large.
   * @throws `pool-full` or `storage-full` if the gateway had no room for the transaction within the client's
   * `timeoutMs`.
   * @throws `log-full` if the table's log has reached its maximum size.
   * @throws `chain-ended` if the namespace is that of an Ethereum chain whose portal is frozen.
   * @throws `not-submitter` if the table has `submitters` and the gateway has none of those keys.
   * @throws `unauthorized` if the gateway requires an API key and `key` is missing or wrong.
   */
  submit(payload: Payload, namespace?: number, salt?: Uint8Array, options?: CallOptions): Promise<Submitted>;
  /**
   * Encrypts a payload for the current validators and submits the envelope, so that the payload can be read only after
   * its place in the log is final. Like `submit`, the call resolves when the gateway has stored the transaction. Unlike
   * with `submit`, each successful call makes a new transaction. After a failed call, the same client sends the same
   * envelope again for the same payload, namespace and salt. The client polls until the envelope is final, at most for its
   * `timeoutMs`, and seals the payload again if the log proves that the validator set changed first. Later calls
   * wait for that, so that they keep their order. The polling keeps a Node.js program alive.
   *
   * @example
   * const { id } = await client.submitSealed("buy 5 at 101", 7);
   * console.log(id);
   * @param payload A `Uint8Array` or a string, at least 1 byte. A string is encoded as UTF-8.
   * @param namespace An integer from 0 to 2^32 - 3. It is not encrypted. Default: 0.
   * @param salt Up to 16 bytes, not encrypted. A new salt marks the call as a new command, and not a retry. Default: empty.
   * @returns A `Submitted` with the ID of the envelope.
   * @throws `sealing-off` if the table takes no sealed transactions.
   * @throws `oversize` if the envelope would exceed the table's `maxTxBytes`. The error gives the maximum payload size.
   * @throws `stale` if the gateway's head stays older than `headAgeMaxMs`, or is dated more than that plus
   * `maxDriftMs` in the future. Nothing is sent.
   * @throws `pool-full` or any other error of `submit`.
   */
  submitSealed(payload: Payload, namespace?: number, salt?: Uint8Array, options?: CallOptions): Promise<Submitted>;
  /**
   * Waits until a sealed transaction is final and the validators' answers have opened it, or have made it void. If this
   * client has sealed the payload again for a new validator set, the call waits for the new envelope. The calls of one
   * client download each answer once, and the client keeps about 8 MiB of recent answers at most.
   *
   * @example
   * const sealed = await client.submitSealed("sell 2 at 99", 7);
   * const opening = await client.waitForOpening(sealed);
   * console.log(opening.type === "opened" ? new TextDecoder().decode(opening.payload) : opening.reason);
   * @param id The ID of the envelope, as returned by `submitSealed`.
   * @param timeoutMs How long to wait, in milliseconds. `Infinity` means no limit. Default: 60,000.
   * @returns `{ type: "opened", id, payload, receipt }` or `{ type: "void", id, reason, receipt }`. `id` is the ID of
   * the last envelope. The receipt of an opened transaction also proves the payload offline.
   * @throws `timeout` if the transaction is neither opened nor void within `timeoutMs`.
   * @throws `malformed` if the transaction is not sealed.
   * @throws `not-proven` or any other error of `waitForReceipt`.
   */
  waitForOpening(wanted: { readonly id: string; readonly timeoutMs?: number } & CallOptions): Promise<Opening>;
  /**
   * Submits any number of transactions, in the order of the list. The client splits a long list into several requests.
   *
   * @example
   * const results = await client.submitBatch(["first", { payload: "second", namespace: 7, salt: Uint8Array.of(1) }]);
   * for (const result of results) console.log("id" in result ? result.id : result.code);
   * @param list The transactions. Each entry is a string, a `Uint8Array` or a `Submission`.
   * @returns One result for each entry, in the same order: a `Submitted` if the gateway accepted the transaction, or a
   * `RoundtableFault` if the transaction was rejected. A rejected transaction does not make the call throw.
   * @throws `malformed` if any entry has an invalid type, namespace or salt. Nothing is sent.
   * @throws `unreachable` or another request error. Some transactions may have been accepted, and it is safe to submit
   * the whole list again.
   */
  submitBatch(
    list: readonly (Payload | Submission)[],
    options?: CallOptions,
  ): Promise<readonly (Submitted | RoundtableFault)[]>;
  /**
   * Waits until a transaction is final, then verifies its receipt. The gateway holds the request until then. If it
   * cannot, the client polls, at first after 100 ms and later once a second. At most
   * 128 calls of a program are held at a time, and the others poll. On failure, the promise rejects with a `RoundtableError` whose `code` is listed below.
   *
   * @example
   * const receipt = await client.waitForReceipt({ id, timeoutMs: 30_000 });
   * console.log(`final in block ${receipt.height}, at log index ${receipt.index}`);
   * @param id The ID of the transaction, as returned by `submit`.
   * @param timeoutMs How long to wait, in milliseconds. `Infinity` means no limit. Default: 60,000, regardless of the
   * client's `timeoutMs` option.
   * @returns A `Receipt`: `{ txId, height, index, position, tx, networkId, text }`. `height` is the transaction's
   * block, `index` its position in the whole log, and `position` its position within the block. Both positions start
   * at 0. `text` is the proof as JSON, which can be verified offline.
   * @throws `timeout` if the transaction is not final within `timeoutMs`. A timeout does not cancel the transaction.
   * The error's `detail` says whether to wait again, or to submit again because the gateway does not know the
   * transaction. If the error has `first`, the transaction may be final in a block that the gateway lacks.
   * @throws `log-full` if the table's log filled up before the transaction was ordered.
   * @throws `unreachable` if the gateway is still not responding when the time is over.
   * @throws `not-proven`, `wrong-network` or `diverged` if the receipt fails verification.
   * @throws `malformed` if `id` is not 64 hexadecimal digits, or `timeoutMs` is not a number.
   */
  waitForReceipt(wanted: { readonly id: string; readonly timeoutMs?: number } & CallOptions): Promise<Receipt>;
  /**
   * Delivers every final block from a given height, first the existing blocks and then each new one. After a broken
   * connection or a server restart, the watch resumes without skipping or repeating a block. A watch that is far behind
   * reads pages of up to 256 blocks, and saves one checkpoint for each page. The checkpoint can therefore be ahead of
   * `onBlock`, so take `from` from your own state.
   *
   * @example
   * const stop = client.watchBlocks({
   *   from: 1,
   *   onBlock({ header }) {
   *     console.log(`block ${header.height}`);
   *     if (header.height === 2) stop();
   *   },
   *   onError(error) {
   *     if (!error.retryable) throw error; // The watch has ended.
   *     console.warn(`retrying after ${error.message}`);
   *   },
   * });
   * @param options A `WatchOptions`. Blocks are raw, unless `opened: true` asks to open them as `watchNamespace` does.
   * @returns A function that stops the watch.
   * @throws `malformed` if an option is invalid. All later errors go to `onError`.
   */
  watchBlocks(options: WatchOptions & { readonly opened?: boolean }): () => void;
  /**
   * Works like `watchBlocks`, but each block contains only the transactions of one namespace. Blocks without such
   * transactions are delivered too, with an empty `body`. Sealed transactions appear with their opened payloads, and void
   * ones appear only in the block's `voided`. A block that waits for an opening holds back the later blocks.
   *
   * @example
   * const stop = client.watchNamespace({
   *   namespace: 7,
   *   onBlock({ header, body }) {
   *     console.log(`block ${header.height} has ${body.length} transactions in namespace 7`);
   *     if (header.height === 2) stop();
   *   },
   * });
   * @param options A `WatchOptions` with an additional `namespace`, an integer from 0 to 2^32 - 1.
   * @returns A function that stops the watch.
   * @throws `malformed` if an option is invalid. All later errors go to `onError`.
   */
  watchNamespace(options: WatchOptions & { readonly namespace: number }): () => void;
  /**
   * Verifies that transactions have only been appended to the log since the previous verified head. It makes the same
   * check as `getHead`, but returns both heads.
   *
   * @example
   * await client.getHead();
   * const { older, newer } = await client.checkGrowth();
   * console.log(`the log grew by ${newer.logSize - older.logSize} transactions`);
   * @returns `{ older, newer }`, each a `Checkpoint`. `older` is null if the client had no verified head before this
   * call.
   * @throws `not-final` if the table has no final block yet.
   * @throws `stale` if the gateway's head stays below the previous verified head.
   * @throws `diverged` if the gateway's chain does not contain the previous verified head.
   */
  checkGrowth(options?: CallOptions): Promise<{ readonly older: Checkpoint | null; readonly newer: Checkpoint }>;
}
