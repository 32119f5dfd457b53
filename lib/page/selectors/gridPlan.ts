/** How the Rounds grid uses its width. Lengths are in rem. */
export interface GridPlan {
  /** One line for each validator. */
  readonly isDense: boolean;
  /** Few validators, which leave room for tall rows and large symbols. */
  readonly isLarge: boolean;
  /** Tables side by side, which share the rows. */
  readonly parts: 1 | 2;
  readonly nameRem: number;
  /** 0 where there is no such column. */
  readonly buttonRem: number;
  readonly lastVoteRem: number;
  readonly hasButtonText: boolean;
  readonly columns: number;
}

interface Room {
  readonly widthRem: number;
  readonly seats: number;
  /** Of the greatest height. */
  readonly digits: number;
  readonly hasButtons: boolean;
  readonly isTouched: boolean;
}

const LARGE_SEATS_MAX = 4;
const DENSE_SEATS_MIN = 8;
const SPLIT_SEATS_MIN = 13;
export const COLUMNS_MAX = 16;
/** Smallest target for a finger. */
const TOUCH_REM = 2.75;

export function gridPlan({ widthRem, seats, digits, hasButtons, isTouched }: Room): GridPlan {
  const isDense = seats >= DENSE_SEATS_MIN;
  const parts = seats >= SPLIT_SEATS_MIN && widthRem >= 35 ? 2 : 1;
  const partRem = widthRem / parts - (parts - 1) / 2;
  const isWide = partRem >= 26;
  const isLarge = isWide && seats <= LARGE_SEATS_MAX;
  const hasButtonText = isWide && !isDense;
  const heightRem = 0.45 * (digits + 2);
  const nameRem = parts === 2 ? 6.5 : isDense ? 7.5 : 8.25;
  const buttonRem = !hasButtons ? 0 : hasButtonText ? 4 : isTouched ? TOUCH_REM : 1.5;
  const lastVoteRem = isWide ? Math.max(2.5, heightRem) : 0;
  const columnRem = Math.max(isTouched || isLarge ? TOUCH_REM : 2.5, heightRem);
  const fitting = Math.floor((partRem - nameRem - buttonRem - lastVoteRem) / columnRem);
  const columns = Math.min(COLUMNS_MAX, Math.max(1, fitting));
  return { isDense, isLarge, parts, nameRem, buttonRem, lastVoteRem, hasButtonText, columns };
}
