/**
 * `window.roundtable`: this tab's validator, for scripts and the browser console. The page's buttons call the same
 * functions. An invalid argument throws a TypeError with the code `malformed`; any other failure is a NodeError with a
 * `code`. Every request to the validator can also fail with `busy`, `not-started`, `left` or `storage-failed`.
 * `npm run docs` copies the docstrings into docs/reference/window-roundtable.md.
 */

import { NodeError } from "@/lib/client/nodeError";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { RecentTransactions } from "@/lib/trace/recent";
import type { TraceEvent, TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";
import { EVENTS_PER_RESPONSE_MAX } from "@/lib/validator/port/port";
import {
  checkHandler,
  parseEventType,
  parseHeight,
  parseNamespace,
  parsePayload,
  parseSalt,
  parseTxId,
} from "./arguments";
import { createFaults, type Faults } from "./faults";
import { type Outcome, ownEnvelopesOf } from "./ownEnvelopes";
import { createOwnSeats } from "./ownSeats";
import { receiptOf } from "./receipts";
import { recentTransactions } from "./recent";
import { createSeats, type Seats } from "./seatsApi";
import type { Session } from "./session";
import { type Status, statusOf } from "./status";

export interface RoundtableApi {
  /**
   * Returns a summary of this tab and its table.
   *
   * @example
   * const { role, seat, height, tip } = roundtable.status();
   * @returns A `Status`. It is a snapshot and is not updated afterwards.
   */
  status(): Status;
  /**
   * Returns all the state that the page displays: rounds, recent blocks, seats, peers and faults.
   *
   * @example
   * const newest = roundtable.view().blocks.at(-1);
   * @returns A snapshot of the type `View`, which `roundtable/playwright` exports with its documentation.
   */
  view(): View;
  /**
   * Submits a transaction, and resolves when this tab has stored it durably. The same payload, namespace and salt are
   * the same transaction. While the mempool is full, the call waits for room, so await each call to get backpressure.
   *
   * @example
   * const { id, duplicate } = await roundtable.submit("pay Ada 5", 7);
   * @param payload A `Uint8Array` or a string, at least 1 byte. A string is encoded as UTF-8.
   * @param namespace An integer from 0 to 2^32 - 3. Default: 0.
   * @param salt Up to 16 bytes. To submit a payload more than once, use a different salt each time. Default: empty.
   * @returns The transaction's `id`, and `duplicate`, which is true if this tab already had the transaction.
   * @throws `oversize` if the encoded transaction exceeds the table's `maxTxBytes`.
   * @throws `pool-full` if the mempool has no room. Retry after the next block.
   * @throws `storage-full` if the browser's storage is nearly full.
   * @throws `log-full` if the table's log has reached its maximum size.
   * @throws `chain-ended` if the namespace is that of an Ethereum chain whose portal is frozen.
   * @throws `not-submitter` if the table has `submitters`, and this tab has no seat or is about to lose its seat.
   * @throws `paused` if the validator is paused.
   */
  submit(
    payload: string | Uint8Array,
    namespace?: number,
    salt?: Uint8Array,
  ): Promise<{ readonly id: TxId; readonly duplicate: boolean }>;
  /**
   * Seals a payload and submits the envelope. No f validators can read the payload until its place in the log is final.
   * The call resolves when this tab has stored the envelope durably. Each call creates a new transaction, even for the
   * same payload. If a change of the validator set makes the envelope void, this page seals the payload again, provided
   * that the page is still open.
   *
   * @example
   * const { id } = await roundtable.submitSealed("buy 5 at 101", 7);
   * @param payload A `Uint8Array` or a string, at least 1 byte. A string is encoded as UTF-8.
   * @param namespace An integer from 0 to 2^32 - 3. It is not hidden. Default: 0.
   * @returns The `id` of the envelope, which is an ordinary transaction ID.
   * @throws `sealing-off` if the table has no parameter `sealedMax`.
   * @throws `stale` if this tab's newest block is older than five minutes plus four rounds, so that the validator set may
   * have changed. Nothing was sent. Retry after the next block.
   * @throws `oversize` if the envelope would exceed the table's `maxTxBytes`.
   * @throws `not-loaded` if the page could not load the code for sealed transactions. The errors of `submit` also apply.
   */
  submitSealed(payload: string | Uint8Array, namespace?: number): Promise<{ readonly id: TxId }>;
  /**
   * Waits until a sealed transaction is opened or void. The envelope may come from any sender. The call also waits for a
   * transaction that this tab has not received yet, so it never returns for an ID that was never submitted.
   *
   * @example
   * const opening = await roundtable.opening(id);
   * if (opening.state === "opened") console.log(new TextDecoder().decode(opening.payload));
   * @param id The ID of the envelope: 64 hexadecimal digits.
   * @returns `{ id, state: "opened", payload, answers }`, where `answers` lists the transactions whose shares opened the
   * envelope, or `{ id, state: "void", reason }`. If this page has sealed the payload again, the result describes the new
   * envelope and has its `id`.
   * @throws `sealing-off` if the table has no parameter `sealedMax`.
   * @throws `not-sealed` if the transaction is final but is not an envelope.
   * @throws `pruned` if this tab has pruned blocks and the transaction is neither pending nor in a kept block.
   */
  opening(id: string): Promise<Outcome>;
  /**
   * Returns the current state of a transaction.
   *
   * @example
   * const { type } = await roundtable.transaction(id);
   * @param id The ID of the transaction: 64 hexadecimal digits.
   * @returns An object whose `type` is `unknown`, `pooled`, `proposed` or `attested` (with `height` and `round`),
   * `final` (with `height` and the log `index`), or `refused` (with a `code`). The type is `unknown` until
   * this tab has received the transaction itself, even if a proposal lists its ID. The code is `log-full` if the log
   * has ended, `not-submitter` if this tab may no longer submit, or `expired` if this tab was away for too long to tell
   * whether the transaction is final. Look an expired transaction up in an archive before you submit it again. If
   * this tab has pruned blocks, `unknown` comes with `first`, the first height that the tab has. The transaction may
   * then be final below that height.
   */
  transaction(id: string): Promise<TxStatus & { readonly first?: Height }>;
  /**
   * Lists the transactions that wait in this tab's mempool, and the newest final ones.
   *
   * @example
   * const { waiting, final } = await roundtable.recentTransactions();
   * @returns `{ waiting, waitingCount, final, finalCount }`. `waiting` has the newest 50, in the order of their arrival. `final` has the
   * newest 20 of the last 1,024 blocks, in the order of the log. Each entry is `{ id, height, namespace, payload }`, with the payload in
   * hexadecimal. The `height` of a waiting transaction is the one that this tab is deciding. The counts include unlisted transactions.
   * A sealed transaction also has `sealed`: `"unopened"`, `"void"`, or `"opened"` with the opened payload. The validators' answers are not listed.
   */
  recentTransactions(): Promise<RecentTransactions>;
  /**
   * Returns a final block.
   *
   * @example
   * const { header, txIds } = await roundtable.block(roundtable.status().tip.height);
   * @param height The height of the block. The first block has height 1.
   * @returns `{ header, blockId, txIds, body, certificate, parent, rangeBefore }`, or null if this tab has no final
   * block at that height.
   * @throws `pruned` if this tab has pruned or skipped the block for good. The error's `first` is the first height
   * that this tab has.
   */
  block(height: Height): Promise<BlockDetail | null>;
  /**
   * Creates a receipt, which proves that a transaction is final and gives its exact position in the log. `roundtable
   * verify` checks a receipt offline. If the transaction is sealed and has been opened, the receipt also proves its payload.
   *
   * @example
   * const file = await roundtable.receipt(id);
   * @param id The ID of the transaction: 64 hexadecimal digits.
   * @returns The receipt as JSON text, or null if the transaction is not final.
   * @throws `pruned` if this tab has pruned blocks and the transaction is neither pending nor in a kept block. The
   * error's `first` is the first height that this tab has.
   */
  receipt(id: string): Promise<string | null>;
  /**
   * Creates a proof file, the older format that proves that a transaction is final. If the validator set has changed,
   * the call returns a receipt instead.
   *
   * @example
   * const text = await roundtable.proof(id);
   * @param id The ID of the transaction: 64 hexadecimal digits.
   * @returns The proof as JSON text, or null if the transaction is not final.
   * @throws `pruned` if this tab has pruned blocks and the transaction is neither pending nor in a kept block. The
   * error's `first` is the first height that this tab has.
   */
  proof(id: string): Promise<string | null>;
  /**
   * Pauses the validator: it stops processing messages and voting, but stays connected to its peers. Does nothing if no
   * validator is running in this tab.
   */
  pause(): void;
  /** Resumes a paused validator. */
  resume(): void;
  /**
   * Takes the table out of idle mode for about a minute. A table enters idle mode after about a minute without
   * transactions, and then produces only one empty block a minute (P14). Does nothing if no validator is running in
   * this tab.
   */
  exitIdle(): void;
  /**
   * Disconnects this tab from its peers and the server. The tab keeps its seat. The call does not wait for pending
   * transactions: they stay in this browser's storage, `view().pool.own` counts them, and `rejoin` sends them again.
   */
  leave(): void;
  /**
   * Joins the table again after `leave`, using the stored state (P17). Does nothing if the tab has not left.
   *
   * @returns A promise that resolves when the tab has sent its join request. If joining fails, the error is in
   * `status().trouble`.
   */
  rejoin(): Promise<void>;
  /**
   * Returns the EIP-1193 provider of this tab's Ethereum node, which reads from the blocks that this tab has executed
   * itself. The page also announces the provider by EIP-6963. In the lobby, the call waits until the table has begun.
   *
   * @example
   * const provider = await roundtable.ethereum();
   * const number = await provider.request({ method: "eth_blockNumber" });
   * @returns A provider with `request`, `on` and `removeListener`. It has the gateway's JSON-RPC methods, including
   * `eth_subscribe`. A request waits up to 30 seconds for a node that is starting or behind, and then fails with the code -32002.
   * If the node stops, open requests fail with the code 4900, subscriptions end, and the provider emits `disconnect`.
   * It emits `connect` when the node has restarted.
   * @throws `no-ethereum` if the table has no parameter `evm`, or the page could not load the node.
   */
  ethereum(): Promise<EthereumProvider>;
  /** Injects faults into the validators that run in this page, for tests and demonstrations. */
  readonly faults: Faults;
  /** Lists and changes the validator set, and amends or revives the table. */
  readonly seats: Seats;
  /**
   * Returns the events that the validator has recorded in memory.
   *
   * @example
   * const blocks = (await roundtable.trace()).filter(({ type }) => type === "final");
   * @returns Up to 20,000 of the most recent events, oldest first.
   */
  trace(): Promise<readonly TraceEvent[]>;
  /**
   * Writes this tab's trace file, as **Export the trace** does. The page `/replay` opens the file.
   *
   * @example
   * const text = await roundtable.exportTrace();
   * @returns The content of the `.ndjson` file.
   */
  exportTrace(): Promise<string>;
  /**
   * Subscribes to future events of one type. Events are delivered without delay, even in a background tab.
   *
   * @example
   * const stop = roundtable.on("final", ({ block }) => console.log(block.height, block.txCount));
   * @param type One of the [event types](#events).
   * @param handler Called with each event. If the handler throws, the error is logged to the console.
   * @returns A function that cancels the subscription.
   */
  on<T extends TraceEvent["type"]>(type: T, handler: (event: Extract<TraceEvent, { type: T }>) => void): () => void;
}

declare global {
  interface Window {
    /** Defined on the page of a table, and in the sandbox. */
    roundtable?: RoundtableApi;
  }
}

/** All that needs no page. */
export type SessionApi = Omit<RoundtableApi, "exportTrace">;

export function createApi(
  session: Session,
  faults: Faults = createFaults(
    session,
    createOwnSeats(session, () => []),
  ),
  ethereum: RoundtableApi["ethereum"] = () =>
    Promise.reject(new NodeError("no-ethereum", "this tab has no Ethereum node")),
  hasChainEnded = async (): Promise<boolean> => false,
): SessionApi {
  async function parseSubmission(payload: string | Uint8Array, namespace: number) {
    const given = { payload: parsePayload(payload), namespace: parseNamespace(namespace) };
    const evm = session.store.getState().view.table?.params.evm;
    if (evm?.l1 !== undefined && given.namespace === evm.namespace && (await hasChainEnded()))
      throw new NodeError(CHAIN_ENDED.code, CHAIN_ENDED.detail);
    return given;
  }
  return {
    status: () => statusOf(session.store.getState()),
    view: () => session.store.getState().view,
    async submit(payload, namespace = 0, salt) {
      // A wrong argument is named also where there is no validator to ask.
      const given = { salt: parseSalt(salt), ...(await parseSubmission(payload, namespace)) };
      const { txId, duplicate } = await session.node().ask({ type: "submit", ...given });
      return { id: txId, duplicate };
    },
    async submitSealed(payload, namespace = 0) {
      const given = await parseSubmission(payload, namespace);
      const { txId } = await ownEnvelopesOf(session).submit({ ...given, salt: new Uint8Array(0) });
      return { id: txId };
    },
    opening: async (id) => ownEnvelopesOf(session).outcome(parseTxId(id)),
    transaction: async (id) => (await session.node().ask({ type: "transaction", txId: parseTxId(id) })).status,
    recentTransactions: async () => recentTransactions(session),
    block: async (height) => (await session.node().ask({ type: "block", height: parseHeight(height) })).block,
    receipt: (id) => receiptTextOf(session, parseTxId(id)),
    async proof(id) {
      const txId = parseTxId(id);
      if (session.store.getState().view.past.length > 0) return receiptTextOf(session, txId);
      const { proof } = await session.node().ask({ type: "proof", txId });
      if (proof === null) return null;
      const [{ bundleToText }] = await loadProofWriters();
      return bundleToText(proof);
    },
    pause: session.pause,
    resume: session.resume,
    exitIdle: session.exitIdle,
    leave: session.leave,
    rejoin: session.rejoin,
    ethereum,
    faults,
    seats: createSeats(session),
    async trace() {
      const events: TraceEvent[] = [];
      for (;;) {
        const fromSeq = (events.at(-1)?.seq ?? 0) + 1;
        const response = await session.node().ask({ type: "trace", fromSeq });
        events.push(...response.events);
        if (response.events.length < EVENTS_PER_RESPONSE_MAX) return events;
      }
    },
    on: (type, handler) => session.onEvent(parseEventType(type), checkHandler(handler) as (event: TraceEvent) => void),
  };
}

async function receiptTextOf(session: Session, txId: TxId): Promise<string | null> {
  const receipt = await receiptOf(session, txId);
  if (receipt === null) return null;
  if ("opening" in receipt)
    return (await import("@/lib/protocol/lightClient/openedReceipt")).openedReceiptToText(receipt);
  const [, { receiptToText }] = await loadProofWriters();
  return receiptToText(receipt);
}

/** Loaded on demand, because most pages never write a proof. A table's page preloads these modules after a delay. */
export const loadProofWriters = () =>
  Promise.all([import("@/lib/protocol/lightClient/bundle"), import("@/lib/protocol/lightClient/receipt")]);
