/** B4: once the validators have reported a frozen portal, the chain makes no further block. */
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import { type RpcError, refused } from "./errors";

export const hasEnded = (chain: EvmChain): boolean => chain.bridge()?.isFrozen === true;

export const ended = (): RpcError => refused(CHAIN_ENDED.detail);

/** Call before any other check, whose error would suggest that another request could succeed. @throws RpcError */
export function refuseIfEnded(chain: EvmChain): void {
  if (hasEnded(chain)) throw ended();
}
