/**
 * P34: tracks which blocks are ancestors of the checkpoint, a block that the node is configured to trust. The node
 * cannot rely on certificates for blocks below the checkpoint, because former validators could sign forged blocks at
 * their old heights. Instead the node downloads the headers from the checkpoint downwards, and follows their parent
 * IDs. This file keeps those IDs, and chooses the peer to ask for the next headers. The state is plain data.
 */

import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { doubled } from "@/lib/base/doubled";
import type { PeerId } from "@/lib/base/peer";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, SetHash } from "@/lib/protocol/chain/ids";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";

export interface Ancestry {
  readonly checkpoint: Checkpoint;
  /** The lowest block whose ID is known. The node reads the header of this block next. */
  lowest: Checkpoint;
  /**
   * The IDs of the blocks above `lowest`, one page per response, highest page first. The list needs no size limit: each
   * block takes only 32 bytes, and no peer can add a block of another chain.
   */
  readonly pages: { readonly from: Height; readonly ids: Bytes }[];
  /** The hash of the validator set in effect after the checkpoint block; null until that block's header arrives. */
  seatsAfter: SetHash | null;
  readonly sources: Map<PeerId, Source>;
}

export interface Source {
  /**
   * The node's unanswered request to this peer, if any. `from` is the lowest requested height. `needed` was the height
   * of `Ancestry.lowest` when the node sent the request.
   */
  request: { readonly from: Height; readonly needed: Height } | null;
  /**
   * When the peer was last asked. The peer with the earliest time is asked first. A new peer starts with the current
   * time, so a peer cannot jump the queue by reconnecting.
   */
  askedAtMs: number;
  /** True if the peer's last response lacked the needed header, or never came. */
  hasFailed: boolean;
  /** How long the peer took to send its last full page of headers; 0 if it has sent no full page. */
  pageMs: number;
}

const ID_BYTES = 32;
/** The wait before a second peer is asked for the same header. Each further request doubles the wait. */
const SECOND_ASKED_MS = 1_000;
/** The minimum time between two requests to a peer that has failed. */
const PAUSE_MS = 5_000;
/** After this time a request counts as lost. A late response to it is accepted until the peer is asked again. */
const TIMEOUT_MS = 30_000;

export const createAncestry = (checkpoint: Checkpoint): Ancestry => ({
  checkpoint,
  lowest: checkpoint,
  pages: [],
  seatsAfter: null,
  sources: new Map(),
});

/** The ID of the checkpoint or of its ancestor at this height; null if that ID is not known. */
export function ancestorAt(ancestry: Ancestry | null, height: Height): BlockId | null {
  if (ancestry === null || height > ancestry.checkpoint.height) return null;
  if (height === ancestry.lowest.height) return ancestry.lowest.blockId;
  const page = ancestry.pages.find(({ from }) => from <= height);
  if (page === undefined) return null;
  const at = ID_BYTES * (height - page.from);
  return toHex(page.ids.subarray(at, at + ID_BYTES)) as BlockId;
}

/**
 * Returns a rejection if the checkpoint's ancestor at this height is not the block `blockId`. Returns undefined if the
 * IDs match, or if the ancestor's ID is not known.
 */
export function validateAncestry(ancestry: Ancestry | null, height: Height, blockId: BlockId): Rejection | undefined {
  const known = ancestorAt(ancestry, height);
  return known === null || known === blockId
    ? undefined
    : reject("wrong-chain", `got block ${blockId} at height ${height}, but the checkpoint's chain has ${known}`);
}

/**
 * Extends the list of the checkpoint's ancestors downwards. Starts at the header of the lowest known ancestor, and
 * follows the parent IDs through `headers`.
 * @param headers consecutive headers, lowest first; those above the lowest known block are ignored
 * @returns how many headers were new, or a rejection if the headers are of another chain
 */
export function extendAncestry(ancestry: Ancestry, headers: readonly Header[]): number | Rejection {
  const top = headers.findIndex(({ height }) => height === ancestry.lowest.height);
  if (top < 0) return 0;
  const ids = new Uint8Array(ID_BYTES * (top + 1));
  let { lowest } = ancestry;
  for (let at = top; at >= 0; at--) {
    const header = headers[at] as Header;
    if (blockIdOf(header) !== lowest.blockId || header.height !== lowest.height)
      return reject("wrong-chain", `got a header for height ${lowest.height} that does not lead to the checkpoint`);
    ids.set(fromHex(lowest.blockId), ID_BYTES * at);
    lowest = { height: header.height - 1, blockId: header.parentId };
  }
  if (ancestry.pages.length === 0) ancestry.seatsAfter = (headers[top] as Header).seatsAfter;
  ancestry.pages.push({ from: lowest.height + 1, ids });
  ancestry.lowest = lowest;
  return top + 1;
}

/**
 * Returns the peer to ask for headers now, if any. The peers take turns. If a response is late, the node asks the next
 * peer too, so a faulty peer cannot stall the download. A faulty peer can only delay each request to an honest peer.
 * The delay is about a second, or twice the honest peer's `pageMs` if that is longer.
 * @param peers the peers that may be asked; all others are forgotten
 */
export function nextSource(
  { sources, lowest }: Ancestry,
  peers: readonly PeerId[],
  nowMs: number,
): readonly [PeerId, Source] | null {
  for (const peer of sources.keys()) if (!peers.includes(peer)) sources.delete(peer);
  for (const peer of peers)
    if (!sources.has(peer)) sources.set(peer, { request: null, askedAtMs: nowMs, hasFailed: false, pageMs: 0 });
  const isWaiting = ({ request, askedAtMs }: Source): boolean => request !== null && nowMs - askedAtMs < TIMEOUT_MS;
  for (const source of sources.values()) source.hasFailed ||= source.request !== null && !isWaiting(source);
  const waiting = [...sources.values()].filter(
    (source) => isWaiting(source) && source.request?.needed === lowest.height,
  );
  const lastAskedMs = Math.max(...waiting.map(({ askedAtMs }) => askedAtMs));
  if (nowMs - lastAskedMs < doubled(SECOND_ASKED_MS, Number.POSITIVE_INFINITY, waiting.length - 1)) return null;
  const free = [...sources].filter(
    ([, source]) => !isWaiting(source) && (!source.hasFailed || nowMs - source.askedAtMs >= PAUSE_MS),
  );
  // Ask another peer only after the latest request has waited twice that peer's `pageMs`. On a slow link, the late
  // response is probably still in transit, so a second request helps only if its peer is quicker.
  const quicker = free.filter(([, { pageMs }]) => nowMs - lastAskedMs >= 2 * pageMs);
  return quicker.sort(([, a], [, b]) => a.askedAtMs - b.askedAtMs)[0] ?? null;
}

/** True if there are peers, and every one of them has failed to deliver the next header. */
export const isAncestryUnserved = ({ sources }: Ancestry): boolean =>
  sources.size > 0 && [...sources.values()].every(({ hasFailed }) => hasFailed);
