/** What the bridge's stories see and do. */

/** The recipient of the censored payment. */
export const PAYEE = "0xb0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0";

/** Both chains and the portal, for the page's account. Amounts are in wei. */
export interface BridgeSight {
  /** The wall clock of this reading. */
  readonly atMs: number;
  readonly deadlineSeconds: number;
  readonly l1Balance: bigint;
  readonly l2Balance: bigint;
  /** The L2 balance of the stories' payee. */
  readonly payeeBalance: bigint;
  /** The account's L2 transactions that have been executed, and those that wait in this tab's pool. */
  readonly nonce: number;
  readonly pending: number;
  /** The portal's balance. */
  readonly locked: bigint;
  readonly isFrozen: boolean;
  /** Until the portal can be frozen, on the L1's clock; null while no deposit waits. */
  readonly secondsLeft: number | null;
  /** The number of deposits in the inbox, reported by a quorum, executed by the L2, and covered by the portal's output. */
  readonly deposits: Readonly<Record<"made" | "accepted" | "executed" | "settled", number>>;
  /** The newest output that the committee has certified, and the newest on the L1. */
  readonly certified: (OutputSight & { readonly signers: number }) | null;
  readonly settled: OutputSight | null;
  /** The account's withdrawals, newest first. */
  readonly withdrawals: readonly {
    readonly withdrawalHash: string;
    readonly l2BlockNumber: number;
    readonly stage: string;
  }[];
  /** What an escape would pay the account now; null if this tab's node lacks the output's state. */
  readonly escapable: bigint | null;
  /** The ether of the account's deposits that a frozen portal would return. */
  readonly refundable: bigint;
}

interface OutputSight {
  readonly number: number;
  readonly l2BlockNumber: number;
}

export type BridgeOrder =
  | { readonly type: "fund" | "claim" | "freeze" | "escape" | "refund" }
  | { readonly type: "deposit" | "withdraw"; readonly wei: bigint }
  /** An L2 payment: sent to the table, or forced through the L1. */
  | { readonly type: "pay" | "force"; readonly to: `0x${string}`; readonly wei: bigint };
