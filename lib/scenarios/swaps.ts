/** Reads the market's swaps from final blocks. Every stage uses this file, so all of them judge a swap alike. */
import { type Swap, swapIn } from "@/lib/trace/market";

export interface LoggedSwap {
  readonly id: string;
  readonly swap: Swap;
  /** True if the log holds an envelope, and `swap` is what the envelope opened to. */
  readonly isSealed: boolean;
  readonly height: number;
  readonly proposer: number;
  /** The position in the whole log, from 0. */
  readonly index: number;
  /** The block's timestamp less that of its parent; null in the first block that was read. */
  readonly afterParentMs: number | null;
}

/** The swaps of consecutive blocks up to the height `to`, in log order. */
export interface Reading {
  readonly to: number;
  readonly swaps: readonly LoggedSwap[];
}

export interface ReadBlock {
  readonly header: Readonly<Record<"height" | "proposer" | "timestampMs" | "logSize", number>>;
  readonly txIds: readonly string[];
  readonly body: readonly { readonly namespace: number; readonly payload: Uint8Array }[] | null;
}

/** @param opened the payloads of envelopes, by transaction ID */
export function readingOf(blocks: readonly ReadBlock[], opened: ReadonlyMap<string, Uint8Array>): Reading {
  const swaps = blocks.flatMap(({ header, txIds, body }, at) => {
    const { height, proposer, timestampMs, logSize } = header;
    const parent = blocks[at - 1];
    const afterParentMs = parent === undefined ? null : timestampMs - parent.header.timestampMs;
    return txIds.flatMap((id, position) => {
      const [tx, payload] = [body?.[position], opened.get(id)];
      const swap = tx === undefined ? null : swapIn({ namespace: tx.namespace, payload: payload ?? tx.payload });
      const index = logSize - txIds.length + position;
      return swap === null
        ? []
        : [{ id, swap, isSealed: payload !== undefined, height, proposer, index, afterParentMs }];
    });
  });
  return { to: blocks.at(-1)?.header.height ?? 0, swaps };
}
