/** Collects items that arise within one task and sends them together. */

/** Runs `run` after the current code, and before the next task. */
export type Defer = (run: () => void) => void;

export function gather<T>(defer: Defer, flush: (items: readonly T[]) => void): (item: T) => void {
  let items: T[] = [];
  return (item) => {
    if (items.push(item) > 1) return;
    defer(() => {
      const all = items;
      items = [];
      flush(all);
    });
  };
}
