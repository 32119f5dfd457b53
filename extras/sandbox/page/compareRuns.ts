/** Says whether a sandbox and its fork have different blocks at the same height. */
import type { SandboxStatus } from "@/lib/validator/port/sandbox";

type Run = Pick<SandboxStatus, "digest"> & { readonly view: Pick<SandboxStatus["view"], "blocks"> };

export function compareRuns(one: Run, other: Run): string {
  if (one.digest === other.digest) return "The two runs are identical, event by event.";
  if (one.view.blocks.length === 0 || other.view.blocks.length === 0) return "There are no blocks to compare yet.";
  const ids = new Map(other.view.blocks.map(({ height, id }) => [height, id]));
  const both = one.view.blocks.filter(({ height }) => ids.has(height));
  const split = both.find(({ height, id }) => ids.get(height) !== id);
  if (both.length === 0) return "The runs are too far apart to compare their blocks. Run the one that is behind.";
  if (split === undefined) return `The two runs have the same blocks up to height ${both.at(-1)?.height}.`;
  // A view has only the newest blocks.
  const from =
    split === both[0] && split.height > 1 ? `at height ${split.height}, or earlier` : `at height ${split.height}`;
  return `The blocks begin to differ ${from}. These are two separate runs, so this is not a consensus fork.`;
}
