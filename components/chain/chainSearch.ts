/**
 * Searches the chain for a block id, a transaction id, a prefix of either, or part of a payload. A full transaction id
 * is looked up directly. Otherwise the blocks are scanned, newest first, for as long as the caller wants more results.
 */
import { sealingLabel } from "@/lib/page/selectors/envelopeText";
import { ID_DIGITS, idIn, type SearchResult } from "@/lib/page/selectors/finds";
import { foldedMatcherOf } from "@/lib/page/selectors/textMatch";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { payloadLine } from "@/lib/trace/selectors/payload";
import type { TxStatus } from "@/lib/trace/trace";
import { createReader, type Reader } from "./chainReader";
import { type ChainTexts, type SearchedBlock, searchedBlock } from "./chainTexts";
import { createSlices, type Slices } from "./slices";

export interface ChainSource {
  /** Height of the newest final block. */
  readonly tip: number;
  /** The first height that is not pruned. Default: 1. */
  readonly firstKept?: number | undefined;
  /** In a block with `sealedMax`, the bytes of envelopes and answers are not searched. */
  sealingAt(height: number): Pick<Params, "sealedMax">;
  /** Returns up to `count` final blocks starting at `from`, and at least one if it exists. */
  blocks(from: number, count: number): Promise<readonly StoredBlock[]>;
  status(txId: TxId): Promise<TxStatus>;
  /** Cache of the blocks that earlier searches read. */
  readonly texts: ChainTexts;
}

const LINE_CHARS = 60;

/**
 * @param isWanted called with each height that is scanned; returns false once the search is cancelled
 * @param above blocks at or below this height are not scanned
 */
export async function* searchChain(
  text: string,
  source: ChainSource,
  isWanted: (height: number) => boolean,
  above = 0,
): AsyncGenerator<SearchResult, void> {
  const digits = idIn(text);
  const matches = foldedMatcherOf(text);
  if (matches === null) return;
  if (digits?.length === ID_DIGITS) {
    const known = await source.status(digits as TxId);
    if (known.type === "final")
      return yield { type: "transaction", id: digits as TxId, height: known.height, line: null };
  }
  const slices = createSlices();
  const floor = Math.max(above, (source.firstKept ?? 1) - 1);
  const read = createReader(source, floor);
  for (let height = source.tip; height > floor && isWanted(height); height--) {
    const searched = source.texts.block(height) ?? (await readBlock(height, read, source, slices));
    if (searched === null) continue;
    if (digits !== null && searched.hashes.some((hash) => hash.startsWith(digits))) yield { type: "block", height };
    for (const [at, id] of searched.txIds.entries()) {
      if (slices.isOver()) await slices.next();
      const content = searched.texts[at];
      if (!(digits !== null && id.startsWith(digits)) && (content === undefined || !matches(content))) continue;
      if (!isWanted(height)) return;
      yield { type: "transaction", id, height, line: await lineOf(source, height, at) };
    }
  }
}

async function readBlock(
  height: number,
  read: Reader,
  source: ChainSource,
  slices: Slices,
): Promise<SearchedBlock | null> {
  const block = await read(height);
  if (block === null) return null;
  const searched = await searchedBlock(block, source.sealingAt(height), slices);
  source.texts.add(height, searched);
  return searched;
}

/** The original payload text. It is fetched only for results that are shown. */
async function lineOf(source: ChainSource, height: number, at: number): Promise<string | null> {
  const tx = (await source.blocks(height, 1))[0]?.body?.[at];
  if (tx === undefined) return null;
  return sealingLabel(source.sealingAt(height), tx) ?? payloadLine(tx.payload, LINE_CHARS).text;
}
