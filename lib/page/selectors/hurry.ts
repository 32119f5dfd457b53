/** Whether blocks come quicker than an eye can follow them. */
import type { View } from "@/lib/trace/view";

const BLOCKS = 3;
const WITHIN_MS = 1_000;
/** Under CPU load, blocks come more slowly, and their animations would slow them further. */
const BUSY_WITHIN_MS = 5_000;

/**
 * More than two blocks a second: an animation of each would never come to rest, and a page that moves all the time takes
 * the processor from its validator.
 * @param isBusy true while the page is overloaded
 */
export function isHurried({ blocks }: Pick<View, "blocks">, isBusy = false): boolean {
  const [first, last] = [blocks.at(-BLOCKS), blocks.at(-1)];
  return (
    first !== undefined &&
    last !== undefined &&
    last.finalAtMs - first.finalAtMs < (isBusy ? BUSY_WITHIN_MS : WITHIN_MS)
  );
}
