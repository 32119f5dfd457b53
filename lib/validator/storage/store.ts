/**
 * The durable store of a validator: IndexedDB in a browser, memory in tests and the simulator, SQLite in a process. All
 * pass the same contract tests (contract/).
 *
 * The protocol depends on two guarantees. A write is one transaction: when the promise resolves all of the batch is
 * durable, and if it rejects nothing is, except after `failed`. And a vote slot keeps its first message for ever (P16);
 * a second writer gets that one back. Reads see all earlier writes of the same store object. Those of a second object
 * on the same data are seen at once in slots, vote floor and promised attempt, elsewhere only after opening again.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { StoredSigningKey } from "@/lib/protocol/crypto/signer";
import type { FinalBlock, Kept, Span, TxPlace } from "@/lib/validator/records/blocks";
import type { ChainImage } from "@/lib/validator/records/image";
import type { WriteBatch, WriteResult } from "@/lib/validator/records/writes";

/** Created in one transaction with the empty chain, so that the key cannot outlive the votes it signed (P17). */
export interface Identity {
  readonly roomCode: string;
  readonly signingKey: StoredSigningKey;
  /** 32 bytes; never leaves the worker. */
  readonly vrfSecret: Bytes;
  /** Fixed at creation. Only a `practice` seat may sign twice for one slot, to show such faults. */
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
   * @throws StorageError `quota` (the disk is full; nothing was written), `lost` (the database is gone or was closed
   * by the browser), `conflict` (blocks that do not follow the tip, or a signed genesis that may not begin here; nothing
   * was written), `failed` (anything else; whether it was written is not known: reopen and read back).
   */
  write(batch: WriteBatch): Promise<WriteResult>;
  block(height: Height): Promise<FinalBlock | null>;
  /**
   * Consecutive blocks from `from` up to the first that is missing, at most `countMax` and about `bytesMax` of bodies, at
   * least one if it is here.
   */
  blocks(from: Height, countMax: number, bytesMax: number): Promise<readonly FinalBlock[]>;
  /** The consecutive headers at the upper end of the span, down to the first that is missing or damaged. Lowest first. */
  headers(span: Span): Promise<readonly Header[]>;
  /**
   * The newest place of each ID in the kept log, in the order of `ids`. A place may lie below the deduplication window,
   * so the caller compares it with `windowStart`.
   */
  find(ids: readonly TxId[]): Promise<readonly (TxPlace | null)[]>;
  /** The last block of this span that is here and whose log has at most `logSizeMax` entries. */
  lastBlock(span: Span, logSizeMax: number): Promise<FinalBlock | null>;
  /** Ids at log positions [from, until), up to the first that is not there, and their blocks. */
  log(from: number, until: number): Promise<LogPart>;
  tile(tier: number, column: number): Promise<Bytes | null>;
  kept(): Promise<Kept>;
  /** Deletes the bodies of all final blocks below `height`, and nothing else (P22). */
  prune(height: Height): Promise<void>;
  /** Writes the records of a final block again, after one of them was damaged. */
  restore(block: FinalBlock): Promise<void>;
  /** The heights among which blocks were skipped and are missing; null if all blocks are here. */
  missing(): Promise<Span | null>;
  /**
   * Writes consecutive blocks that were skipped, except those that were pruned meanwhile. Unless `whole` is null, none of
   * its heights is missing then.
   */
  fill(blocks: readonly FinalBlock[], whole: Span | null): Promise<void>;
  /** Bytes used where the store lies, by others too, and how many there may be, where that is known. */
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
