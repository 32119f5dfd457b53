/** The provider of a tab's Ethereum node. */

/** EIP-1193. A failed request rejects with an error that has a numeric `code`, and `data` if the node gave any. */
export interface EthereumProvider {
  request(args: { readonly method: string; readonly params?: unknown }): Promise<unknown>;
  on<T extends keyof ProviderEvents>(event: T, listener: (value: ProviderEvents[T]) => void): EthereumProvider;
  removeListener<T extends keyof ProviderEvents>(
    event: T,
    listener: (value: ProviderEvents[T]) => void,
  ): EthereumProvider;
}

export interface ProviderEvents {
  readonly connect: { readonly chainId: string };
  readonly disconnect: Error & { readonly code: number };
  readonly chainChanged: string;
  readonly accountsChanged: readonly string[];
  /** A notification of `eth_subscribe`. */
  readonly message: {
    readonly type: "eth_subscription";
    readonly data: { readonly subscription: string; readonly result: unknown };
  };
}
