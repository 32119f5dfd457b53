/**
 * When the page is drawn: changes by time alone at the half seconds of the wall clock, updates at the tenths, so that
 * changes share frames. Each frame costs the same however little has changed, so a component with a rhythm of its own
 * would add frames to an idle page.
 */

/** Twice a second is enough for countdowns and lists. */
export const RENDER_INTERVAL_MS = 500;

/** Milliseconds until the next multiple of the interval, more than 0. @param nowMs since the Unix epoch */
export const untilRenderMs = (nowMs: number, intervalMs = RENDER_INTERVAL_MS): number =>
  intervalMs - (nowMs % intervalMs);

/** Drawing more often would cost React's work without being readable. */
export const UPDATE_INTERVAL_MS = 100;

/** Related events arrive in several messages: the votes on one block take about this long. */
const GATHER_MS = 60;

/**
 * Milliseconds until an update that arrives now is drawn: the first tenth of a second by which related updates have
 * arrived too.
 */
export const untilUpdateMs = (nowMs: number): number => {
  const gathered = nowMs + GATHER_MS;
  return GATHER_MS + ((UPDATE_INTERVAL_MS - (gathered % UPDATE_INTERVAL_MS)) % UPDATE_INTERVAL_MS);
};
