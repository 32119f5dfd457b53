/** The methods that send a transaction, and the requests that wait for their receipt (EIP-7966). */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import type { EvmBlock } from "@/extras/ethereum/chain/types";
import { messageOf } from "@/lib/base/messageOf";
import { CODES, RpcError, refused } from "./errors";
import { formatReceipt, type Place } from "./format";
import { SYNC_WAIT_MS_DEFAULT, SYNC_WAIT_MS_MAX } from "./limits";
import { bytesOf, isAbsent, type Methods, parseCount, parseData } from "./params";
import type { Pool } from "./pool";

export function sendingMethods(pool: Pool, waiters: ReturnType<typeof createWaiters>): Methods {
  const send = (raw: unknown) => pool.add(bytesOf(parseData(raw, "transaction")));
  return {
    eth_sendRawTransaction: ([raw]) => send(raw),
    async eth_sendRawTransactionSync([raw, timeout]) {
      const waitMs = (isAbsent(timeout) ? 0 : parseCount(timeout, "timeout")) || SYNC_WAIT_MS_DEFAULT;
      const stored = send(raw);
      // The wait begins at once, because the pool can drop the transaction before `stored` resolves.
      const hash = keccak256(parseData(raw, "transaction"));
      const outcome = Promise.all([stored, waiters.wait(hash, Math.min(waitMs, SYNC_WAIT_MS_MAX))]);
      stored.catch((error: unknown) => waiters.onDropped(hash, messageOf(error)));
      return formatReceipt((await outcome)[1]);
    },
  };
}

/** Only a request that has added a transaction to the pool waits, so the pool's limits also bound the waiters. */
export function createWaiters() {
  const waiters = new Map<Hex, (outcome: Place | RpcError) => void>();
  let closed = false;
  /** The pool keeps the transaction, so the client gets the same code as after a timeout. */
  const closing = (hash: Hex) =>
    new RpcError(CODES.notExecutedYet, "the server is closing before the transaction was processed", hash);
  return {
    wait: (hash: Hex, waitMs: number) =>
      new Promise<Place>((resolve, reject) => {
        if (closed) return reject(refused("the server is closing"));
        waiters.get(hash)?.(refused("the transaction was replaced"));
        const message = `The transaction was added to the transaction pool but wasn't processed in ${waitMs}ms`;
        const timer = setTimeout(() => settle(new RpcError(CODES.notExecutedYet, message, hash)), waitMs);
        function settle(outcome: Place | RpcError): void {
          clearTimeout(timer);
          waiters.delete(hash);
          if (outcome instanceof RpcError) reject(outcome);
          else resolve(outcome);
        }
        waiters.set(hash, settle);
      }),
    onBlock(block: EvmBlock): void {
      for (const [index, { hash }] of block.transactions.entries()) waiters.get(hash)?.({ block, index });
    },
    onDropped: (hash: Hex, reason: string) => waiters.get(hash)?.(refused(reason)),
    close(): void {
      closed = true;
      for (const [hash, settle] of waiters) settle(closing(hash));
    },
  };
}
