/**
 * Decides when the pool submits a transaction, and when it gives up. The table knows no nonces and may order submissions
 * in any way, and the derivation skips a transaction that comes too early. Each resubmission needs a new cause (a skip, a
 * refusal or a loss), and each cause is bounded.
 */

import type { Hex } from "ox/Hex";
import type { Derived } from "@/extras/ethereum/chain/types";
import { doubled } from "@/lib/base/doubled";
import { SKIP_TEXTS } from "./admission";
import type { Entry, Held } from "./held";
import {
  LOST_MS,
  LOST_TABLE_BLOCKS,
  QUEUE_PAUSE_MS,
  REFUSALS_MAX,
  RETRY_MS_MAX,
  RETRY_MS_MIN,
  SKIPS_MAX,
} from "./limits";

/** The sender's transactions to submit now, in nonce order. The list ends before the first that would be skipped. */
export function dueEntries(
  held: Held,
  sender: Hex,
  baseFee: bigint,
  nowMs: number,
  isHeldBack: (entry: Entry) => boolean,
): Entry[] {
  const due: Entry[] = [];
  // The serial numbers of the predecessors' submissions. The table usually keeps their order.
  let oldest = Number.POSITIVE_INFINITY;
  let newest = 0;
  for (let nonce = held.account(sender).nonce; ; nonce++) {
    const entry = held.at(sender, nonce);
    if (entry === undefined) return due;
    if (entry.flight) {
      // This submission is ahead of a predecessor's, so it will be skipped, and so would its successors.
      if (due.length > 0 || entry.flight.serial < newest) return due;
      oldest = Math.min(oldest, entry.flight.serial);
      newest = entry.flight.serial;
    } else {
      // If the transaction has overtaken a submission that is still under way, it could overtake it again and again.
      if (oldest < entry.skippedSerial || entry.feeCap < baseFee || entry.retryAtMs > nowMs) return due;
      if (isHeldBack(entry)) return due;
      due.push(entry);
    }
  }
}

/** @returns the reason to drop the transaction, or null if a later submission may execute */
export function noteSkip(
  entry: Entry,
  reason: Derived["skipped"][number]["reason"],
  accountNonce: number,
  nowMs: number,
): string | null {
  if (reason !== "nonce-too-high" && reason !== "fee-too-low" && reason !== "queue-full") return SKIP_TEXTS[reason];
  if (entry.flight === null) return null;
  if (reason === "queue-full") entry.retryAtMs = nowMs + QUEUE_PAUSE_MS;
  entry.skippedSerial = entry.flight.serial;
  entry.flight = null;
  entry.skips = { accountNonce, count: entry.skips.accountNonce === accountNonce ? entry.skips.count + 1 : 1 };
  return entry.skips.count >= SKIPS_MAX ? SKIP_TEXTS[reason] : null;
}

/** A reason begins with its code. With these codes, the table would refuse every later submission too. */
const PERMANENT_REFUSAL = /^(malformed|oversize|not-submitter|log-full|halted)\b/;
/** With these codes, the node has not stored the submission. After any other failure, such as a timeout, it may have. */
const CERTAIN_REFUSAL = /^(pool-full|storage-full|paused|not-started|rate-limited)\b/;

/** @returns the reason to drop the transaction, or null if the pool retries after a pause */
export function noteRefusal(entry: Entry, reason: string, nowMs: number): string | null {
  entry.flight = null;
  if (CERTAIN_REFUSAL.test(reason)) entry.openSubmissions--;
  entry.retryAtMs = nowMs + doubled(RETRY_MS_MIN, RETRY_MS_MAX, entry.refusals);
  entry.refusals++;
  // An open submission may still execute, and without the entry the pool would accept its cancellation.
  const isHopeless = PERMANENT_REFUSAL.test(reason) || (entry.refusals >= REFUSALS_MAX && entry.openSubmissions === 0);
  return isHopeless ? `the table refused the transaction: ${reason}` : null;
}

/** Time alone is no sign of a loss: while the table has no quorum, more copies would only fill its mempool. */
export function noteLoss(entry: Entry, tableHeight: number, nowMs: number): void {
  const { flight } = entry;
  if (flight === null || tableHeight < flight.tableHeight + LOST_TABLE_BLOCKS) return;
  if (nowMs < flight.atMs + doubled(LOST_MS, Number.POSITIVE_INFINITY, entry.losses)) return;
  entry.flight = null;
  entry.losses++;
}
