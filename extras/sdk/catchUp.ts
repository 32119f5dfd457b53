/**
 * When a watch leaves its stream for pages, and when it goes back. A stream costs a certificate and a saved checkpoint for
 * each block, and a page costs one of each for all its blocks. The choice affects only the cost: both are verified.
 */

import type { Block } from "@/lib/client/values";
import { headersAt } from "./ancestors";
import { hasCode, pause, waitAfter } from "./retry";
import type { Transport } from "./transport";

/** A backlog of this many blocks is worth a new connection. A watch also asks at most once in this many blocks. */
const BACKLOG_MIN = 64;
/** After this many blocks in a row that arrived faster than they were handled, the watch asks for the backlog. */
const QUEUED_MIN = 3;
/** Few larger blocks fit into a page, and hashing them costs more than their certificates. */
const SMALL_BYTES = 64 * 1024;
/** A gateway that is behind holds the request, and the stream is not read in the meantime. */
const ASK_MS = 2_000;
/** Enough for the gateway's rate limit. If a longer wait applies to streams too, the stream reports it and waits. */
const REFUSED_MS_MAX = 1_000;
/** A failed page costs a connection, or on a slow link a timeout. Each one in a row delays the next this many times longer. */
const BACKOFF = 4;

export interface Timing {
  /** For the stream's event. */
  readonly waitedMs: number;
  /** Verification and `onBlock`. */
  readonly handledMs: number;
}

export function createBacklog(signal: AbortSignal) {
  let queued = 0;
  let askFrom = 0;
  let failed = 0;

  /** Call after each streamed block. A watch that keeps up with its stream causes no request. */
  async function isLong(transport: Transport, { header, body }: Block, { waitedMs, handledMs }: Timing) {
    const isSmall = body.reduce((bytes, { payload }) => bytes + payload.length, 0) <= SMALL_BYTES;
    queued = isSmall && waitedMs <= handledMs ? queued + 1 : 0;
    if (queued < QUEUED_MIN || header.height < askFrom) return false;
    [queued, askFrom] = [0, header.height + BACKLOG_MIN];
    return headersAt(transport.once(signal, Date.now() + ASK_MS), askFrom, 1).then(
      () => true,
      () => false,
    );
  }

  /** An empty list if the page is not served. @param from the page's first height */
  async function take<T>(from: number, page: Promise<readonly T[]>): Promise<readonly T[]> {
    const blocks = await pageOrNone(page, signal);
    if (blocks === null) askFrom = from + BACKLOG_MIN * BACKOFF ** ++failed;
    else failed = 0;
    return blocks ?? [];
  }

  return { isLong, take };
}

/**
 * Null if the gateway or a proxy does not serve the page. The caller then uses a stream, which reports a lasting
 * fault. @throws if the page fails verification
 */
export const pageOrNone = <T>(page: Promise<readonly T[]>, signal: AbortSignal): Promise<readonly T[] | null> =>
  page.catch(async (error: unknown) => {
    const waitMs = hasCode(error, "unauthorized") || hasCode(error, "unknown-endpoint") ? 0 : waitAfter(error, 0);
    if (waitMs === null) throw error;
    await pause(Math.min(waitMs, REFUSED_MS_MAX), signal);
    return null;
  });
