/** The state of a run about signed states. Unlike a world, it is not plain data: it holds real executors. */

import type { Certificate, SignedState } from "@/extras/ethereum/certificates/format";
import type { StateSigner } from "@/extras/ethereum/certificates/signatures";
import type { EvmBlock, EvmChain, EvmHeader } from "@/extras/ethereum/chain/types";
import type { Executor, ExecutorDeps, Policy } from "@/extras/ethereum/executor/types";
import type { StateLie } from "@/extras/simulator/faults/faultNames";
import type { Random } from "@/extras/simulator/world/random";
import type { Host, World } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import type { Keys } from "./keys";
import type { LossyStorage } from "./storage";

export interface StateRun extends Pick<ExecutorDeps, "engine" | "genesis" | "newOpening"> {
  readonly world: World;
  readonly keys: Keys;
  /** In the order of the hosts. */
  readonly nodes: readonly EvmNode[];
  /** Replays the table from block 1, without an executor. */
  readonly reference: EvmChain;
  /** The reference's newest block after each table height. */
  readonly heads: EvmHeader[];
  /** What the first sound node has signed at each table height. */
  readonly signed: Map<number, SignedState>;
  /** The payloads of all opened envelopes. */
  readonly exposed: Bytes[];
  /** The probability of a crash at a write during a snapshot. At other writes, crashes are much rarer. */
  readonly crashAtWrite: number;
  /** Present on a table with a Layer 1 (bridge/run.ts). */
  readonly bridge?: {
    judgeReplayed(blocks: readonly EvmBlock[]): void;
    judgeNode(node: EvmNode, chain: EvmChain): void;
    isNeeded(host: Host): boolean;
  };
}

/** A host's Ethereum node. */
export interface EvmNode {
  readonly host: Host;
  readonly random: Random;
  readonly storage: LossyStorage;
  readonly policy: Policy;
  /** Empty for an honest node. */
  readonly lies: readonly StateLie[];
  /** The first execution after this time goes wrong. */
  readonly wrongAtMs: number;
  /** The node counts as faulty from a wrong execution until it has the right chain again. */
  health: "sound" | "wrong" | "recovered";
  /** The table height of the newest certified state that was durable on this node's disk. */
  durableHeight: number;
  /** What its executors have reported to the validator, oldest first. */
  readonly reports: { readonly atMs: number; readonly keepFrom: number }[];
  /** Whether it has ever begun to load a snapshot. */
  hasLoaded: boolean;
  /** The newest block whose snapshot the node has begun to load. It may lack the states before it. */
  loadedBlock: number;
  wasReady: boolean;
  worker: Worker | null;
}

/** One run of an executor. It outlasts a restart of the validator, but not a crash of the host. */
export interface Worker {
  readonly executor: Executor;
  readonly signer: StateSigner;
  /** The last values that the executor has passed to `onChain` and `onHungry`. */
  chain: EvmChain | null;
  hungryAt: number | null;
  /** The height that the validator was deciding when the executor last got facts. */
  height: number;
  /** The height that the table was deciding when the executor started. */
  readonly startHeight: number;
  boundKey: string | null;
  /** The last report, with the validator's incarnation that got it. */
  reported: string;
  isLoading: boolean;
  judged: Certificate | null;
}
