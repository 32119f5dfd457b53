/**
 * Reads final blocks sequentially, newest first. It fetches them in batches, because a request to the validator costs
 * more than a small block, and prefetches the next batch while the current one is used.
 */
import type { StoredBlock } from "@/lib/protocol/chain/proof";

/**
 * Returns up to `count` blocks starting at `from`. Large blocks reduce the number, but at least one is returned if it
 * exists.
 */
export type AskBlocks = (from: number, count: number) => Promise<readonly StoredBlock[]>;

/** Null if the validator does not have the block. */
export type Reader = (height: number) => Promise<StoredBlock | null>;

/** The first batch is small, so that the first result arrives quickly. */
const FIRST = 16;
const MOST = 256;

interface Piece {
  readonly from: number;
  readonly until: number;
  /** The blocks of this batch, and the size of the next batch. */
  readonly read: Promise<{ readonly blocks: readonly StoredBlock[]; readonly next: number }>;
}

/**
 * Call the reader with decreasing heights. It rejects for an unreadable block, and can still be called for the next
 * height.
 * @param above blocks at or below this height are not read
 */
export function createReader({ blocks: ask }: { readonly blocks: AskBlocks }, above = 0): Reader {
  let pieces: readonly Piece[] = [];
  /** The batch whose remaining blocks the validator does not have. */
  let lacked: Piece | null = null;

  function pieceTo(height: number, count: number): Piece {
    const from = Math.max(above, height - count) + 1;
    const read = readPiece(ask, from, height);
    // A prefetched batch may never be awaited, so avoid an unhandled rejection. A caller that awaits it still sees the
    // failure.
    read.catch(() => undefined);
    return { from, until: height, read };
  }

  return async (height) => {
    const piece = pieces.find(({ from, until }) => from <= height && height <= until) ?? pieceTo(height, FIRST);
    pieces = pieces.includes(piece) ? pieces : [piece];
    const response = await piece.read.catch(() => null);
    if (response === null) {
      // One damaged record fails the whole batch, so read this block on its own.
      pieces = [];
      return (await ask(height, 1))[0] ?? null;
    }
    const { blocks, next } = response;
    if (piece === pieces.at(-1) && piece.from > above + 1) pieces = [piece, pieceTo(piece.from - 1, next)];
    const found = blocks.find(({ header }) => header.height === height);
    if (found !== undefined || piece === lacked) return found ?? null;
    // P22: if a batch starts with blocks that are missing, its other blocks are read one by one.
    const [block] = await ask(height, 1);
    if (block === undefined) lacked = piece;
    return block ?? null;
  };
}

/** If large blocks split the batch over several responses, the next batch is made smaller. */
async function readPiece(ask: AskBlocks, from: number, until: number): Promise<Awaited<Piece["read"]>> {
  const blocks: StoredBlock[] = [];
  let responses = 0;
  for (let at = from; at <= until; responses++) {
    const some = await ask(at, until - at + 1);
    if (some.length === 0) break;
    blocks.push(...some);
    at += some.length;
  }
  const count = until - from + 1;
  return { blocks, next: responses > 1 ? Math.ceil(count / responses) : Math.min(MOST, 2 * count) };
}
