/** Returns a transaction's hash only when its receipt exists. Tests that were written for a development node rely on that. */
import type { Hex } from "ox/Hex";
import { bytesOf, parseData } from "@/lib/evm/rpc/params";
import type { Extended } from "@/lib/evm/rpc/rpc";
import { createWaits } from "./waits";

/** After this time the hash is returned anyway, for example while a developer has paused the validators. viem waits 10 s. */
export const AUTOMINE_WAIT_MS = 8_000;

export function createAutomine({ pool }: Pick<Extended, "pool">) {
  const waits = createWaits();
  return {
    /** Adds the transaction to the pool before it returns, so that the sender's next nonce counts the transaction. */
    send(raw: unknown): Promise<Hex> {
      return pool.add(bytesOf(parseData(raw, "transaction"))).then(async (hash) => {
        // A transaction that is held, for a missing nonce or a low fee cap, may never be executed.
        if (pool.isSubmittable(hash)) await waits.until(() => pool.get(hash) === undefined, AUTOMINE_WAIT_MS);
        return hash;
      });
    },
    onDerived: waits.check,
    close: waits.close,
  };
}
