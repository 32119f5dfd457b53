/** Repeats a request that the server's rate limit refuses. A whole class may act at once from one address. */
import { sleep } from "@/lib/base/sleep";

/** The limit lets 64 validators start over within about 15 s. */
const TRIES_MAX = 20;
const WAIT_SECONDS_MAX = 5;

export async function patiently(request: () => Promise<Response>): Promise<Response> {
  for (let tries = 1; ; tries++) {
    const response = await request();
    const seconds = Number(response.headers.get("retry-after")) || 1;
    if (response.status !== 429 || tries === TRIES_MAX || seconds > WAIT_SECONDS_MAX) return response;
    // The random part keeps the refused pages from returning together.
    await sleep((seconds + Math.random()) * 1_000);
  }
}
