import { onchainTable } from "ponder";

/** The recipient's balance after each transfer. */
export const balance = onchainTable("balance", (t) => ({
  block: t.bigint().primaryKey(),
  amount: t.bigint().notNull(),
}));
