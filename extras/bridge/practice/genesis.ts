/** The first state and the parameters of the practice L1. Its stored chain depends on them. */
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { defaultEvm, defaultRules, sortedEvm } from "@/lib/protocol/chain/evmParams";

const BALANCE = String(10n ** 18n * 1_000_000n);
/** viem estimates a withdrawal on the L1, from the zero address and with the withdrawal's value. */
const ZERO_ADDRESS = `0x${"00".repeat(20)}`;

/** @param isDevelopment adds time travel, and funds the development accounts */
export function practiceGenesis(isDevelopment: boolean): EvmGenesis {
  const funded = [ZERO_ADDRESS, ...(isDevelopment ? DEVELOPMENT_ACCOUNTS.map(({ address }) => address) : [])];
  return {
    networkId: (isDevelopment ? "0d" : "01").repeat(32),
    genesisTimeMs: Date.UTC(2024, 0, 1),
    params: sortedEvm({
      ...defaultEvm(),
      accounts: funded.map((address) => ({ address: `0x${address.slice(2).toLowerCase()}`, balance: BALANCE })),
      rules: { ...defaultRules(), chainId: PRACTICE_L1.chainId, idleSeconds: 1, development: isDevelopment },
    }),
  };
}
