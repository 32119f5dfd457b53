/**
 * Finds the positions at which accepted transactions became final, for `submit`. One block stream serves all
 * transactions. A single transaction is queried only if it may have been final before the stream started, or is slow.
 */
import type { Client } from "@/extras/sdk/api";
import { RoundtableError } from "@/lib/client/error";
import type { Block, RoundtableFault, Submitted, TransactionState } from "@/lib/client/values";
import { newestHeight } from "./options";

export interface Place {
  readonly height: number;
  /** The index in the whole log. */
  readonly index: number;
}

export interface Finality {
  /**
   * Resolves to the verified position of a transaction, or to the reason why it will never be final. Calls must not
   * overlap.
   * @param onSlow called with the transaction's state if it is still pending after a few seconds
   * @throws RoundtableError `timeout`, or the error that ended the stream
   */
  placeOf(submitted: Submitted, onSlow: (state: TransactionState) => Promise<void>): Promise<Place | RoundtableFault>;
  stop(): void;
}

/** Polling interval for a transaction that has not appeared in the stream. */
const POLL_MS = 2_000;
/** An accepted transaction stays valid indefinitely, but a script needs a timeout to learn that the table is stuck. */
export const WAIT_MS = 10 * 60_000;
/** How many recent positions are cached. An older position is requested from the gateway when needed. */
const PLACES_MAX = 100_000;

/** Call it before the first submission. */
export async function followFinality(client: Client, onRetry: (error: Error) => void): Promise<Finality> {
  const places = new Map<string, Place>();
  let ended: Error | null = null;
  let wake = (): void => {};

  function note({ header: { height, logSize, txCount }, txIds }: Block): void {
    for (const [i, id] of txIds.entries())
      if (!places.has(id)) places.set(id, { height, index: logSize - txCount + i });
    for (const id of places.keys()) {
      if (places.size <= PLACES_MAX) break;
      places.delete(id);
    }
    wake();
  }

  const stop = client.watchBlocks({
    from: (await newestHeight(client)) + 1,
    onBlock: note,
    onError(error) {
      if (error.retryable) return onRetry(error);
      stop();
      ended = error;
      wake();
    },
  });

  /** Resolves when the transaction appears in the stream, or after POLL_MS. */
  const streamed = (id: string): Promise<void> =>
    new Promise((done) => {
      const timer = setTimeout(done, POLL_MS);
      wake = () => {
        if (!places.has(id) && ended === null) return;
        clearTimeout(timer);
        done();
      };
      wake();
    });

  return {
    async placeOf({ id, duplicate }, onSlow) {
      const untilMs = Date.now() + WAIT_MS;
      for (let waits = duplicate ? 0 : 1; ; waits++) {
        if (waits > 0 && !places.has(id)) await streamed(id);
        const place = places.get(id);
        if (place !== undefined) return place;
        if (ended !== null) throw ended;
        const state = await client.getTransaction({ id });
        if (state.type === "refused") return { code: state.code, detail: state.detail };
        if (state.type === "final") {
          // The next lines are likely to be in the same block.
          note(await client.getBlock({ height: state.height }));
          return { height: state.height, index: state.index };
        }
        if (Date.now() >= untilMs)
          throw new RoundtableError(
            "timeout",
            `transaction ${id} is still ${state.type} after ${WAIT_MS / 60_000} minutes`,
          );
        if (waits > 1) await onSlow(state);
      }
    },
    stop,
  };
}
