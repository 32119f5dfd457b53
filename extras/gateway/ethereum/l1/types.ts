/** What the practice L1 and the proxy have in common. */
import type { Settings } from "@/extras/gateway/settings";

export interface L1Deps {
  readonly folder: string;
  readonly settings: Pick<Settings, "l1Url" | "devnet" | "evmChains" | "evmDiskMib">;
  report(error: Error): void;
}

export interface L1Service {
  /** Answers a JSON-RPC request or batch. Never rejects. */
  handle(text: string, caller: { readonly client: string; readonly mayWrite: boolean }): Promise<string>;
  close(): Promise<void>;
}

/** What a seat and the Bridge view need in order to read the portal. */
export const READ_METHODS = [
  "eth_chainId",
  "eth_blockNumber",
  "eth_getBlockByNumber",
  "eth_getBalance",
  "eth_getCode",
  "eth_call",
  "eth_getLogs",
];
