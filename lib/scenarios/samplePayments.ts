/** Sample payments: one short text for each block, so that a viewer sees transactions being ordered. */
import type { Params } from "@/lib/protocol/chain/params";

/**
 * The time from a final block to the next payment. A proposer that has a transaction proposes at once, so the payment comes
 * shortly before an empty block is due, and the table keeps its pace.
 */
export const paymentDelayMs = ({ idleMs }: Pick<Params, "idleMs">): number => Math.round(0.8 * idleMs);

/** Added to the height once and twice for the two payments of a split, so that no other sample payment has the same text. */
export const SPLIT_PAYMENT_OFFSET = 1_000;

const PEOPLE = ["Ada", "Ben", "Cai", "Dee", "Eve"] as const;
const AMOUNTS = 97;
const PAIRS = PEOPLE.length * (PEOPLE.length - 1);

/** Each count yields a different text, because equal texts are the same transaction in a sandbox. */
export function paymentOf(count: number): string {
  const from = count % PEOPLE.length;
  const to = from + 1 + (Math.floor(count / PEOPLE.length) % (PEOPLE.length - 1));
  const amount = 1 + ((count * 7) % AMOUNTS) + AMOUNTS * Math.floor(count / (AMOUNTS * PAIRS));
  return `${PEOPLE[from]} pays ${PEOPLE[to % PEOPLE.length]} ${amount}`;
}
