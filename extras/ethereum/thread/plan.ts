/** The parts of a worker's plan that follow from the table alone. This file loads neither the engine nor SQLite. */
import { join } from "node:path";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";

/** Null if the table has no Ethereum chain. */
export function evmGenesisOf(genesis: Genesis): EvmGenesis | null {
  const { genesisTimeMs, params } = genesis;
  if (params.evm === undefined) return null;
  const signingKeys = genesis.validators.map(({ signingKey }) => signingKey);
  return { networkId: networkIdOf(genesis), genesisTimeMs, params: params.evm, signingKeys };
}

/** @param folder the folder of a validator, or of a gateway's table */
export const chainFileIn = (folder: string, networkId: string): string => join(folder, `evm-${networkId}.db`);
