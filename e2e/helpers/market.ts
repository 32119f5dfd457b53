/** The market (lib/trace/market.ts) on real tabs, through `window.roundtable`. */

import { type ReadBlock, type Reading, readingOf } from "@/lib/scenarios/swaps";
import { MARKET_NAMESPACE, type Swap, swapText } from "@/lib/trace/market";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Actor } from "./actors";

/** Resolves to the transaction's ID. */
export const submitSwap = ({ page }: Actor, swap: Swap, sealed: boolean): Promise<string> =>
  page.evaluate(
    async ([text, namespace, method]) => (await (window.roundtable as RoundtableApi)[method](text, namespace)).id,
    [swapText(swap), MARKET_NAMESPACE, sealed ? "submitSealed" : "submit"] as const,
  );

/** Waits until the envelopes are opened or void, and reads the swaps of these heights, both inclusive. */
export async function readSwaps({ page }: Actor, from: number, to: number, envelopes: string[]): Promise<Reading> {
  const opened = await page.evaluate(async (ids) => {
    const outcomes = await Promise.all(ids.map((id) => (window.roundtable as RoundtableApi).opening(id)));
    return outcomes.flatMap((it) => (it.state === "opened" ? [[it.id, it.payload] as const] : []));
  }, envelopes);
  const blocks = await page.evaluate(
    async ([first, last]) => {
      const read: ReadBlock[] = [];
      for (let height = first; height <= last; height++) {
        const block = await (window.roundtable as RoundtableApi).block(height);
        if (block === null) break;
        read.push({ header: block.header, txIds: block.txIds, body: block.body });
      }
      return read;
    },
    [from, to] as const,
  );
  return readingOf(blocks, new Map(opened));
}
