/** The JSON-RPC server of the derived chain. It knows no transport: a host passes it the text of each request. */
import type { Bytes } from "@/lib/base/bytes";
import type { Derived, EvmChain, Storage } from "@/lib/evm/chain/types";

export interface RpcDeps {
  readonly chain: EvmChain;
  /** The storage table `pending` belongs to the server. */
  readonly storage: Storage;
  /** Submits to the EVM's namespace, in order. Resolves to null for each transaction that is durable, else to the reason. */
  submit(txs: readonly { payload: Bytes; salt: Bytes }[]): Promise<readonly (string | null)[]>;
  /** The table's receipt (JSON) of one of its transactions; null if there is none. */
  tableReceipt(tableId: string): Promise<unknown>;
  /** The table's newest final height as far as the host knows, for `eth_syncing`. */
  tableTip(): number;
}

export interface Rpc {
  /** One HTTP body: a request or a batch. Never rejects; "" if there is nothing to answer. */
  handle(text: string): Promise<string>;
  /** A WebSocket: `send` gets the notifications of its subscriptions. */
  connect(send: (text: string) => void): { handle(text: string): Promise<string>; close(): void };
  /** The host calls this after each `chain.append`. */
  onDerived(derived: Derived): void;
  close(): void;
}

export declare function createRpc(deps: RpcDeps): Rpc;
