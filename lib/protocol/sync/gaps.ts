/**
 * P22: decides which blocks to request next: ranges of blocks with their transactions, or an outline if many blocks are
 * missing. An outline skips blocks: it has only their transaction IDs, and then one last block with its transactions.
 */
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import { RANGE_BLOCKS_MAX, REQUEST_BLOCKS_MAX } from "@/lib/protocol/wire/limits";
import type { Outline, Range, RangeBlock } from "@/lib/protocol/wire/message";

/** Which blocks the peers have, which blocks were requested, and which blocks have arrived. */
export interface Coverage {
  /** The highest final height that each peer has reported, possibly unproven (P33). Use it only to choose a peer. */
  readonly heads: Map<PeerId, Height>;
  readonly requests: Map<PeerId, Request>;
  /** Ranges that have arrived and wait for the blocks before them, by first height. */
  readonly ranges: Map<Height, Arrived>;
}

export interface Request {
  readonly from: Height;
  readonly count: number;
  readonly askedAtMs: number;
}

export interface Arrived {
  readonly peer: PeerId;
  readonly range: Range | Outline;
}

/** Limits which blocks sync may skip. To skip blocks, sync downloads only their transaction IDs (an outline). */
export interface Reach {
  /**
   * The height of the checkpoint (a block that the node is configured to trust), or 0 if there is none. No outline
   * skips this block, because the node must compare the block's ID with the trusted ID.
   */
  readonly landmark: Height;
  /**
   * Blocks up to this height are requested with their transactions, and never as an outline. Sync raises this height
   * when it has asked a peer for an outline, and the peer has sent ordinary blocks instead. The value is
   * {@link IN_ORDER} if the node wants every block.
   */
  wholeUntil: Height;
  /** A validator that lacks more blocks than this asks for an outline. Default: {@link FAR_BEHIND}. */
  farBehind?: number;
}

/** The value of `wholeUntil` that makes the validator fetch every block with its transactions, and in order. */
export const IN_ORDER = Number.MAX_SAFE_INTEGER;

/**
 * The maximum number of ranges that are requested or buffered, not counting the range right after the tip. Each range
 * takes at most RANGE_BYTES of memory (P23).
 */
const RANGES_AHEAD_MAX = 6;
/**
 * The number of blocks that all parallel range requests can cover together. A validator that is further behind than
 * this asks for an outline, which has only the blocks' transaction IDs.
 */
export const FAR_BEHIND = (RANGES_AHEAD_MAX + 1) * RANGE_BLOCKS_MAX;

export interface Gap {
  readonly from: Height;
  readonly count: number;
  /** The minimum number of blocks to request, even from a peer that has fewer. Default: 1. */
  readonly least?: number;
}

/** The number of heights that a range or an outline covers. */
export const countIn = (range: Range | Outline): number =>
  range.type === "range" ? range.blocks.length : range.last.header.height - range.from + 1;

/** Returns the blocks that come with their transactions: all blocks of a range, or the last block of an outline. */
export const blocksOf = (range: Range | Outline): readonly RangeBlock[] =>
  range.type === "range" ? range.blocks : [range.last];

/**
 * The number of newest blocks that a node fetches with their transactions, even if it fetches only the transaction IDs
 * of the older blocks (an outline). Users are most likely to look at the newest blocks.
 */
const NEWEST_WHOLE = RANGE_BLOCKS_MAX;

/**
 * Decides whether to skip the blocks after height `last`, by requesting only their transaction IDs (an outline).
 * Returns the heights to request, or an empty list if they were already requested. Returns null if the node should
 * request the blocks with their transactions instead.
 */
export function outlineGaps(
  {
    heads,
    requests,
    ranges,
    wholeUntil,
    landmark,
    lacked,
    farBehind = FAR_BEHIND,
  }: Coverage & Reach & { readonly lacked: Height },
  last: Height,
): Gap[] | null {
  const highest = Math.max(last, ...heads.values());
  const from = last + 1;
  const isLacked = lacked === from && highest > last;
  if ((highest - last <= farBehind && !isLacked) || last < wholeUntil) return null;
  // If no peer can serve the next block (`isLacked`), request an outline that ends at the peers' newest block. An
  // outline's last block must come with its transactions. The peers may have skipped blocks themselves, so their newest
  // block may be the only one whose transactions they have.
  const isToTip = isLacked || highest - last <= FAR_BEHIND;
  const end = isToTip ? Math.max(highest, last + OUTLINED_MIN) : highest - NEWEST_WHOLE;
  const until = landmark > last ? Math.min(landmark, end) : end;
  if (until - last < OUTLINED_MIN) return null;
  const isAsked = ranges.has(from) || [...requests.values()].some((request) => request.from === from);
  // A faulty peer may claim any height, so the count is limited to what the wire format can hold.
  const count = Math.min(until - last, REQUEST_BLOCKS_MAX);
  return isAsked ? [] : [{ from, count, least: isToTip ? OUTLINED_MIN : 1 }];
}

/** The smallest request, in blocks, to which a peer may respond with an outline (only the blocks' transaction IDs). */
const OUTLINED_MIN = RANGE_BLOCKS_MAX + 1;

export function gaps({ heads, requests, ranges }: Coverage, tipHeight: Height): Gap[] {
  const highest = Math.max(tipHeight, ...heads.values());
  const covered = [
    ...[...requests.values()].map(({ from, count }) => ({ from, count })),
    ...[...ranges].map(([from, { range }]) => ({ from, count: countIn(range) })),
  ]
    .filter(({ from, count }) => from + count > tipHeight + 1)
    .sort((a, b) => a.from - b.from);
  const open: Gap[] = [];
  let from = tipHeight + 1;
  // `RANGES_AHEAD_MAX` does not apply to the range right after the tip, because all other ranges wait for that range.
  const hasRoom = (): boolean => from === tipHeight + 1 || open.length + covered.length < RANGES_AHEAD_MAX;
  for (const part of [...covered, { from: highest + 1, count: 0 }]) {
    while (from < part.from && hasRoom()) {
      const count = Math.min(RANGE_BLOCKS_MAX, part.from - from);
      open.push({ from, count });
      from += count;
    }
    from = Math.max(from, part.from + part.count);
  }
  return open;
}
