/** The errors with which a tab's EIP-1193 provider and its wallet reject a request. */

export class ProviderError extends Error {
  override readonly name = "ProviderError";
  readonly code: number;
  readonly data: unknown;
  constructor(code: number, message: string, data?: unknown) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

/** From EIP-1193 and EIP-1474. */
export const PROVIDER_CODES = {
  unsupported: 4200,
  disconnected: 4900,
  refused: -32000,
  unavailable: -32002,
  invalidRequest: -32600,
} as const;
