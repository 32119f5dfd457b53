/** What a wallet needs to add a table's Ethereum chain. */

/** The parameter of `wallet_addEthereumChain` (EIP-3085). */
export interface WalletChain {
  readonly chainId: `0x${string}`;
  readonly chainName: string;
  readonly nativeCurrency: { readonly name: string; readonly symbol: string; readonly decimals: 18 };
  readonly rpcUrls: readonly [string];
}

export interface ServedChain {
  /** Of the server whose gateway serves the table. */
  readonly origin: string;
  /** The table's code. */
  readonly code: string;
  /** The network ID. Unlike the code, it never names another chain later. */
  readonly networkId: string;
  readonly chainId: number;
}

export const walletChain = ({ origin, code, networkId, chainId }: ServedChain): WalletChain => ({
  chainId: `0x${chainId.toString(16)}`,
  chainName: `Roundtable ${code}`,
  nativeCurrency: { name: "Test ether", symbol: "ETH", decimals: 18 },
  rpcUrls: [`${origin}/api/v1/tables/${networkId}/rpc`],
});

/** MetaMask adds an RPC URL only if it uses https or names this computer. */
export function isWalletUrl(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === "https:" || hostname === "localhost" || hostname === "127.0.0.1";
}
