/** Formats times in the browser's time zone, so that an event has the same time everywhere on the page. */

/** "14:05:00". @param atMs milliseconds since the Unix epoch, here and below */
export const formatClock = (atMs: number): string => new Date(atMs).toTimeString().slice(0, 8);

/** "14:05:00.123". */
export const formatPreciseClock = (atMs: number): string =>
  `${formatClock(atMs)}.${padded(new Date(atMs).getMilliseconds(), 3)}`;

/** "2026-07-01 14:05:00.123". */
export function formatDate(atMs: number): string {
  const date = new Date(atMs);
  const day = [padded(date.getFullYear(), 4), padded(date.getMonth() + 1, 2), padded(date.getDate(), 2)].join("-");
  return `${day} ${formatPreciseClock(atMs)}`;
}

/** "2026-07-01 18:05:00.123 UTC", for readers in other time zones. */
export const formatUtc = (atMs: number): string =>
  `${new Date(atMs).toISOString().replace("T", " ").replace("Z", "")} UTC`;

const padded = (value: number, digits: number): string => String(value).padStart(digits, "0");
