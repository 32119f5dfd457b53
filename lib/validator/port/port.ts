/**
 * The protocol between a page and the worker that runs its validator, apart from the mesh (mesh.ts). Only the page
 * makes requests; the worker answers and reports. All values can be structured-cloned.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { Port } from "@/lib/network/meshPort";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { Accusation } from "@/lib/protocol/chain/evidence";
import type { Genesis } from "@/lib/protocol/chain/genesis";
import type { Height, NetworkId, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { SignedMove, UnsignedMove } from "@/lib/protocol/chain/move";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import type {
  BlockDetail,
  InclusionBundle,
  KeptStart,
  Receipt,
  SeatStep,
  StoredBlock,
} from "@/lib/protocol/chain/proof";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { ActiveFault, Fault, FaultFact } from "@/lib/trace/fault";
import type { AgendaView, ObserverReason, RequestView, TraceEvent, TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { ExecutionProgress, TableFacts } from "./execution";

/**
 * Genesis version 3: how much history a node keeps (P22). Absent, it keeps everything. A pruning node keeps the newest
 * `entries` of the log, the blocks of the last `ageMs`, and always the window. A tab passes `recent`, which keeps the window,
 * or `fit`, which prunes only when storage runs short. An Ethereum chain restricts pruning (E19), and one of the first rules
 * prevents it.
 */
export type Keep = { readonly entries: number; readonly ageMs: number } | "recent" | "fit";

/** Page → worker. */
export type ToNode =
  /** The first message, sent once. Transfers the mesh's port. */
  | {
      readonly type: "open";
      readonly roomCode: string;
      /** From the room's link or an earlier visit, else null. A table of another network is refused (P25). */
      readonly networkId: NetworkId | null;
      /** From the room's link: a chain without this block is refused (P34). */
      readonly checkpoint?: Checkpoint | null;
      /** Fetches every block in order, as an archive needs; else those of a long past come last (P22). */
      readonly inOrder?: boolean;
      readonly keep?: Keep | undefined;
      /** P19: the proof of an observer's submitter key, for this session. */
      readonly submitter?: SubmitterProof | undefined;
      /** P36: the only genesis that this validator signs. */
      readonly pinned?: PinnedGenesis | undefined;
      readonly storeRequest: StoreRequest;
      /** How this validator is called if it gets a seat at a table that has begun (P31). */
      readonly name?: string;
      readonly mesh: Port;
    }
  /** Signs a presence with the seat's key. Besides moves, no other bytes of the page are signed. */
  | { readonly type: "signPresence"; readonly id: number; readonly bytes: Bytes }
  | { readonly type: "draft"; readonly genesis: Genesis; readonly attempt: number }
  | { readonly type: "genesis"; readonly record: SignedGenesis }
  | { readonly type: "pause" | "resume" }
  /** Leaves idle mode for a while, because somebody wants to see rounds (P14). */
  | { readonly type: "exitIdle" }
  /** P42: a known validator has turned this node away, at this Unix time or else just now. */
  | { readonly type: "turnedAway"; readonly atMs?: number }
  /** A hidden page gets fewer and larger batches. */
  | { readonly type: "visible"; readonly visible: boolean }
  /** The page has rendered a batch and is ready for the next. */
  | { readonly type: "drawn" }
  /** Reports events of these types at once, in addition to the batches: for scripts, which do not wait for frames. */
  | { readonly type: "watch"; readonly types: readonly TraceEvent["type"][] }
  /** Restarts a stopped validator from its store, if the reason of the stop allows it. */
  | { readonly type: "restart" }
  /** A fault that was injected into another validator of this browser, for this validator's trace. */
  | { readonly type: "witness"; readonly fact: FaultFact }
  /** `send`, `submit` and `report` of a `TableLink`. */
  | { readonly type: "toExecutors"; readonly peers: readonly string[]; readonly bytes: Bytes }
  | ({ readonly type: "bridgeMessage" } & Omit<Submission, "namespace">)
  | { readonly type: "executed"; readonly progress: ExecutionProgress }
  | { readonly type: "close" }
  /** What is asked in one task, in one message: a page may submit thousands of transactions. */
  | { readonly type: "ask"; readonly asked: readonly Asked[] };

export interface Asked {
  readonly id: number;
  readonly question: Question;
}

/** Which seat the tab asks for. */
export type StoreRequest =
  /** The seat that this tab had, and no other: a duplicated tab must not take over another tab's seat. */
  | { readonly type: "return"; readonly signingKey: PublicKey }
  /** The seat whose signing key starts with these hex digits, if this browser has it and no tab uses it. */
  | { readonly type: "prefer"; readonly keyStart: string; readonly otherwise: StoreRequest }
  /** As `request`, but while one tab of this browser has asked so, the others watch and wait. */
  | { readonly type: "only"; readonly request: StoreRequest }
  /** A free seat of this browser, else a new one if the lobby is open, else none (observer). */
  | { readonly type: "join"; readonly lobbyOpen: boolean }
  /** A new seat, even if this browser has a free one ("open another validator here"). */
  | { readonly type: "new"; readonly purpose: "seat" | "practice" }
  /** None yet: at a table that has begun, whose seats can change hands, it waits for one (P31). */
  | { readonly type: "standIn" }
  /** None: by choice, or because no seat is left. */
  | { readonly type: "watch"; readonly why: Extract<ObserverReason, "asked" | "no-seat"> };

/** Worker → page. */
export type FromNode =
  | ToExecutor
  | {
      readonly type: "opened";
      readonly signingKey: PublicKey | null;
      readonly vrfKey: PublicKey | null;
      readonly purpose: "seat" | "practice" | "observer";
      /** Why it is an observer; null for a validator. */
      readonly why: ObserverReason | null;
      /** The started table in the seat's store, if there is one. */
      readonly signedGenesis: SignedGenesis | null;
      /** False if nothing is stored beyond the life of this tab. */
      readonly durable: boolean;
      /** True if the browser cannot store non-extractable keys: its storage then holds the seat's key in the clear. */
      readonly isKeyReadable?: boolean;
    }
  /** The seat that this tab asked for was in use and is free now. */
  | { readonly type: "seatFree" }
  | { readonly type: "failed"; readonly code: FailureCode; readonly detail: string }
  /** A problem of the storage that is no failure. Null: the wait for a store or for room on the disk is over. */
  | { readonly type: "warning"; readonly warning: StorageWarning | null }
  | { readonly type: "presenceSigned"; readonly id: number; readonly signature: Bytes }
  | {
      readonly type: "acknowledged";
      readonly attempt: number;
      readonly networkId: NetworkId;
      readonly signature: Bytes;
    }
  /** Why a draft or a record is not accepted (P25). */
  | { readonly type: "refused"; readonly what: "draft" | "genesis"; readonly code: string; readonly detail: string }
  /** The table that this validator belongs to. The page announces the record and puts the network id into its link. */
  | {
      readonly type: "started";
      readonly record: SignedGenesis;
      readonly networkId: string;
      readonly seat: number | null;
    }
  /** A snapshot at first and after a gap, else the events since the last batch. */
  | { readonly type: "batch"; readonly snapshot: View | null; readonly events: readonly TraceEvent[] }
  | { readonly type: "events"; readonly events: readonly TraceEvent[] }
  /** Responses that are ready in the same task, in one message: a page may submit thousands of transactions. */
  | {
      readonly type: "responses";
      readonly responses: readonly { readonly id: number; readonly response: NodeResponse }[];
    };

/** For the handlers of a `TableLink`. Sent only on a table with state certificates. */
export type ToExecutor =
  | { readonly type: "tableFacts"; readonly facts: TableFacts }
  | { readonly type: "fromExecutor"; readonly peer: string; readonly bytes: Bytes };

export interface StorageWarning {
  /** The validator waits while a store is busy or the disk is full. It runs without a store that is unreadable. */
  readonly code: "store-busy" | "disk-full" | "store-unreadable";
  readonly detail: string;
}

export type FailureCode = "storage" | "seat-lost" | "crash" | "no-worker";

/** Events in one `trace` response; after a full response there may be more to ask for. */
export const EVENTS_PER_RESPONSE_MAX = 5_000;

export interface Submission {
  readonly payload: Bytes;
  readonly namespace: number;
  readonly salt: Bytes;
}

/** What applies to all transactions of a request (P19). */
export interface SubmitTerms {
  /** For a retry of a submission that got no response: the log size before the first attempt. */
  readonly retryFrom?: number | undefined;
  /** A gateway's client. Clients take turns, and their pending envelopes are limited (P38). */
  readonly client?: number;
  /** The request is withdrawn after this time. */
  readonly withinMs?: number;
  /** For `withdraw`: a name that no other open request has. */
  readonly request?: string;
}

/** `ok` means that the transaction is stored durably on this node. It does not mean that the transaction is final (P19). */
export type SubmitResponse =
  | { readonly ok: true; readonly id: TxId; readonly duplicate: boolean }
  | { readonly ok: false; readonly id: TxId | null; readonly rejection: Rejection };

/** Requests of the page; each is answered by the response of the same type, or by `error`. */
export type Question =
  | ({ readonly type: "submit" } & Submission & Pick<SubmitTerms, "retryFrom">)
  /** Submits in order, and answers when every transaction is accepted or refused. */
  | ({ readonly type: "submitAll"; readonly txs: readonly Submission[] } & SubmitTerms)
  /** Signs a move for this table with the seat's key. */
  | { readonly type: "signMove"; readonly move: UnsignedMove }
  /** Refuses with `pool-full` the transactions of that request which wait for room in the mempool. */
  | { readonly type: "withdraw"; readonly request: string }
  | { readonly type: "transaction"; readonly txId: TxId }
  /** The transaction itself, from the mempool or from a stored block. */
  | { readonly type: "content"; readonly txId: TxId }
  | { readonly type: "block"; readonly height: Height }
  /** Consecutive final blocks: at most 256, or `count`, and about 1.5 MiB, none beyond the last. */
  | { readonly type: "blocks"; readonly from: Height; readonly count?: number }
  | { readonly type: "keptStart" }
  | { readonly type: "proof"; readonly txId: TxId }
  | { readonly type: "receipt"; readonly txId: TxId }
  | { readonly type: "pool" }
  | { readonly type: "duties" }
  /** The present view, without the delay of a batch. */
  | { readonly type: "view" }
  /** E17: lets the key with this address sign states for the seat. */
  | { readonly type: "bind"; readonly address: `0x${string}` }
  /** B1: the response is a secret. */
  | { readonly type: "bridgeKey" }
  /** Which of these transactions wait in the mempool and are envelopes (P37). */
  | { readonly type: "pooledEnvelopes"; readonly txIds: readonly TxId[] }
  | { readonly type: "consistency"; readonly first: Height; readonly second: Height }
  | { readonly type: "trace"; readonly fromSeq: number }
  /** The validator's recorded inputs and outputs, as lines of a trace file (lib/trace/traceFile.ts). */
  | { readonly type: "recording" }
  /** The wire bytes of a received message. */
  | { readonly type: "bytes"; readonly seq: number }
  | { readonly type: "evidence" }
  /** The changes of the set of validators (P30): those from this height on. */
  | { readonly type: "seatSteps"; readonly from: Height }
  /** P31, P41, P43: the user's request. The response comes when the request is durable. `dryRun` only checks it. */
  | {
      readonly type: "request";
      readonly request: RequestView;
      readonly dryRun?: boolean;
    }
  /** P41: withdraws the user's request with this ID. */
  | { readonly type: "retract"; readonly id: string }
  /** Injects a fault for a limited time. */
  | { readonly type: "inject"; readonly fault: Fault; readonly forMs: number }
  /** Ends an injected fault; null ends all of them. */
  | { readonly type: "heal"; readonly fault: number | null };

/** What a health check needs to know besides the view. */
export interface Duties {
  /** P38: the age, in blocks, of the oldest block for which an answer of this validator may be missing; else 0. */
  readonly answersLateBlocks: number;
  /** P32: this node's key was in an earlier validator set, and is not in the current one. */
  readonly isReplaced: boolean;
  /** P18: the current validators against which this node holds evidence, also from before its start. */
  readonly accused: readonly Seat[];
  /** B2: why a change of the seats waits for the bridge. For a former validator: why it must keep running. */
  readonly handover?: string | undefined;
  /** Sentences that say why the node does not prune, and why a change of the seats waits. */
  readonly waits: readonly string[];
}

export type NodeResponse =
  | { readonly type: "submit"; readonly txId: TxId; readonly duplicate: boolean }
  | { readonly type: "submitAll"; readonly results: readonly SubmitResponse[] }
  | { readonly type: "signMove"; readonly move: SignedMove }
  | { readonly type: "withdraw" }
  | { readonly type: "transaction"; readonly status: TxStatus & { readonly first?: Height } }
  /** `height`: that of its block, or the current height while it waits. */
  | { readonly type: "content"; readonly content: { readonly tx: Transaction; readonly height: Height } | null }
  | { readonly type: "block"; readonly block: BlockDetail | null }
  | { readonly type: "blocks"; readonly blocks: readonly StoredBlock[] }
  /** Null if the store has every block from height 1. */
  | { readonly type: "keptStart"; readonly start: KeptStart | null }
  | { readonly type: "proof"; readonly proof: InclusionBundle | null }
  | { readonly type: "receipt"; readonly receipt: Receipt | null }
  /** What waits here, and its size as it is encoded. */
  | { readonly type: "pool"; readonly transactions: number; readonly bytes: number; readonly own: number }
  | ({ readonly type: "duties" } & Duties)
  | { readonly type: "view"; readonly view: View }
  | { readonly type: "bind"; readonly binding: StateBinding | null }
  | { readonly type: "bridgeKey"; readonly secret: Bytes | null }
  | { readonly type: "pooledEnvelopes"; readonly txIds: readonly TxId[] }
  | { readonly type: "consistency"; readonly proof: readonly Bytes[] }
  /** `base`: the view before the first event that the worker still has. */
  | { readonly type: "trace"; readonly events: readonly TraceEvent[]; readonly base: View }
  /** Null if the bytes have been discarded, or the event is no received message. */
  | { readonly type: "bytes"; readonly bytes: Bytes | null }
  /**
   * No lines if nothing is recorded. `until`: the last event at that time; later ones may be of steps not recorded
   * here.
   */
  | { readonly type: "recording"; readonly lines: readonly string[]; readonly until: number }
  | { readonly type: "evidence"; readonly evidence: readonly Accusation[] }
  | { readonly type: "seatSteps"; readonly steps: readonly SeatStep[] }
  | { readonly type: "request"; readonly agenda: AgendaView }
  | { readonly type: "retract"; readonly agenda: AgendaView }
  | { readonly type: "inject"; readonly active: ActiveFault }
  /** How many faults ended. */
  | { readonly type: "heal"; readonly healed: number }
  /** With the code `pruned`, `first` is the first height whose block the validator has. */
  | { readonly type: "error"; readonly code: string; readonly detail: string; readonly first?: Height };
