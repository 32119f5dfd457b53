/**
 * The durable store of a validator: IndexedDB in a browser, memory in tests and the simulator, and SQLite in a Node.js
 * process. All of them pass the same contract tests (testing/contract.ts).
 *
 * The protocol depends on two guarantees:
 * - A write is one database transaction. When its promise resolves, the whole batch is durable. If it rejects, nothing
 *   was written, except after the error `failed`.
 * - A vote slot keeps the first message that is written to it (P16), and a second write returns that first message. A
 *   slot is the record of what this validator signed for one height, round and kind.
 *
 * Reads see all earlier writes of the same store object. If a second store object writes to the same data, the first
 * store sees the changes only after it is reopened. The exceptions, which it sees immediately, are changes to:
 * - the slots
 * - the vote floor (the lowest height at which the validator may sign)
 * - the promised attempt (the latest attempt at a genesis that the validator has acknowledged)
 */
import type { Bytes } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { StoredSigningKey } from "@/lib/protocol/crypto/signer";
import type { FinalBlock, Kept, Span, TxPlace } from "@/lib/validator/records/blocks";
import type { ChainImage } from "@/lib/validator/records/image";
import type { WriteBatch, WriteResult } from "@/lib/validator/records/writes";

/**
 * A node's keys and role. The identity is created in the same transaction as the empty chain, so that a store never has
 * the key without the record of the votes that the key signed (P17).
 */
export interface Identity {
  readonly roomCode: string;
  readonly signingKey: StoredSigningKey;
  /** The VRF secret key, 32 bytes. It never leaves the worker. */
  readonly vrfSecret: Bytes;
  /**
   * The node's role. It is fixed at creation, except that a retired seat becomes an `observer` (P32). Only a `practice`
   * seat may sign two conflicting messages, to demonstrate equivocation.
   */
  readonly purpose: "seat" | "practice" | "observer";
  readonly createdAtMs: number;
}

/** Everything a restart needs (P17). */
export interface BootImage extends ChainImage {
  readonly identity: Identity;
}

export interface Store {
  boot(): Promise<BootImage>;
  /**
   * Writes the batch atomically and durably.
   * @throws StorageError with one of these codes:
   * - `quota`: the disk is full. Nothing was written.
   * - `lost`: the database is gone, or the browser closed it.
   * - `conflict`: the blocks do not follow the tip, or this store must refuse the batch's genesis. Nothing was written.
   * - `failed`: any other error. The batch may or may not have been written, so reopen the store and read it back.
   */
  write(batch: WriteBatch): Promise<WriteResult>;
  block(height: Height): Promise<FinalBlock | null>;
  /**
   * Returns consecutive blocks from `from`, up to the first missing block. Returns at most `countMax` blocks and about
   * `bytesMax` bytes of bodies, but always the first block if it is stored.
   */
  blocks(from: Height, countMax: number, bytesMax: number): Promise<readonly FinalBlock[]>;
  /**
   * Returns consecutive headers that end at the span's last height, in ascending order. If a header is missing or
   * damaged, only the headers above it are returned.
   */
  headers(span: Span): Promise<readonly Header[]>;
  /**
   * Returns the height and log position of each ID's newest occurrence in the unpruned part of the log, in the order of
   * `ids`. A position may be older than the deduplication window, so the caller compares it with `windowStart`.
   */
  find(ids: readonly TxId[]): Promise<readonly (TxPlace | null)[]>;
  /** Returns the last stored block in this span of heights whose `header.logSize` is at most `logSizeMax`. */
  lastBlock(span: Span, logSizeMax: number): Promise<FinalBlock | null>;
  /**
   * Returns the IDs at log positions [from, until) and their blocks' heights, up to the first ID that is not stored.
   */
  log(from: number, until: number): Promise<LogPart>;
  tile(tier: number, column: number): Promise<Bytes | null>;
  kept(): Promise<Kept>;
  /** Deletes the bodies of all final blocks below `height`, and nothing else (P22). */
  prune(height: Height): Promise<void>;
  /** Writes the records of a final block again, after one of them was damaged. */
  restore(block: FinalBlock): Promise<void>;
  /** Returns the span of heights that contains all skipped blocks that are still missing, or null if there are none. */
  missing(): Promise<Span | null>;
  /**
   * Backfills consecutive blocks that the node skipped. Leaves out any block whose height has meanwhile been pruned.
   * @param whole a span of heights that will lack no block after this write, or null. The store uses it to shrink the
   *   span that `missing()` returns.
   */
  fill(blocks: readonly FinalBlock[], whole: Span | null): Promise<void>;
  /**
   * Returns the usage and, if known, the quota of the underlying storage. The usage includes data outside this store.
   */
  usage(): Promise<{ readonly usedBytes: number; readonly quotaBytes: number | null }>;
  close(): void;
}

export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly code: "quota" | "lost" | "conflict" | "failed" | "blocked" | "newer";
  constructor(code: StorageError["code"], detail: string, options?: ErrorOptions) {
    super(`${code}: ${detail}`, options);
    this.code = code;
  }
}
