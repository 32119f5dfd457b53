/** What the worker of a chain (serve.ts) and its client (client.ts) tell each other. A response has its request's `id`. */

import type { FedBlock } from "@/extras/ethereum/chain/tableBlock";
import type { EvmHeader } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus, Facts } from "@/extras/ethereum/executor/types";
import type { Bytes } from "@/lib/base/bytes";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";

export type EthereumHead = Pick<EvmHeader, "number" | "hash" | "stateRoot" | "tableHeight">;

export interface Submitted {
  readonly payload: Bytes;
  readonly salt: Bytes;
  readonly namespace: number;
}

export type ToWorker =
  | { readonly type: "append"; readonly blocks: readonly FedBlock[]; readonly tableTip: number }
  /** `socket` is null for a request over HTTP. Unless `isCurrent`, the worker gives no response that could be out of date. */
  | {
      readonly type: "request";
      readonly id: number;
      readonly socket: number | null;
      readonly text: string;
      readonly isCurrent: boolean;
      /** A gateway's name for the sender of the request. The worker repeats it when it submits for that client. */
      readonly client?: string | undefined;
      /** Present if the table would refuse every submission, so that the pool must accept no transaction. */
      readonly refusal?: string | undefined;
    }
  | { readonly type: "facts"; readonly facts: Facts }
  | { readonly type: "bindings"; readonly bindings: readonly StateBinding[] }
  | { readonly type: "fromPeer"; readonly peer: string; readonly bytes: Bytes }
  | { readonly type: "disconnect"; readonly socket: number }
  | { readonly type: "getHeads"; readonly id: number; readonly numbers: readonly number[] }
  | { readonly type: "submitted"; readonly id: number; readonly reasons: readonly (string | null)[] }
  | { readonly type: "receipt"; readonly id: number; readonly receipt: unknown };

export const PEER_MESSAGES_PER_RECEIPT = 16;

export type FromWorker =
  /** The first message. `address` is that of the key which signs states in this run. */
  | { readonly type: "started"; readonly address: `0x${string}` }
  | { readonly type: "status"; readonly status: ExecutorStatus }
  /** The worker has taken another {@link PEER_MESSAGES_PER_RECEIPT} messages of peers. */
  | { readonly type: "taken" }
  | { readonly type: "toPeers"; readonly peers: readonly string[]; readonly bytes: Bytes }
  /** Sent when the chain has opened, and after each `append`: the worker can take the blocks after `tableHeight`. */
  | { readonly type: "appended"; readonly tableHeight: number; readonly head: EthereumHead }
  /** Sent instead while the chain has no block 0, because a piece of its first accounts is missing (E15). */
  | { readonly type: "searched"; readonly tableHeight: number }
  /** The chain is being replaced by a snapshot. All subscriptions and filters are lost. */
  | { readonly type: "closed" }
  | { readonly type: "response"; readonly id: number; readonly text: string }
  | { readonly type: "notification"; readonly socket: number; readonly text: string }
  | { readonly type: "heads"; readonly id: number; readonly heads: readonly EthereumHead[] }
  | { readonly type: "submit"; readonly id: number; readonly txs: readonly Submitted[]; readonly client: string }
  | { readonly type: "getReceipt"; readonly id: number; readonly tableId: string };
