/** What the Ethereum chain of a sandbox has made of the transactions around its pool. Amounts are rounded, for display. */

export interface PoolLog {
  /** Null until the pool has liquidity. */
  readonly reserves: { readonly ether: number; readonly tokens: number } | null;
  /** True if every ordered transaction is executed or skipped, and no skipped swap waits for its replay. */
  readonly isSettled: boolean;
  /** The table time since the last burn. The chain's allowance of work refills meanwhile (E11). */
  readonly sinceBurnMs: number;
  /** In log order. */
  readonly entries: readonly PoolEntry[];
}

export interface PoolEntry {
  /** The ID of the table's transaction, which may be an envelope. */
  readonly id: string;
  /** The hash of the Ethereum transaction. A replay has the hash of the original. */
  readonly hash: string;
  readonly height: number;
  readonly proposer: number;
  /** The position in the whole log, from 0. */
  readonly index: number;
  readonly isSealed: boolean;
  readonly sender: "visitor" | "attacker";
  /** A burn only uses up gas. */
  readonly kind: "buy" | "sell" | "burn";
  /** "executed", "reverted", or the derivation's reason for a skip. */
  readonly outcome: string;
  /** What the pool's event says that the sender paid or received; 0 without an event. */
  readonly ether: number;
  readonly tokens: number;
  /** The tokens that a buy would have received before its table block. */
  readonly quotedTokens: number;
  readonly gasUsed: number;
  readonly feeEther: number;
  readonly feeCapGwei: number;
  /** The base fee at the transaction's place, also if it was skipped. */
  readonly baseFeeGwei: number;
}

/** The visitor buys tokens from the pool. */
export interface PoolOrder {
  readonly milliEther: number;
  /** The fee cap, as a percentage of the next base fee. The transaction has no tip. */
  readonly feeCapPercent: number;
  readonly sealed: boolean;
}

/** The visitor's swap reverts if it would receive more than this much less than its quote. */
export const SLIPPAGE_PERCENT = 5;
/** Bounds both numbers of an order in a link. */
export const ORDER_NUMBER_MAX = 100_000;
