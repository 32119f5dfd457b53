/**
 * The union of the bloom filters of consecutive blocks, with which a search for logs skips them without reading a header.
 * The unions are kept only in memory, and grow with the headers that the chain derives or reads in ascending order.
 */
import type { Hex } from "ox/Hex";
import { remember } from "@/lib/base/recent";
import { NO_TRANSACTIONS } from "./header";
import type { BloomSpan, EvmHeader } from "./types";

/** The union of more blocks would have most bits set, even if each block had only a few logs. */
export const SPAN_BLOCKS = 64;
/** Two million blocks, in at most 20 MB. */
const SPANS_MAX = 32_768;

export function createBloomSpans() {
  /** By the number of their first block. */
  const spans = new Map<number, BloomSpan>();
  const firstOf = (number: number): number => number - (number % SPAN_BLOCKS);
  return {
    add({ number, logsBloom }: Pick<EvmHeader, "number" | "logsBloom">): void {
      const first = firstOf(number);
      const span = spans.get(first) ?? { until: first, bloom: NO_TRANSACTIONS.logsBloom };
      if (span.until === number)
        remember(spans, first, { until: number + 1, bloom: union(span.bloom, logsBloom) }, SPANS_MAX);
    },
    spanAt(number: number): BloomSpan | null {
      const span = spans.get(firstOf(number));
      return span !== undefined && number < span.until ? span : null;
    },
  };
}

const union = (a: Hex, b: Hex): Hex =>
  b === NO_TRANSACTIONS.logsBloom ? a : `0x${(BigInt(a) | BigInt(b)).toString(16).padStart(512, "0")}`;
