/** Completes a genesis in a chain's worker. Only a chain with a Layer 1 loads the rules of the bridge. */
import type { EvmGenesis, LoadedGenesis } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";

export const loadGenesis = async (genesis: EvmGenesis, engine: Engine): Promise<LoadedGenesis> =>
  genesis.params.l1
    ? (await import("@/extras/bridge/chain/settlement")).withSettlement(genesis, engine)
    : { ...genesis, settlement: undefined };
