/**
 * Which lines of a long list are in sight, where all lines are equally high. The cost does not depend on the length.
 * Browsers draw nothing below some ten million pixels, so a longer list is that high and scrolls faster.
 */

/** Firefox ends at 17.8 million, Chromium at 33.5. */
const HEIGHT_PX_MAX = 15_000_000;
/** Lines rendered above and below the visible ones. */
const OVERSCAN = 6;

export interface Scrolled {
  /** Above what is in sight, and the height of that. */
  readonly abovePx: number;
  readonly sightPx: number;
}

export interface RowWindow {
  /** Of the whole list. */
  readonly heightPx: number;
  /** The lines to render, from `first` up to, not including, `until`. */
  readonly first: number;
  readonly until: number;
  /** Where the first of them stands. */
  readonly topPx: number;
}

export function rowWindow(rows: number, rowPx: number, { abovePx, sightPx }: Scrolled): RowWindow {
  const wholePx = rows * rowPx;
  const heightPx = Math.min(wholePx, HEIGHT_PX_MAX);
  const passedPx = heightPx === wholePx ? abovePx : (abovePx * (wholePx - sightPx)) / (heightPx - sightPx);
  const first = Math.max(0, Math.floor(passedPx / rowPx) - OVERSCAN);
  const until = Math.min(rows, Math.ceil((passedPx + sightPx) / rowPx) + OVERSCAN);
  return { heightPx, first: Math.min(first, until), until, topPx: first * rowPx - passedPx + abovePx };
}
