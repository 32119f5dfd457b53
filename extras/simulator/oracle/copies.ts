/** S38: a correct host does not fill a link's queue with copies of the transactions that wait there (P19). */
import { type Delivery, type Host, isCorrect, type Link, type World } from "@/extras/simulator/world/world";
import { fail } from "./state";

/** A second copy can name a new predecessor, or answer a peer that seems to have lost the first. */
const COPIES_MAX = 2;

/** The delivery is about to enter the queue of a finite uplink. In these runs, the copies of a transaction share its payload. */
export function judgeCopies(world: World, { queue = [] }: Link, { from, to, message }: Delivery): void {
  if (message.type !== "transactions" || !world.oracle.judging) return;
  if (![from, to].every((host) => isCorrect(world.hosts[host] as Host))) return;
  const waiting = queue.flatMap(({ delivery }) =>
    delivery.message.type === "transactions" ? delivery.message.txs : [],
  );
  for (const { payload } of message.txs) {
    const copies = 1 + waiting.filter((tx) => tx.payload === payload).length;
    if (copies > COPIES_MAX)
      fail(
        "S38",
        `${copies} copies of a transaction of ${payload.length} bytes wait on the link from host ${from} to ${to}`,
      );
  }
}
