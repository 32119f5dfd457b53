/** The chain ID of a table's Ethereum chain (E1). A derived ID has a high bit set, which keeps it away from well-known chains. */
import type { EvmParams } from "@/lib/protocol/chain/evmParams";

export function chainIdOf(networkId: string, { rules }: Pick<EvmParams, "rules">): number {
  const bits = Number.parseInt(networkId.slice(0, 8), 16);
  if (rules === undefined) return (bits | 0x8000_0000) >>> 0;
  return rules.chainId || (bits & 0x7fff_ffff) | 0x4000_0000;
}
