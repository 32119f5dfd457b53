/** JSON-RPC errors. The codes and texts are geth's, because clients match them. */
import type { Hex } from "ox/Hex";

export const CODES = {
  parse: -32700,
  invalidRequest: -32600,
  unknownMethod: -32601,
  invalidParams: -32602,
  internal: -32603,
  refused: -32000,
  timeout: -32002,
  responseTooLarge: -32003,
  limit: -32005,
  reverted: 3,
  /** EIP-7966 */
  notExecutedYet: 4,
  /** EIP-4444 */
  pruned: 4444,
} as const;

export class RpcError extends Error {
  readonly code: number;
  readonly data: Hex | { readonly retryAfterSeconds: number } | undefined;

  constructor(code: number, message: string, data?: RpcError["data"]) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

export const refused = (message: string): RpcError => new RpcError(CODES.refused, message);
export const invalidParams = (message: string): RpcError => new RpcError(CODES.invalidParams, message);
export const overLimit = (message: string): RpcError => new RpcError(CODES.limit, message);
/** EIP-1474 gives this code to a resource that is unavailable, and geth gives it to a timeout. */
export const unavailable = (message: string): RpcError => new RpcError(CODES.timeout, message);
export const pruned = (): RpcError => new RpcError(CODES.pruned, "pruned history unavailable");
export const timedOut = (): RpcError => unavailable("request timed out");
