/** What a gateway adds to the messages of extras/ethereum/host. */
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { Holds } from "@/extras/ethereum/development/holds";
import type { Policy } from "@/extras/ethereum/executor/types";
import type { FromWorker, ToWorker } from "@/extras/ethereum/host/messages";
import type { Interlock } from "./interlock";

export interface WorkerPlan {
  /** Set for a development node: how it logs each Ethereum transaction. */
  readonly devnet?: "text" | "json" | "quiet" | undefined;
  readonly genesis: EvmGenesis;
  readonly policy: Policy;
  readonly holds?: Holds | undefined;
  /** The path of the SQLite file. */
  readonly file: string;
  /** The worker exits with {@link EXIT_FULL} when the file holds more. */
  readonly fileBytesMax: number;
  /** Whether the worker sets the file aside and starts with a new one. */
  readonly isDamaged: boolean;
  /** Whether the chain has no table, and the worker orders the transactions itself. */
  readonly isPracticeL1?: true;
}

export interface WorkerData extends WorkerPlan {
  readonly interlock: Interlock;
}

export const EXIT_FULL = 28;

export type ToThread = ToWorker | { readonly type: "close" };

/** After `overflow` the socket has lost notifications, so its client must be disconnected. */
export type FromThread = FromWorker | { readonly type: "overflow"; readonly socket: number };
