/** The transactions that wait at a validator, and its newest final ones, as plain data. */

/** The lists leave out the validators' answers to sealed transactions. The counts include them. */
export interface RecentTransactions {
  /** The newest 50 in the mempool, in the order of their arrival. */
  readonly waiting: readonly ListedTransaction[];
  readonly waitingCount: number;
  /** The newest 20 of the last 1,024 blocks, in the order of the log. */
  readonly final: readonly ListedTransaction[];
  readonly finalCount: number;
}

export interface ListedTransaction {
  readonly id: string;
  /** The height of its block. While the transaction waits, the height that the validator is deciding. */
  readonly height: number;
  readonly namespace: number;
  /** Hexadecimal digits. Of a sealed transaction, the envelope until it is opened. */
  readonly payload: string;
  /** Present only for a sealed transaction. */
  readonly sealed?: "unopened" | "opened" | "void";
}
