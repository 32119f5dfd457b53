/** The table of `roundtable devnet --evm`. */
import { DEVELOPMENT_ACCOUNTS } from "@/lib/evm/development/keys";
import { defaultEvm, defaultRules, EVM_MAX_TX_BYTES, type EvmRules } from "@/lib/protocol/chain/evmParams";
import type { Params } from "@/lib/protocol/chain/params";

export const BALANCE_ETHER = 10_000n;

/** That of Hardhat's and Foundry's nodes, so that a project's configuration for those fits. */
export const DEVNET_CHAIN_ID = 31_337;

export const evmParamsOf = ({ chainId, workPerSecond }: Pick<EvmRules, "chainId" | "workPerSecond">) =>
  ({
    maxTxBytes: EVM_MAX_TX_BYTES,
    evm: {
      ...defaultEvm(),
      accounts: DEVELOPMENT_ACCOUNTS.map(({ address }) => ({
        address: `0x${address.slice(2).toLowerCase()}` as const,
        balance: String(BALANCE_ETHER * 10n ** 18n),
      })),
      rules: { ...defaultRules(), chainId, workPerSecond, development: true },
    },
  }) satisfies Partial<Params>;
