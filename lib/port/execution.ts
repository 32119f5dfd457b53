/** What a validator or observer offers to the executor of its Ethereum chain (lib/evm/executor), besides final blocks. */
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
}
