/**
 * By how many milliseconds this clock is ahead of a server's for certain; negative if it is behind. The server read its
 * clock at an unknown moment between request and response, so a late response alone makes no clock wrong.
 * @param aheadMs this clock's time at the response, less the server's
 * @param tookMs from request to response
 */
export const clockOff = (aheadMs: number, tookMs: number): number => Math.min(aheadMs, Math.max(0, aheadMs - tookMs));
