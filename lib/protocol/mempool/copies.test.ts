import { expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { addToPool, createPool, LANE_LIMITS, removeFromPool, roomIn } from "./pool";

const txOf = (bytes: number): Transaction => unsaltedTx(new Uint8Array(bytes));

/** An observer has filled its lane, and seat 1 has forwarded all of it. */
function forwardedBacklog(tx: Transaction) {
  const pool = createPool();
  for (let at = 0; addToPool(pool, "guest 0", `${at}` as TxId, tx) === "added"; at++)
    addToPool(pool, "seat 1", `${at}` as TxId, tx);
  return pool;
}

test.each([32, 480_000])(
  "P19: %i-byte transactions that a validator forwards for a non-voting peer do not use up the validator's own mempool quota",
  (bytes) => {
    const pool = forwardedBacklog(txOf(bytes));
    expect(roomIn(pool, "seat 1")).toBe(LANE_LIMITS.other.txs);
    expect(addToPool(pool, "seat 1", "own" as TxId, txOf(bytes))).toBe("added");
  },
);

test("P23: a peer's mempool queue accepts only a limited number of transactions that other peers' queues already hold", () => {
  const [tx, id] = [txOf(32), "another" as TxId];
  const pool = forwardedBacklog(tx);
  addToPool(pool, "guest 1", id, tx);
  expect(addToPool(pool, "seat 1", id, tx)).toMatchObject({ code: "pool-full" });
  removeFromPool(pool, ["0" as TxId]);
  expect(addToPool(pool, "seat 1", id, tx)).toBe("duplicate");
});
