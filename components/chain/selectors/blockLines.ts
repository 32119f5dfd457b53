/** The lines of the Chain view's list, in which a run of empty blocks takes one line. */

/** The heights of a line. They are equal for a single block. */
export interface BlockLine {
  readonly newest: number;
  readonly oldest: number;
}

export interface BlockLines {
  readonly count: number;
  at(index: number): BlockLine;
  /** The newest block that has not been read. From there on, each block has its own line. */
  readonly unread: { readonly index: number; readonly height: number } | null;
}

/** Runs end at the multiples of this height, which bounds the blocks that are read for one line. */
export const RUN_BLOCKS_MAX = 100;
/** The blocks at each end of the list that keep their own lines, so that a reader sees blocks arrive, and where the chain begins. */
const END_BLOCKS = 3;

/** @param folds whether a block may be part of a run; undefined if it has not been read */
export function blockLines(tip: number, firstKept: number, folds: (height: number) => boolean | undefined): BlockLines {
  const lines: BlockLine[] = [];
  let height = tip;
  for (; height >= firstKept && folds(height) !== undefined; height--) {
    const newest = height;
    if (height <= tip - END_BLOCKS && folds(height))
      while (height > firstKept + END_BLOCKS && height % RUN_BLOCKS_MAX !== 0 && folds(height - 1)) height--;
    lines.push({ newest, oldest: height });
  }
  const single = (at: number): BlockLine => ({ newest: at, oldest: at });
  return {
    count: lines.length + Math.max(0, height - firstKept + 1),
    at: (index) => lines[index] ?? single(height - (index - lines.length)),
    unread: height < firstKept ? null : { index: lines.length, height },
  };
}
