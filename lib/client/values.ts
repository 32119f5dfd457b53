/** The public types of the values that the SDK returns. IDs, hashes and keys are 64 lower-case hexadecimal digits. */

/**
 * A verified head, as plain data that can be stored as JSON. The client accepts a later head only if its log extends
 * the checkpoint's log.
 */
export interface Checkpoint {
  /** The network ID of the table. */
  readonly networkId: string;
  /** The height of the block. */
  readonly height: number;
  /** The ID of the block. */
  readonly blockId: string;
  /** The number of transactions in the log after this block. */
  readonly logSize: number;
  /** The Merkle root of the log after this block. */
  readonly logRoot: string;
  /** The hash of the validator set for the next height. Null if the table's validator set cannot change. */
  readonly seats: string | null;
  /** The proof that the block is final. Absent in checkpoints saved by older versions of the SDK. */
  readonly proof?: HeadProof;
}

/** The proof that a block is final, encoded as in the HTTP API: bytes are hexadecimal strings. */
export interface HeadProof {
  /** The block's header, followed by up to 15 consecutive later headers. */
  readonly headers: readonly (Omit<Header, "commitmentProof"> & { readonly commitmentProof: string })[];
  /** A quorum's signatures on the last of `headers`. */
  readonly certificate: {
    readonly type: "finality";
    readonly height: number;
    readonly round: number;
    /** The seats that signed, in the same order as `signatures`. */
    readonly signers: readonly number[];
    readonly signatures: readonly string[];
    readonly blockId: string;
  };
}

/** A table's genesis, with the present values of the parameters that an amendment can change. */
export interface Table {
  /** The hash of the genesis, which identifies the table. */
  readonly networkId: string;
  /** The 8-character code in the table's link. */
  readonly roomCode: string;
  /** The display name of the table. */
  readonly name: string;
  /** The time of the genesis, in milliseconds since the Unix epoch. */
  readonly genesisTimeMs: number;
  /** The initial validators, in seat order. Later changes of the validator set do not appear here. */
  readonly validators: readonly { readonly signingKey: string; readonly vrfKey: string; readonly name: string }[];
  /**
   * The maximum encoded size of a transaction, in bytes. The encoded size is 13 bytes plus the salt and the payload.
   */
  readonly maxTxBytes: number;
  /** The maximum number of sealed transactions in a block. Absent if the table takes no sealed transactions. */
  readonly sealedMax?: number;
  /** Present if an amendment has turned sealing on: the first height that can have sealed transactions. */
  readonly sealedFrom?: number;
  /** Present if the table has an Ethereum chain, with the namespace of that chain's transactions and its chain ID. */
  readonly evm?: {
    readonly namespace: number;
    readonly rules: 1 | 2;
    readonly chainId: number;
    /** Present if the chain settles on a Layer 1, through a committee bridge for test networks. */
    readonly l1?: { readonly chainId: number; readonly deadlineSeconds: number; readonly portal?: 2 | undefined };
  };
  /**
   * The first height in the gateway's archive when the client first connected: 1, unless all peers had pruned older blocks.
   * It is not part of the genesis and is not verified. Reading an older block throws `pruned`.
   */
  readonly first: number;
}

/** A block header. */
export interface Header {
  /** 3 in tables with genesis version 3. Absent in other tables. */
  readonly version?: 3 | undefined;
  /** The position of the block in the chain. The first block has height 1. */
  readonly height: number;
  /** The consensus round in which the block was first proposed, starting at 0 for each height. */
  readonly round: number;
  /** The ID of the previous block. */
  readonly parentId: string;
  /**
   * The time on the proposer's clock, in milliseconds since the Unix epoch. Always later than the previous block's
   * time.
   */
  readonly timestampMs: number;
  /** The seat of the validator that proposed the block. */
  readonly proposer: number;
  /** The VRF proof whose random output selected the proposer. */
  readonly commitmentProof: Uint8Array;
  /** The random seed for the next height. */
  readonly seedAfter: string;
  /** The number of transactions in this block. */
  readonly txCount: number;
  /** The number of transactions in the log after this block. */
  readonly logSize: number;
  /** The Merkle root (RFC 9162) of the log after this block. */
  readonly logRoot: string;
  /** The number of namespaces with transactions in this block. Null in tables with genesis version 1. */
  readonly namespaceCount: number | null;
  /** The Merkle root over this block's namespaces. Null in tables with genesis version 1. */
  readonly namespaceRoot: string | null;
  /** The hash of the validator set for the next height. Null if the table's validator set cannot change. */
  readonly seatsAfter: string | null;
}

/** A transaction as it appears in a block. */
export interface Transaction {
  /** The version of the transaction format. */
  readonly version: number;
  /** The number that an application uses to select its own transactions, from 0 to 2^32 - 1. */
  readonly namespace: number;
  /** Up to 16 bytes that distinguish transactions with the same payload and namespace. */
  readonly salt: Uint8Array;
  /** The submitted bytes. */
  readonly payload: Uint8Array;
  /** Present if the transaction was sealed and the client has opened it. Its ID is then the ID of the envelope. */
  readonly sealed?: true;
}

/** A final block without its transactions. */
export interface Head {
  /** The header of the block. */
  readonly header: Header;
  /** The ID of the block, which is the hash of its header. */
  readonly blockId: string;
}

/**
 * A final block with its transactions. `getNamespaceBlocks` and `watchNamespace` include only the transactions of the
 * requested namespace.
 */
export interface Block extends Head {
  /** The IDs of the transactions, in the same order as `body`. */
  readonly txIds: readonly string[];
  /** The transactions, in log order. */
  readonly body: readonly Transaction[];
  /** The void envelopes, in log order, which `body` and `txIds` omit. Absent if there is none, and in raw blocks. */
  readonly voided?: readonly VoidEntry[];
}

/** A sealed transaction that is in the log, but has no payload for any reader. */
export interface VoidEntry {
  /** The ID of the envelope. */
  readonly id: string;
  /** The namespace of the envelope. */
  readonly namespace: number;
  /** `former-set`, `malformed`, `bad-signature`, `inconsistent`, `too-few-shares` or `unanswered`. */
  readonly reason: string;
  /** The envelope's place in the block: the number of entries of `body` that precede it. */
  readonly before: number;
}

/** The verified outcome of a sealed transaction. */
export type Opening =
  | { readonly type: "opened"; readonly id: string; readonly payload: Uint8Array; readonly receipt: Receipt }
  | { readonly type: "void"; readonly id: string; readonly reason: string; readonly receipt: Receipt };

/** The state of a transaction. The client verifies `final`. All other states are the gateway's unverified report. */
export type TransactionState =
  | { readonly type: "unknown"; readonly id: string; readonly first?: number }
  | { readonly type: "pooled" | "proposed" | "attested"; readonly id: string }
  | { readonly type: "refused"; readonly id: string; readonly code: string; readonly detail: string }
  | { readonly type: "final"; readonly id: string; readonly height: number; readonly index: number };

/** A verified receipt: the proof that a transaction is final, and of its position in the log. */
export interface Receipt {
  /** The receipt as JSON text. Save it to verify it later with `verifyReceipt` or `roundtable verify`. */
  readonly text: string;
  /** The network ID of the table. */
  readonly networkId: string;
  /** The ID of the transaction. */
  readonly txId: string;
  /** The height of the block that contains the transaction. */
  readonly height: number;
  /** The position of the transaction in the whole log, starting at 0. */
  readonly index: number;
  /** The position of the transaction in its block, starting at 0. */
  readonly position: number;
  /** The transaction as it is in the log. For a sealed transaction, this is the envelope. */
  readonly tx: Transaction;
  /** The opened payload of a sealed transaction. Present only if the receipt proves it, as those of `waitForOpening` do. */
  readonly opened?: Uint8Array;
}

/** The result for a transaction that the gateway has accepted. */
export interface Submitted {
  /** The ID of the transaction. */
  readonly id: string;
  /**
   * True if the gateway already had a transaction with the same namespace, salt and payload. The client's own retry of
   * a request can also cause this.
   */
  readonly duplicate: boolean;
}

/** The result of `getReadiness`. `deserted` is true if no validator is present, so no new block can arrive. */
export type Readiness =
  | { readonly ready: true }
  | { readonly ready: false; readonly detail: string; readonly deserted: boolean; readonly height?: number };

/** The result for a transaction that was rejected in `submitBatch`. */
export interface RoundtableFault {
  /** The error code, such as `oversize` or `pool-full`. */
  readonly code: string;
  /** A description of the error for humans. */
  readonly detail: string;
  /**
   * Present if the gateway had no room within the client's `timeoutMs`. To preserve the order, the client did not send
   * the rest of the list, and those results have `retryable: true` as well.
   */
  readonly retryable?: true;
}
