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
import type { Certificate, FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { SignedGenesis } from "@/lib/protocol/chain/sealing";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { StoredSigningKey } from "@/lib/protocol/crypto/signer";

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

/** A block with its transactions: final at `header.height`, or a candidate that a vote rests on. */
export interface Candidate {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
}

export interface FinalBlock extends Omit<Candidate, "body"> {
  /** Null for a synced block that is only proven by a later block's certificate (P22). */
  readonly certificate: FinalityCertificate | null;
  /** True if this validator has verified the certificate; only such a one is sent to others as proof. */
  readonly certified: boolean;
  /**
   * Null when the body was pruned; an empty one never is. In a write null says: keep the body of the candidate of this
   * id, if there is one.
   */
  readonly body: readonly Transaction[] | null;
}

/** A node tile of the log, as lib/protocol/merkle/tiles defines it. */
export interface TileWrite {
  readonly tier: number;
  readonly column: number;
  readonly bytes: Bytes;
}

/** An own submission that is not final yet. */
export interface PoolEntry {
  readonly id: TxId;
  readonly tx: Transaction;
}

/** The changes of one transaction. Absent parts change nothing. */
export interface WriteBatch {
  /** Filled by compare-and-set; not filled below the vote floor. */
  readonly slots?: readonly SlotMessage[];
  /** What votes of the undecided height rest on; dropped when the height is final. */
  readonly certificates?: readonly Certificate[];
  readonly candidates?: readonly Candidate[];
  /** Final blocks, consecutive from tip + 1, with the tiles their transactions completed or changed. */
  readonly final?: {
    /** The log of the blocks between the tip and the first of `blocks`, which are missing from then on (P22). */
    readonly skipped?: LogPart;
    readonly blocks: readonly FinalBlock[];
    readonly tiles: readonly TileWrite[];
    /** The set that decides after the last of them, if they change it (P28). */
    readonly set?: ValidatorSet;
  };
  /** Raised, never lowered; slots below it are deleted in the same transaction. */
  readonly voteFloor?: Height;
  /**
   * Set while own votes may be missing, and cleared with the floor above them all: a restart must not forget it (P17).
   */
  readonly forgot?: boolean;
  /** Own submissions: kept until final. */
  readonly pool?: readonly PoolEntry[];
  /** The first proof for a seat and height is kept, at most 16 for each seat (P18). */
  readonly evidence?: readonly Evidence[];
  /** Raised, never lowered: the highest attempt acknowledged; a genesis of a lower one is refused (P25). */
  readonly promisedAttempt?: number;
  /** The network acknowledged with that attempt; the first one is kept. */
  readonly promisedNetwork?: NetworkId;
  /** Fixes the network of this store; another genesis, or one below the promised attempt, is refused. */
  readonly sealed?: SignedGenesis;
}

export interface WriteResult {
  /** slots[i] answers batch.slots[i]: what the slot holds now, or null if it lies below the vote floor. */
  readonly slots: readonly (SlotMessage | null)[];
}

/** Everything a restart needs (P17). */
export interface BootImage {
  readonly identity: Identity;
  /** False if own votes may be missing: the creation was incomplete, a record is damaged, or `forgot` is set. */
  readonly intact: boolean;
  readonly sealed: SignedGenesis | null;
  /** −1 if none was ever acknowledged. */
  readonly promisedAttempt: number;
  /** The network acknowledged with that attempt; null if unknown, as in a store written before this member existed. */
  readonly promisedNetwork: NetworkId | null;
  readonly voteFloor: Height;
  /** The last final block without its body; null at height 0. */
  readonly tip: FinalBlock | null;
  readonly slots: readonly SlotMessage[];
  readonly certificates: readonly Certificate[];
  readonly candidates: readonly Candidate[];
  /** Every set after the genesis' own, in order. */
  readonly sets: readonly ValidatorSet[];
  /** In the order of submission. */
  readonly pool: readonly PoolEntry[];
  /** Set if accepted transactions are missing from `pool`, because their record is damaged. */
  readonly isPoolDamaged?: true;
  readonly evidence: readonly Evidence[];
}

/** Heights from `from` up to, not including, `until`. */
export interface Span {
  readonly from: Height;
  readonly until: Height;
}

/** The place of a transaction: its block's height, and its `index` in the log, from 0. */
export interface TxPlace {
  readonly height: Height;
  readonly index: number;
}

export interface Store {
  boot(): Promise<BootImage>;
  /**
   * @throws StorageError `quota` (the disk is full; nothing was written), `lost` (the database is gone or was closed
   * by the browser), `conflict` (blocks that do not follow the tip, or a sealed record that may not begin here; nothing
   * was written), `failed` (anything else; whether it was written is not known: reopen and read back).
   */
  write(batch: WriteBatch): Promise<WriteResult>;
  block(height: Height): Promise<FinalBlock | null>;
  /**
   * Consecutive blocks from `from` up to the first that is missing, at most `countMax` and about `bytesMax` of bodies, at
   * least one if it is here.
   */
  blocks(from: Height, countMax: number, bytesMax: number): Promise<readonly FinalBlock[]>;
  /** The places of those ids that are in the log; the answer has the order of the question. */
  find(ids: readonly TxId[]): Promise<readonly (TxPlace | null)[]>;
  /** The last block of this span that is here and whose log has at most `logSizeMax` entries. */
  lastBlock(span: Span, logSizeMax: number): Promise<FinalBlock | null>;
  /** Ids at log positions [from, until), up to the first that is not there, and their blocks. */
  log(from: number, until: number): Promise<LogPart>;
  tile(tier: number, column: number): Promise<Bytes | null>;
  /** Deletes the bodies of all final blocks below `height`, and nothing else (P22). */
  prune(height: Height): Promise<void>;
  /** Writes the records of a final block again, after one of them was damaged. */
  restore(block: FinalBlock): Promise<void>;
  /** The heights among which blocks were skipped and are missing; null if all blocks are here. */
  missing(): Promise<Span | null>;
  /** Writes consecutive blocks that were skipped. Unless `whole` is null, none of its heights is missing then. */
  fill(blocks: readonly FinalBlock[], whole: Span | null): Promise<void>;
  /** Bytes used where the store lies, by others too, and how many there may be, where that is known. */
  usage(): Promise<{ readonly usedBytes: number; readonly quotaBytes: number | null }>;
  close(): void;
}

export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly code: "quota" | "lost" | "conflict" | "failed" | "blocked";
  constructor(code: StorageError["code"], detail: string, options?: ErrorOptions) {
    super(`${code}: ${detail}`, options);
    this.code = code;
  }
}
