/**
 * P22: estimates how long a peer needs to send blocks. A node sees only whole messages, so a large response on a thin link
 * looks like silence. The estimate keeps the node from requesting blocks that are still on their way.
 */
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { Outline, Range } from "@/lib/protocol/wire/message";
import { blocksOf, countIn } from "./gaps";

/** One response of a peer. */
export interface Transfer {
  readonly blocks: number;
  readonly bytes: number;
  readonly tookMs: number;
}

/** A smaller response shows the latency of a link, and not its bandwidth. */
const MEASURED_BYTES_MIN = 24 * 1024;
const ID_BYTES = 32;
/** The duration of a response includes latency, which does not grow with its size. */
const FACTOR_MAX = 8;

/** The time that the same peer would need for a request of `count` similar blocks. */
export const expectedMs = ({ blocks, bytes, tookMs }: Transfer, count: number): number =>
  tookMs * Math.min(FACTOR_MAX, count / blocks, Math.max(1, RANGE_BYTES / bytes));

/** Returns null if the response is too small for an estimate. */
export function transferOf(response: Range | Outline, tookMs: number): Transfer | null {
  const ids = response.type === "outline" ? response.skipped.ids.length : 0;
  const bytes = ID_BYTES * ids + bodyBytes(blocksOf(response));
  return bytes < MEASURED_BYTES_MIN ? null : { blocks: countIn(response), bytes, tookMs };
}

export const bodyBytes = (blocks: readonly { readonly body: readonly Transaction[] | null }[]): number =>
  blocks.reduce((sum, { body }) => (body ?? []).reduce((size, tx) => size + encodedTxBytes(tx), sum), 0);
