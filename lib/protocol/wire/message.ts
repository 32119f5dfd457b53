/**
 * All messages between validators. Validators sign the consensus messages. The other messages need no signature: ids
 * identify transactions, and certificates prove blocks.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { ConsensusMessage } from "@/lib/protocol/chain/messages";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { SeatMessage } from "@/lib/protocol/chain/seatChange";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Standing } from "@/lib/protocol/chain/standing";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export type WireMessage =
  | ConsensusMessage
  | LobbyMessage
  | Level
  | UpgradeNotice
  | TransactionMessage
  | BlockMessage
  | SeatMessage
  | Standing
  | ExecutorMessage;

/**
 * E17: a message between executors, the parts of the nodes that derive the Ethereum chain. It is used on tables whose
 * validators sign that chain's state. The consensus code does not read the bytes.
 */
export interface ExecutorMessage {
  readonly type: "executor";
  readonly bytes: Bytes;
}

/**
 * Carries the sender's signed genesis (P25). A `hello` without a genesis is called a greeting, and tells the receiver
 * that the sender may have lost its mempool (P19). Every link opens with a greeting, and the genesis follows in a
 * second `hello`.
 */
export type LobbyMessage = { readonly type: "hello"; readonly sealed: SignedGenesis | null };

/** Tells a peer which of the newer messages the sender can decode (`WIRE_LEVEL`). */
export interface Level {
  readonly type: "level";
  readonly level: number;
}

/**
 * Tells a peer that its software is too old. The current release never sends this notice, and ignores it. Nodes of the
 * previous release send it to every peer that has not yet sent them a {@link Level} message.
 */
export interface UpgradeNotice {
  readonly type: "upgrade";
}

export type TransactionMessage =
  /** The sender has these transactions; the receiver requests what it lacks. */
  | { readonly type: "announce"; readonly ids: readonly TxId[] }
  | { readonly type: "want"; readonly ids: readonly TxId[] }
  | TransactionsMessage
  | SubmitterProof;

export interface TransactionsMessage {
  readonly type: "transactions";
  readonly txs: readonly Transaction[];
  /**
   * For each transaction in `txs`, the transaction that must come before it (see {@link Predecessor}). A missing list
   * means `"unknown"` for every transaction. A sender that runs the previous release omits the list until it has
   * received an empty `hello` from the receiver.
   */
  readonly after?: readonly Predecessor[];
  /**
   * The sender's log size at a time when `txs` were still pending (P19). If one of `txs` has become final since, that
   * transaction's log index is at least this number. Sent only on tables of genesis version 3, and only together with
   * `after`.
   */
  readonly pendingAt?: number;
  /**
   * Set by an observer that sends this message to every validator itself. The validators then need not forward the
   * transactions. Sent only together with `after`.
   */
  readonly toAll?: true;
}

/**
 * P19: a transaction's predecessor, which is the previous pending transaction in the sender's mempool queue (lane). The
 * value is the predecessor's ID, or one of these strings:
 * - `"none"`: no predecessor is pending.
 * - `"previous"`: the predecessor is the previous transaction in the message.
 * - `"unknown"`: the sender cannot name a predecessor, for example because it has the transaction only from a block.
 */
export type Predecessor = TxId | "none" | "previous" | "unknown";

export type BlockMessage =
  /** Requests the header and ids of a block of the current height. */
  | { readonly type: "wantBlock"; readonly blockId: BlockId }
  | { readonly type: "block"; readonly header: Header; readonly txIds: readonly TxId[] }
  /** Requests final blocks. If they do not fit into one `Range`, the peer may respond with an `Outline`. */
  | { readonly type: "wantRange"; readonly from: Height; readonly count: number }
  | Range
  | Outline
  /**
   * Requests an anchor, a recent final block at which the requester can start its chain. The anchor's log must have at
   * least `logSizeMin` entries. Only for tables of genesis version 3.
   */
  | { readonly type: "wantAnchor"; readonly from: Height; readonly logSizeMin: number }
  | Anchor
  /** Requests the headers of `count` blocks from height `from` on (P34). */
  | { readonly type: "wantHeaders"; readonly from: Height; readonly count: number }
  | Headers;

/**
 * The response to `wantHeaders`. Its headers are consecutive, and end at the highest requested height. The lower
 * headers are missing if the sender does not have them.
 */
export interface Headers {
  readonly type: "headers";
  /** The `from` of the request. */
  readonly from: Height;
  readonly headers: readonly Header[];
  /** The sender has pruned the blocks below this height; 0 if it has pruned none. */
  readonly prunedBelow: Height;
}

/** Consecutive final blocks, the first at height `from`. The certificate of the last one proves them all (P22). */
export interface Range {
  readonly type: "range";
  readonly from: Height;
  readonly blocks: readonly RangeBlock[];
  /** The sender has pruned the blocks, or their transactions, below this height; 0 if it has pruned nothing. */
  readonly prunedBelow: Height;
}

/**
 * A summary of the blocks from height `from` on, which is enough for a validator to vote on later blocks. It has the
 * blocks' transaction IDs, and the last block with its transactions. The last block's certificate proves the whole
 * outline, because that block's log root covers the IDs (P22).
 */
export interface Outline {
  readonly type: "outline";
  readonly from: Height;
  /** The log entries of the blocks before the last one. */
  readonly skipped: LogPart;
  readonly last: RangeBlock;
}

/**
 * The response to `wantAnchor` (P22). It has one of three forms:
 * - If the validator set has changed at height `from` or later, `steps` lists the oldest of those changes. The
 *   requester then asks again.
 * - Otherwise, `start` has the anchor: a recent final block at which the requester can start its chain.
 * - If the sender has no suitable anchor, `steps` is empty and `start` is null.
 */
export interface Anchor {
  readonly type: "anchor";
  readonly from: Height;
  readonly steps: readonly SeatStep[];
  readonly start: AnchorStart | null;
}

export interface AnchorStart {
  /**
   * The sender's newest final block. The blocks after `block`, up to and including `head`, hold at least `dedupWindow`
   * transactions. A node that starts at `block` thus gets all the transactions that it needs to detect duplicates.
   */
  readonly head: CertifiedHeader;
  readonly block: RangeBlock;
  /**
   * The right edge of the log's Merkle tree, as it was before `block`. The receiver needs the edge to append to the
   * log. The tree is stored in pieces called tiles, and the edge consists of the partially filled tiles, from the
   * leaves up.
   */
  readonly edge: readonly Bytes[];
}

export type CertifiedHeader = Pick<SeatStep, "header" | "certificate">;

export interface RangeBlock {
  readonly header: Header;
  readonly body: readonly Transaction[];
  readonly certificate: FinalityCertificate | null;
}

/**
 * True for the messages with which a node introduces itself on a new link. Fault injection (link cuts and message loss)
 * never drops these messages, because the link would otherwise stay broken after the fault has ended.
 */
export const isIntroduction = ({ type }: WireMessage): boolean =>
  type === "hello" || type === "level" || type === "submitter";

/** The send queues of a link (lib/network/links), most urgent first. */
export type Priority = "control" | "votes" | "blocks" | "sync";

export function priorityOf(message: WireMessage): Priority {
  switch (message.type) {
    case "hello":
    case "level":
    case "upgrade":
    case "submitter":
    case "standing":
      return "control";
    case "commitment":
    case "proposal":
    case "vote":
    case "certificate":
    case "status":
    case "evidence":
    case "ask":
    case "approval":
    case "invite":
      return "votes";
    case "announce":
    case "want":
    case "transactions":
    case "wantBlock":
    case "block":
      return "blocks";
    case "wantRange":
    case "range":
    case "outline":
    case "wantAnchor":
    case "anchor":
    case "wantHeaders":
    case "headers":
    case "executor":
      return "sync";
  }
}
