/** Repeats a request that the server's rate limit refuses. A whole class may act at once from one address. */
import { retryAfterOf } from "@/lib/base/retryAfter";
import { sleep } from "@/lib/base/sleep";

/** The limit lets 64 validators start over within about 15 s. */
const TRIES_MAX = 20;
const WAIT_MS_MAX = 5_000;

export async function withRetries(request: () => Promise<Response>): Promise<Response> {
  for (let tries = 1; ; tries++) {
    const response = await request();
    const waitMs = retryAfterOf(response.headers, Date.now()) || 1_000;
    if (response.status !== 429 || tries === TRIES_MAX || waitMs > WAIT_MS_MAX) return response;
    // The random part keeps the refused pages from returning together.
    await sleep(waitMs + Math.random() * 1_000);
  }
}
