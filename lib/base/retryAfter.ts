/** Reads the header Retry-After (RFC 9110 §10.2.3), which has seconds or a date. */

// biome-ignore lint/style/noRestrictedGlobals: parsing does not read the clock.
const { parse } = Date;

/**
 * Returns milliseconds, or null if the header is missing, invalid or a date that has passed.
 * @param nowMs used only if the response has no date of its own, since the two clocks may differ
 */
export function retryAfterOf(headers: { get(name: string): string | null }, nowMs: number): number | null {
  const given = headers.get("retry-after") ?? "";
  if (/^\d+$/.test(given)) return 1_000 * Number(given);
  const waitMs = parse(given) - (parse(headers.get("date") ?? "") || nowMs);
  return waitMs > 0 ? waitMs : null;
}
