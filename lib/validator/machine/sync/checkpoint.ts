/**
 * P34: the first phase of sync for a node whose trusted checkpoint lies above its tip. The node downloads the headers
 * from the checkpoint down to its tip, and only then requests blocks. The IDs of these headers form the ancestry.
 *
 * Until the node has passed the checkpoint, it ignores consensus messages and accepts no block on a certificate alone.
 * Former validators may have signed those messages and certificates.
 */
import type { PeerId } from "@/lib/base/peer";
import { type Ancestry, extendAncestry, nextSource, validateAncestry } from "@/lib/protocol/sync/ancestry";
import { ban } from "@/lib/protocol/sync/sync";
import { HEADERS_MAX } from "@/lib/protocol/wire/limits";
import type { Headers } from "@/lib/protocol/wire/message";
import { type Context, neighbours, sendTo } from "@/lib/validator/machine/state/context";
import { isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/**
 * Returns the ancestry (the block IDs from the trusted checkpoint downwards) while it is still being downloaded.
 * Returns null once the ancestry reaches down to the node's tip, or if there is no ancestry.
 */
export const openAncestry = ({ core, catchUp }: NodeState): Ancestry | null =>
  catchUp.ancestry !== null && catchUp.ancestry.lowest.height > core.tip.height ? catchUp.ancestry : null;

/**
 * Runs after every input, and requests the next page of headers below the trusted checkpoint. The block IDs from those
 * headers are kept in `ancestry`. This function frees them once the node has reached the checkpoint and has backfilled
 * all skipped blocks.
 */
export function pumpAncestry(context: Context): void {
  const { node, now } = context;
  if (node.catchUp.ancestry === null) return;
  const { missing, isStale } = node.history.backfill;
  if (!isBelowCheckpoint(node) && missing === null && !isStale) node.catchUp.ancestry = null;
  const ancestry = openAncestry(node);
  const peers = neighbours(context).filter((peer) => !node.sync.banned.has(peer));
  const next = ancestry && nextSource(ancestry, peers, now.monotonicMs);
  if (!ancestry || !next) return;
  const [peer, source] = next;
  const needed = ancestry.lowest.height;
  const from = Math.max(node.core.tip.height, needed - HEADERS_MAX) + 1;
  source.request = { from, needed };
  source.askedAtMs = now.monotonicMs;
  sendTo(context, [peer], { type: "wantHeaders", from, count: needed - from + 1 });
}

/** True if the message answers a request of {@link pumpAncestry}. */
export const isAncestryResponse = (node: NodeState, peer: PeerId, { from }: Headers): boolean =>
  openAncestry(node)?.sources.get(peer)?.request?.from === from;

export function onAncestryResponse(context: Context, peer: PeerId, response: Headers): void {
  const { node, out } = context;
  const ancestry = openAncestry(node);
  const source = ancestry?.sources.get(peer);
  if (!ancestry || !source?.request || source.request.from !== response.from) return;
  const { needed } = source.request;
  source.request = null;
  const { headers } = response;
  if (headers.length === HEADERS_MAX) source.pageMs = context.now.monotonicMs - source.askedAtMs;
  const learned = extendAncestry(ancestry, headers);
  if (typeof learned === "object") {
    ancestry.sources.delete(peer);
    ban(node.sync, peer);
    out.push({ type: "blame", peer, rejection: learned });
    return;
  }
  // A response with the needed header counts as useful even if another peer delivered that header first.
  const hasHelped = learned > 0 || (needed > ancestry.lowest.height && headers.some(({ height }) => height === needed));
  source.hasFailed = !hasHelped;
  // If the peer has sent a full page of new headers, move it to the front of the queue, so that it is asked again. The
  // node thus stays with a working peer, and does not wait for unresponsive peers before every page.
  if (learned === HEADERS_MAX) source.askedAtMs = 0;
  if (node.joining.trial !== null) node.joining.trial.headers += learned;
  const { height, id } = node.core.tip;
  const rejection = validateAncestry(ancestry, height, id);
  if (rejection !== undefined) out.push({ type: "wrongChain", rejection });
}
