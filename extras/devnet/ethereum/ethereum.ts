/** The table of `roundtable devnet --evm`. */
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import {
  defaultEvm,
  defaultRules,
  EVM_MAX_TX_BYTES,
  type EvmRules,
  type L1Params,
  PORTAL_VERSION,
} from "@/lib/protocol/chain/evmParams";
import type { Params } from "@/lib/protocol/chain/params";

export const BALANCE_ETHER = 10_000n;
/** What each account gets instead, by a deposit, if the chain has an L1. One account of anvil can pay for all. */
export const DEPOSIT_ETHER = 100n;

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

/** All ether of a chain with an L1 comes from deposits. */
export function settledParamsOf(rules: Parameters<typeof evmParamsOf>[0], { chainId, deadlineSeconds }: L1Params) {
  const { maxTxBytes, evm } = evmParamsOf(rules);
  return {
    maxTxBytes,
    evm: { ...evm, faucet: false, accounts: [], l1: { chainId, deadlineSeconds, portal: PORTAL_VERSION } as const },
  };
}
