/** What a validator or observer offers to the executor of its Ethereum chain (extras/ethereum/executor), besides final blocks. */
import type { Bytes } from "@/lib/base/bytes";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";

/** A link outlasts restarts of its validator, and repeats the last report to each new run. */
export interface TableLink {
  /** Calls the handler soon, and again after changes. Returns a function that stops the calls. */
  onFacts(handler: (facts: TableFacts) => void): () => void;
  /** Messages from the executors of peers. They are untrusted. */
  onMessage(handler: (peer: string, bytes: Bytes) => void): () => void;
  /** A message may be lost. It never delays a consensus message. */
  send(peers: readonly string[], bytes: Bytes): void;
  /** Null if the node has no seat at present. Never rejects. */
  bind(address: `0x${string}`): Promise<StateBinding | null>;
  /**
   * B1: the secp256k1 secret of the bridge key. Null without `evm.l1`, and unless the node has a seat or has had one, because a
   * former validator still signs the handover (B2). Never rejects.
   */
  bridgeKey(): Promise<Bytes | null>;
  /**
   * B1: submits a plain transaction of the chain's namespace with a fresh salt, also after the seat is lost. The transaction may
   * be lost, and a paused node submits nothing.
   */
  submit(payload: Bytes): void;
  report(progress: ExecutionProgress): void;
}

export interface TableFacts {
  /**
   * The signing keys of the current validator set, in seat order. Null until the node has caught up with the table once,
   * because it may know only former validators until then (P34).
   */
  readonly seats: readonly string[] | null;
  /** The key for which this node signs states; null if it has no seat, or is paused. */
  readonly signingKey: string | null;
  /** The newest final block. */
  readonly tip: { readonly height: number; readonly logSize: number; readonly timestampMs: number };
  /** The first height whose block the node has, or can still fetch. */
  readonly first: number;
  /** The session IDs of the linked peers of this network. */
  readonly peers: readonly string[];
}

export interface ExecutionProgress {
  /** The node prunes no block from this height on (P22). 0 until the executor has stored a certified state. */
  readonly keepFrom: number;
  /** A newcomer asks for a seat only when this is true (P31): its executor has caught up, or no peer has the chain. */
  readonly isReady: boolean;
  /** B2: the `from` of the newest validator set that needs no further handover. Only a chain with a Layer 1 reports it. */
  readonly settledFrom?: number | undefined;
}

/** The same progress without other fields, such as those of an executor's status. */
export const progressOf = ({ keepFrom, isReady, settledFrom }: ExecutionProgress): ExecutionProgress => ({
  keepFrom,
  isReady,
  ...(settledFrom !== undefined && { settledFrom }),
});

export const isSameProgress = (a: ExecutionProgress, b: ExecutionProgress | null): boolean =>
  a.keepFrom === b?.keepFrom && a.isReady === b.isReady && a.settledFrom === b.settledFrom;
