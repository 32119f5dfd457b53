/** Caches final blocks from the validator's store by height. A final block never changes, so it is requested once. */

import { type BlockRow, rowOfDetail } from "@/components/inspect/selectors/blockFacts";
import { remember } from "@/lib/base/recent";
import type { BlockDetail } from "@/lib/protocol/chain/proof";

export interface BlockBook {
  /** Null if the height is beyond the tip. @throws NodeError if the validator cannot answer */
  block(height: number): Promise<BlockDetail | null>;
  row(height: number): BlockRow | undefined;
}

/** Maximum number of full blocks in the cache. Each can be a megabyte. */
const BLOCKS_MAX = 16;
/** Maximum number of list rows in the cache. Each is a few hundred bytes. */
const ROWS_MAX = 5_000;

export function createBlockBook(ask: (height: number) => Promise<BlockDetail | null>): BlockBook {
  const blocks = new Map<number, BlockDetail>();
  const rows = new Map<number, BlockRow>();
  return {
    async block(height) {
      const known = blocks.get(height);
      const detail = known ?? (await ask(height));
      if (detail === null) return null;
      remember(blocks, height, detail, BLOCKS_MAX);
      remember(rows, height, rowOfDetail(detail), ROWS_MAX);
      return detail;
    },
    row: (height) => rows.get(height),
  };
}
