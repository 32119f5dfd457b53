/** What a table's thread and its EVM worker tell each other. A response has its request's `id`. */
import type { Bytes } from "@/lib/base/bytes";
import type { FedBlock } from "@/lib/evm/chain/tableBlock";
import type { EvmGenesis } from "@/lib/evm/chain/types";
import type { Interlock } from "./interlock";

export interface WorkerPlan {
  readonly genesis: EvmGenesis;
  /** The path of the SQLite file. */
  readonly file: string;
  /** The worker exits with {@link EXIT_FULL} when the file holds more. */
  readonly fileBytesMax: number;
  /** Whether the worker sets the file aside and starts with a new one. */
  readonly isDamaged: boolean;
}

export interface WorkerData extends WorkerPlan {
  readonly interlock: Interlock;
}

export const EXIT_FULL = 28;

export interface Salted {
  readonly payload: Bytes;
  readonly salt: Bytes;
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
    }
  | { readonly type: "disconnect"; readonly socket: number }
  | { readonly type: "submitted"; readonly id: number; readonly reasons: readonly (string | null)[] }
  | { readonly type: "receipt"; readonly id: number; readonly receipt: unknown }
  | { readonly type: "close" };

export type FromWorker =
  /** Sent after the start and after each `append`: the worker can take the blocks after this height. */
  | { readonly type: "appended"; readonly tableHeight: number }
  | { readonly type: "response"; readonly id: number; readonly text: string }
  | { readonly type: "notification"; readonly socket: number; readonly text: string }
  /** The socket has lost notifications, so its client must be disconnected. */
  | { readonly type: "overflow"; readonly socket: number }
  | { readonly type: "submit"; readonly id: number; readonly txs: readonly Salted[] }
  | { readonly type: "getReceipt"; readonly id: number; readonly tableId: string };
