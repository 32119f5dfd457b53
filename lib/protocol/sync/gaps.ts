/**
 * P22: decides which blocks to request next. A node normally requests ranges of whole blocks. If it lacks many blocks,
 * it requests an outline instead. In an outline only the last block is whole, and the blocks before it are "skipped":
 * they are reduced to their transaction IDs.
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
   * The height of the checkpoint (a block that the node is configured to trust), or 0 if there is none. When sync skips
   * blocks, it stops at this height and downloads the block whole, to compare the block's ID with the trusted ID.
   */
  readonly landmark: Height;
  /**
   * Up to this height, sync requests whole blocks, and never just their transaction IDs (an outline). Sync raises this
   * height when a peer responds to an outline request with whole blocks. The value is {@link IN_ORDER} if the node
   * wants every block whole.
   */
  wholeUntil: Height;
  /** A node that lacks more blocks than this requests only their transaction IDs. Default: {@link FAR_BEHIND}. */
  farBehind?: number;
}

/** The value of `wholeUntil` that makes the validator fetch every block with its transactions, and in order. */
export const IN_ORDER = Number.MAX_SAFE_INTEGER;

/**
 * The maximum number of block ranges that sync has requested or buffered at one time. The range right after the tip may
 * be requested in addition. Each range takes at most RANGE_BYTES of memory (P23).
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
  /** The request asks for at least this many blocks, even if the peer has reported fewer. Default: 1. */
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
  // If no peer has the next block whole, end the outline at the peers' newest block. A peer must send an outline's last
  // block whole. Peers that have skipped blocks themselves may have only their newest block whole.
  const isToTip = isLacked || highest - last <= FAR_BEHIND;
  const end = isToTip ? Math.max(highest, last + OUTLINED_MIN) : highest - NEWEST_WHOLE;
  const until = landmark > last ? Math.min(landmark, end) : end;
  if (until - last < OUTLINED_MIN) return null;
  const isAsked = ranges.has(from) || [...requests.values()].some((request) => request.from === from);
  // A faulty peer may claim any height, so the count is limited to what the wire format can hold.
  const count = Math.min(until - last, REQUEST_BLOCKS_MAX);
  return isAsked ? [] : [{ from, count, least: isToTip ? OUTLINED_MIN : 1 }];
}

/** A peer may respond with only transaction IDs (an outline) if a request is for at least this many blocks. */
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
