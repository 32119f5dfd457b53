import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";

/**
 * Users need the chain's state to escape with their funds. The portal's balance cannot decide this, because the gateway
 * may have no endpoint for that Layer 1. With `L1_URL`, even the practice L1's chain ID names an outside chain.
 */
export function mayHoldFunds([record]: readonly SignedGenesis[], l1Url: string | undefined): boolean {
  // A genesis that is damaged, or that a newer release has stored, may name a bridge too.
  if (record === undefined) return true;
  const l1 = record.genesis.params.evm?.l1;
  return l1 !== undefined && (l1.chainId !== PRACTICE_L1.chainId || l1Url !== undefined);
}
