/**
 * The chain ID of a table's Ethereum chain (E1): the first 32 bits of the network ID with the highest bit set, which
 * keeps it away from the small IDs of well-known chains.
 */
export const chainIdOf = (networkId: string): number =>
  (Number.parseInt(networkId.slice(0, 8), 16) | 0x8000_0000) >>> 0;
