/** The executor as its hosts see it: a worker (extras/ethereum/host/serve.ts) or the simulator. It has no clock, timer or key of its own. */

import type { Certificate, SignedState } from "@/extras/ethereum/certificates/format";
import type { CheckVote, StateSigner } from "@/extras/ethereum/certificates/signatures";
import type { OpenBlocks } from "@/extras/ethereum/chain/opening";
import type { FedBlock } from "@/extras/ethereum/chain/tableBlock";
import type { Derived, EvmChain, EvmGenesis, Storage } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import type { BridgeView } from "@/extras/ethereum/settlement/view";
import type { Bytes } from "@/lib/base/bytes";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import type { ExecutionProgress, TableFacts } from "@/lib/validator/port/execution";

/** How a node starts, and what it keeps. */
export interface Policy {
  /**
   * `all`: a new node executes from block 1 if the table's blocks exist, and deletes no block.
   * `recent`: a new node on an old table loads a snapshot, and deletes blocks when its table prunes theirs.
   * `none`: as `recent`, but it serves no JSON-RPC, and so keeps only what snapshots need.
   */
  readonly history: "all" | "recent" | "none";
  /** How long a replaced state stays readable. Default: ten minutes. */
  readonly stateSeconds?: number | undefined;
  /** The node refuses a snapshot whose keys and values take more. SQLite needs about twice as much. Default: no limit. */
  readonly snapshotBytesMax?: number | undefined;
}

export interface ExecutorDeps {
  readonly engine: Engine;
  readonly storage: Storage;
  readonly genesis: EvmGenesis;
  readonly policy: Policy;
  readonly signer: StateSigner;
  readonly checkVote: CheckVote;
  /** Called each time the chain opens. */
  newOpening(): OpenBlocks;
  /** Monotonic. */
  nowMs(): number;
  send(peers: readonly string[], bytes: Bytes): void;
  /** The chain has opened, or (null) has closed in order to be replaced by a snapshot. */
  onChain(chain: EvmChain | null): void;
  onDerived(derived: Derived): void;
  /** The executor waits for one call of `feed`, with blocks from the height after this one. It replaces any earlier wish. */
  onHungry(tableHeight: number): void;
}

export type Facts = Omit<TableFacts, "signingKey">;

/** Every method throws what the storage throws. The host must then discard the executor, and create another. */
export interface Executor {
  /** Consecutive blocks. They are ignored unless they begin at the height that the executor waits for. */
  feed(blocks: readonly FedBlock[]): void;
  setFacts(facts: Facts): void;
  /** The seats for which this executor signs. */
  setBindings(bindings: readonly StateBinding[]): void;
  receive(peer: string, bytes: Bytes): void;
  /**
   * Does a bounded amount of work, and returns true if more is left. The host calls it until it returns false: at the
   * start, after each of the calls above, and every {@link TICK_MS}.
   */
  step(): boolean;
  status(): ExecutorStatus;
  /** The newest certificate for a state that this node has. */
  certificate(): Certificate | null;
  /** Pieces of the state of this table height, for the first of these keys. Ends before a piece that it lacks. */
  pieces(tableHeight: number, keys: readonly Bytes[]): readonly Bytes[];
}

export const TICK_MS = 250;

export interface ExecutorStatus extends ExecutionProgress {
  /** Why no chain is open, as a clause in lower case; null if one is. */
  readonly waiting: string | null;
  /** True if `waiting` lasts until the node is started with another policy. */
  readonly hasGivenUp: boolean;
  /** Set while the node downloads a snapshot. `missing` counts only the pieces that the node knows of. */
  readonly snapshot: Readonly<Record<"blockNumber" | "pieces" | "bytes" | "missing", number>> | null;
  /** The number of the oldest Ethereum block that the node has. */
  readonly firstBlock: number;
  /** `signers` are signing keys. They include seats whose votes came after the quorum. */
  readonly certified: (SignedState & { readonly signers: readonly string[] }) | null;
  /** The seats whose newest vote is for another state than this node had at that height. */
  readonly differing: readonly { readonly signingKey: string; readonly tableHeight: number }[];
  /** The table height at which a quorum certified another state than this node's, if that has happened in this run. */
  readonly divergedAt: number | null;
  /** Present on a chain with a Layer 1, once the executor has caught up. */
  readonly bridge?: BridgeView;
  /** Present if the portal is frozen. A freeze is permanent, so the executor need not have caught up. */
  readonly hasEnded?: true;
}
