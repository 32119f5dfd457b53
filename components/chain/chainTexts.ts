/**
 * In-memory cache of the searchable text of blocks, so that the next keystroke or search need not read them again.
 * Entries stay valid because a final block never changes.
 */

import { sealingLabel } from "@/lib/page/selectors/envelopeText";
import { folded } from "@/lib/page/selectors/textMatch";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { payloadCopy } from "@/lib/trace/selectors/payload";
import type { Slices } from "./slices";

/** The searchable content of one block. */
export interface SearchedBlock {
  /** The block id, and the log root if the block has transactions. An empty block repeats the previous block's root. */
  readonly hashes: readonly string[];
  readonly txIds: readonly TxId[];
  /** The payloads, normalized by `folded`. Empty if the bodies were pruned. */
  readonly texts: readonly string[];
}

export interface ChainTexts {
  block(height: number): SearchedBlock | undefined;
  add(height: number, block: SearchedBlock): void;
}

/** 16 to 32 MiB of memory. */
const KEPT_CHARS_MAX = 16 * 1024 * 1024;

/** Every search starts at the newest block, so the cache evicts the oldest blocks first. */
export function createChainTexts(charsMax = KEPT_CHARS_MAX): ChainTexts {
  const blocks = new Map<number, SearchedBlock>();
  let lowest = Number.POSITIVE_INFINITY;
  let chars = 0;
  return {
    block: (height) => blocks.get(height),
    add(height, block) {
      const size = charsOf(block);
      if (blocks.has(height) || (height < lowest && chars + size > charsMax)) return;
      blocks.set(height, block);
      chars += size;
      lowest = Math.min(lowest, height);
      for (; chars > charsMax; lowest++) {
        chars -= charsOf(blocks.get(lowest));
        blocks.delete(lowest);
      }
    },
  };
}

function charsOf(block: SearchedBlock | undefined): number {
  if (block === undefined) return 0;
  const { hashes, txIds, texts } = block;
  return [...hashes, ...txIds, ...texts].reduce((sum, text) => sum + text.length, 0);
}

/** Normalizes the payloads of a block, of which there can be thousands, without blocking the page. */
export async function searchedBlock(
  { header, blockId, txIds, body }: Pick<StoredBlock, "header" | "blockId" | "txIds" | "body">,
  params: Pick<Params, "sealedMax">,
  slices: Slices,
): Promise<SearchedBlock> {
  const texts: string[] = [];
  for (const tx of body ?? []) {
    if (slices.isOver()) await slices.next();
    texts.push(sealingLabel(params, tx) === null ? folded(payloadCopy(tx.payload)) : "");
  }
  return { hashes: header.txCount === 0 ? [blockId] : [blockId, header.logRoot], txIds, texts };
}
