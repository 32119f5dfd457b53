/**
 * Makes votes durable (P16): signs the vote, fills its slot by compare-and-set, and reports the slot's content. Writes
 * run in order, and no write follows a failed one, because a vote may depend on the data of the previous write. A final
 * block that the next height does not wait for (P12) shares the next write's transaction.
 */
import { present } from "@/lib/base/assert";
import { createSerialQueue } from "@/lib/base/serialQueue";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type SlotMessage, signed, signedBytes, type Unsigned } from "@/lib/protocol/chain/votes";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import type { SeatKeys } from "./messageVerifier";
import type { Clock } from "./timers";

type Write = Extract<NodeEffect, { type: "write" }>;

export interface WriterDeps {
  readonly store: Pick<Store, "write">;
  readonly keys: SeatKeys | null;
  readonly networkId: NetworkId;
  readonly clock: Clock;
  readonly onWritten: (write: Write, slot: SlotMessage | null) => void;
  readonly onFailed: (write: Write, error: unknown) => void;
}

export interface Writer {
  write(write: Write): void;
  /** Resolves when the final blocks written so far are durable, or a write has failed. */
  stored(): Promise<void>;
  /** The latest final blocks that the next height did not wait for, oldest first. They may not be durable yet. */
  readonly latest: readonly FinalBlock[];
  /**
   * Cancels the timer for deferred final blocks. Writes already queued still complete, and {@link stored} still
   * flushes.
   */
  stop(): void;
}

/** How long a final block waits to share a transaction. If transactions are pending, the next vote comes sooner. */
const DEFER_MS = 100;

export function createWriter(deps: WriterDeps): Writer {
  const { store, keys, networkId, clock, onWritten, onFailed } = deps;
  const inTurn = createSerialQueue();
  /** Final blocks that wait to share a transaction. unstored.ts limits their number. */
  let deferred: Write[] = [];
  /** The number of deferred final blocks that are waiting or being written. */
  let unstored = 0;
  const latest: FinalBlock[] = [];
  let failed = false;
  let cancel = (): void => {};

  async function sign(unsigned: Unsigned<SlotMessage>): Promise<SlotMessage> {
    const { signing } = present(keys, "the keys of a seat that votes");
    return signed(unsigned, await signing.sign(signedBytes(networkId, unsigned)));
  }

  /** The store joins writes of the same event-loop turn into one transaction, in their order. */
  async function put(write: Write, slots: readonly SlotMessage[]): Promise<void> {
    try {
      const written = await store.write(Object.assign({}, write.batch, { slots }));
      if (!failed) onWritten(write, written.slots[0] ?? null);
    } catch (error) {
      fail(write, error);
    }
  }

  async function begin(write: Write): Promise<void> {
    if (failed) return;
    const slots = write.vote === null ? [] : [await sign(write.vote)];
    await (deferred.length === 0 ? put(write, slots) : Promise.all([putDeferred(), put(write, slots)]));
  }

  async function putDeferred(): Promise<void> {
    cancel();
    const together = failed ? [] : deferred;
    deferred = [];
    await Promise.all(together.map((write) => put(write, []).finally(() => unstored--)));
  }

  function fail(write: Write, error: unknown): void {
    if (failed) return;
    failed = true;
    onFailed(write, error);
  }

  return {
    write(write) {
      // P19: a vote does not depend on a submission, so neither waits for the other here, and a full disk fails only this write.
      if (write.purpose.type === "submitted")
        return void store.write(write.batch).then(
          () => onWritten(write, null),
          (error: unknown) => onFailed(write, error),
        );
      if (write.purpose.type !== "background")
        return void inTurn(() => begin(write).catch((error: unknown) => fail(write, error)));
      unstored++;
      if (latest.push(...(write.batch.final?.blocks ?? [])) > UNSTORED_MAX) latest.shift();
      if (deferred.push(write) === 1) cancel = clock.schedule(DEFER_MS, () => void inTurn(putDeferred));
    },
    latest,
    stored: () => (unstored === 0 ? Promise.resolve() : inTurn(putDeferred)),
    stop: () => cancel(),
  };
}
