/**
 * P22: estimates how long a peer needs to send blocks. A node sees only whole messages, so while a large response
 * crosses a slow link, the peer seems to be silent. Without the estimate, the node would repeat its request while the
 * blocks are still in transit.
 */
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { Outline, Range } from "@/lib/protocol/wire/message";
import { blocksOf, countIn } from "./gaps";

/** The size and duration of one response. */
export interface Transfer {
  readonly blocks: number;
  readonly bytes: number;
  readonly tookMs: number;
}

/** The smallest response that is measured. A smaller one shows the latency of a link, and not its bandwidth. */
const MEASURED_BYTES_MIN = 24 * 1024;
const ID_BYTES = 32;
/**
 * `expectedMs` never estimates more than this multiple of the measured response time. The estimate grows in proportion
 * to the number of blocks, which is too pessimistic: part of the measured time is latency, and latency does not grow.
 */
const FACTOR_MAX = 8;

/** Estimates, from one measured response, how long the same peer would need to send `count` similar blocks. */
export const expectedMs = ({ blocks, bytes, tookMs }: Transfer, count: number): number =>
  tookMs * Math.min(FACTOR_MAX, count / blocks, Math.max(1, RANGE_BYTES / bytes));

/** Measures a response. Returns null if the response is too small for an estimate. */
export function transferOf(response: Range | Outline, tookMs: number): Transfer | null {
  const ids = response.type === "outline" ? response.skipped.ids.length : 0;
  const bytes = ID_BYTES * ids + bodyBytes(blocksOf(response));
  return bytes < MEASURED_BYTES_MIN ? null : { blocks: countIn(response), bytes, tookMs };
}

export const bodyBytes = (blocks: readonly { readonly body: readonly Transaction[] | null }[]): number =>
  blocks.reduce((sum, { body }) => (body ?? []).reduce((size, tx) => size + encodedTxBytes(tx), sum), 0);
