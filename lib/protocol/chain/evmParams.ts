/** The parameter `evm` of a genesis (P1). Consensus only carries it; lib/evm derives an Ethereum chain by it. */

export interface EvmParams {
  /** The namespace whose payloads are Ethereum transactions. */
  readonly namespace: number;
  readonly fork: "osaka";
  /** Of one EVM block. */
  readonly gasLimit: number;
  /** 1: at most one EVM block a second, with ascending timestamps. 0: an EVM block whenever there are transactions. */
  readonly blockSeconds: 0 | 1;
  /** The funded accounts, in ascending order of their addresses. */
  readonly accounts: readonly FundedAccount[];
}

export interface FundedAccount {
  /** `0x` and 40 lower-case hexadecimal digits. */
  readonly address: `0x${string}`;
  /** In wei, as a decimal number. */
  readonly balance: string;
}
