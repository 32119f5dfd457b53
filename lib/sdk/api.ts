/**
 * What programs see of this package. This file imports nothing, so that its declarations are whole by themselves. Fields
 * have the names of `window.roundtable`; ids are 64 lower-case hexadecimal digits.
 */

export interface ClientOptions {
  /**
   * Address of the server, e.g. `https://table.example`; the link of a table there will do. It may have a path
   * prefix, and the password of a reverse proxy: `https://user:password@example.org/tables`.
   */
  readonly url: string;
  /** The table's network id, its code, or its link. A network id, also at the end of a link, is verified. */
  readonly table: string;
  /** The network that the table must be. Without one the first answer is trusted and kept. */
  readonly networkId?: string;
  /** Where the server wants one to submit: sent as `Authorization: Bearer`, or as `X-API-Key` beside a password. */
  readonly key?: string;
  /** Keeps the newest verified head over restarts; without one this client forgets it. */
  readonly checkpoint?: CheckpointStore;
  /** How long a call goes on trying while the server cannot answer, in milliseconds; 60,000 if left out. */
  readonly timeoutMs?: number;
  /** Called with the error whenever a request has failed and will be sent again. */
  readonly onRetry?: (error: Error) => void;
}

export interface CheckpointStore {
  /** Returns what `save` was given last, or null. */
  load(): Checkpoint | null | Promise<Checkpoint | null>;
  save(point: Checkpoint): void | Promise<void>;
}

/** A verified head: every later one must extend its log. Plain data, fit for JSON. */
export interface Checkpoint {
  readonly networkId: string;
  readonly height: number;
  readonly blockId: string;
  readonly logSize: number;
  readonly logRoot: string;
  /** Hash of the set of validators that decides the next height; null where the set is fixed. */
  readonly seats: string | null;
  /** What a quorum has signed of it. Missing in checkpoints that an older version of this package has saved. */
  readonly proof?: HeadProof;
}

/** The signatures that make a head final, as in the API's JSON: bytes are hexadecimal digits. */
export interface HeadProof {
  /** The head's header, then up to 15 later ones, each the child of the one before. */
  readonly headers: readonly (Omit<Header, "commitmentProof"> & { readonly commitmentProof: string })[];
  /** Of the last of these headers. */
  readonly certificate: {
    readonly type: "finality";
    readonly height: number;
    readonly round: number;
    /** Numbers of the seats that signed, in the order of their signatures. */
    readonly signers: readonly number[];
    readonly signatures: readonly string[];
    readonly blockId: string;
  };
}

export interface Table {
  readonly networkId: string;
  readonly roomCode: string;
  readonly name: string;
  readonly genesisTimeMs: number;
  /** In the order of their seats. */
  readonly validators: readonly { readonly signingKey: string; readonly vrfKey: string; readonly name: string }[];
  /** Encoded size of one transaction, at most: 13 bytes, its salt and its payload. */
  readonly maxTxBytes: number;
}

export interface Header {
  readonly height: number;
  readonly round: number;
  readonly parentId: string;
  /** Milliseconds since the Unix epoch, by the clock of the proposer; later than the parent's. */
  readonly timestampMs: number;
  readonly proposer: number;
  readonly commitmentProof: Uint8Array;
  readonly seedAfter: string;
  readonly txCount: number;
  /** Transactions in the whole log after this block. */
  readonly logSize: number;
  readonly logRoot: string;
  /** Namespaces that the block has transactions of, and the root over them; null in tables of the first version. */
  readonly namespaceCount: number | null;
  readonly namespaceRoot: string | null;
  /** Hash of the set of validators that decides the next height; null where the set is fixed. */
  readonly seatsAfter: string | null;
}

export interface Transaction {
  readonly version: number;
  readonly namespace: number;
  readonly salt: Uint8Array;
  readonly payload: Uint8Array;
}

export interface Head {
  readonly header: Header;
  readonly blockId: string;
}

export interface Block extends Head {
  /** In the order of the log, as `body`. In answers about a namespace both have only what is in it. */
  readonly txIds: readonly string[];
  readonly body: readonly Transaction[];
}

/** How far a transaction has come. Only `final` is proven; the others are what the server says. */
export type TransactionState =
  | { readonly type: "unknown" | "pooled" | "proposed" | "attested"; readonly id: string }
  | { readonly type: "refused"; readonly id: string; readonly code: string; readonly detail: string }
  | { readonly type: "final"; readonly id: string; readonly height: number; readonly index: number };

/** A verified receipt. */
export interface Receipt {
  /** The file that proves it, for `roundtable verify` and `verifyReceipt`. */
  readonly text: string;
  readonly networkId: string;
  readonly txId: string;
  readonly height: number;
  /** Place in the whole log, from 0. */
  readonly index: number;
  /** Place in its block, from 0. */
  readonly position: number;
  readonly tx: Transaction;
}

export interface Submitted {
  readonly id: string;
  /** The same namespace, salt and payload were there before, from this program's own retries too. */
  readonly duplicate: boolean;
}

/** A text is sent as UTF-8. */
export type Payload = string | Uint8Array;

export interface Submission {
  readonly payload: Payload;
  /** An integer from 0 to 2^32 - 1; 0 if left out. */
  readonly namespace?: number;
  /** Up to 16 bytes that make equal payloads different transactions; none if left out. */
  readonly salt?: Uint8Array;
}

export interface RangeOptions {
  /** The first height; 1 if left out. */
  readonly from?: number;
  /** At most so many, 1 to 256; 20 if left out. */
  readonly count?: number;
}

export interface WatchOptions {
  /** The first height; 1 if left out. */
  readonly from?: number;
  /** Called for every height once, in order. The next one waits until it has returned. An error that it throws ends the watch. */
  readonly onBlock: (block: Block) => void | Promise<void>;
  /**
   * Called when the watch breaks. It goes on by itself after a RoundtableError with `retryable`, and has ended after any
   * other error. If left out, an error that ends it is thrown where nobody catches it.
   */
  readonly onError?: (error: Error) => void;
}

/**
 * A client of one table. Everything that it returns is verified: blocks by certificates of a quorum of the table's
 * validators, transactions by the log root in their block. Calls that fail throw a RoundtableError.
 */
export interface Client {
  /** The table as its validators have sealed it. */
  getTable(): Promise<Table>;
  /** The newest final block that the server has. Its log extends that of every head before. */
  getHead(): Promise<Head>;
  /** Whether the gateway has a link to a validator and has archived every block it knows of. This is its own report. */
  getReadiness(): Promise<Readiness>;
  /** Consecutive headers; none beyond the head. */
  getHeaders(range?: RangeOptions): Promise<readonly Head[]>;
  getBlock(wanted: { readonly height: number }): Promise<Block>;
  /** Consecutive blocks, fewer than `count` where they are large; none beyond the head. */
  getBlocks(range?: RangeOptions): Promise<readonly Block[]>;
  /** As `getBlocks`, with only the transactions of one namespace, all of them. */
  getNamespaceBlocks(range: RangeOptions & { readonly namespace: number }): Promise<readonly Block[]>;
  getTransaction(wanted: { readonly id: string }): Promise<TransactionState>;
  /** The receipt of a final transaction. */
  getReceipt(wanted: { readonly id: string }): Promise<Receipt>;
  /** Resolves when the gateway has stored the transaction on its disk. Equal bytes in one namespace are one transaction. */
  submit(payload: Payload, namespace?: number): Promise<Submitted>;
  /** Any number of transactions; the gateway gets them, and those of other calls, in the order of the calls. */
  submitBatch(list: readonly (Payload | Submission)[]): Promise<readonly (Submitted | RoundtableFault)[]>;
  /** Waits until a transaction is final. After `timeout` the transaction still stands. */
  waitForReceipt(wanted: { readonly id: string; readonly timeoutMs?: number }): Promise<Receipt>;
  /** Calls back with every block from a height on. Returns a function that ends it. */
  watchBlocks(options: WatchOptions): () => void;
  /** As `watchBlocks`, with only the transactions of one namespace. */
  watchNamespace(options: WatchOptions & { readonly namespace: number }): () => void;
  /** Verifies that the log has only grown since the last verified head. */
  checkGrowth(): Promise<{ readonly older: Checkpoint | null; readonly newer: Checkpoint }>;
}

/** `deserted`: no validator is present, so the gateway gets no further block until one returns. */
export type Readiness =
  | { readonly ready: true }
  | { readonly ready: false; readonly detail: string; readonly deserted: boolean };

/** Why one transaction of a batch was refused. */
export interface RoundtableFault {
  readonly code: string;
  readonly detail: string;
  /** Set if the gateway had no room until `timeoutMs` was over. The rest of the list was then held back, and has it too. */
  readonly retryable?: true;
}
