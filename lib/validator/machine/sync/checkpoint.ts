/**
 * P34: the first phase of sync for a node whose checkpoint lies above its tip. The node reads the headers from the checkpoint
 * down to its tip, and only then requests blocks. Until it has passed the checkpoint, the node takes no block because of a
 * certificate alone, and ignores consensus messages, which former validators may have signed.
 */
import type { PeerId } from "@/lib/base/peer";
import type { Header } from "@/lib/protocol/chain/header";
import { type Ancestry, ancestryFault, extendAncestry, nextSource, type Source } from "@/lib/protocol/sync/ancestry";
import { ban } from "@/lib/protocol/sync/sync";
import { HEADERS_MAX, RANGE_BLOCKS_MAX, WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import type { Headers, Range } from "@/lib/protocol/wire/message";
import { type Context, neighbours, sendTo } from "@/lib/validator/machine/state/context";
import { isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** Returns the ancestry while it does not reach down to the tip; otherwise null. */
export const openAncestry = ({ ancestry, core }: NodeState): Ancestry | null =>
  ancestry !== null && ancestry.lowest.height > core.tip.height ? ancestry : null;

/** Runs after every input: requests the next headers, and frees the IDs when backfill no longer needs them. */
export function pumpAncestry(context: Context): void {
  const { node, now } = context;
  if (node.ancestry === null) return;
  const { missing, isStale } = node.history.backfill;
  if (!isBelowCheckpoint(node) && missing === null && !isStale) node.ancestry = null;
  const ancestry = openAncestry(node);
  const peers = neighbours(context).filter((peer) => !node.sync.banned.has(peer));
  const next = ancestry && nextSource(ancestry, peers, now.monotonicMs);
  if (!ancestry || !next) return;
  const [peer, source] = next;
  const needed = ancestry.lowest.height;
  const servesHeaders = (node.peers.get(peer)?.level ?? 0) >= WIRE_LEVEL.headers;
  const from = Math.max(node.core.tip.height, needed - (servesHeaders ? HEADERS_MAX : source.span)) + 1;
  source.request = { from, needed };
  source.askedAtMs = now.monotonicMs;
  // A range ends with a block that has a certificate, so the request reaches beyond the needed block.
  if (servesHeaders) sendTo(context, [peer], { type: "wantHeaders", from, count: needed - from + 1 });
  else sendTo(context, [peer], { type: "wantRange", from, count: RANGE_BLOCKS_MAX });
}

/** True if the message answers a request of {@link pumpAncestry}. */
export const isAncestryResponse = (node: NodeState, peer: PeerId, { from }: Headers | Range): boolean =>
  openAncestry(node)?.sources.get(peer)?.request?.from === from;

export function onAncestryResponse(context: Context, peer: PeerId, response: Headers | Range): void {
  const { node, out } = context;
  const ancestry = openAncestry(node);
  const source = ancestry?.sources.get(peer);
  if (!ancestry || !source?.request || source.request.from !== response.from) return;
  const { needed } = source.request;
  source.request = null;
  const headers = response.type === "headers" ? response.headers : response.blocks.map(({ header }) => header);
  if (headers.length === HEADERS_MAX) source.pageMs = context.now.monotonicMs - source.askedAtMs;
  const learned = extendAncestry(ancestry, headers);
  if (typeof learned === "object") {
    ancestry.sources.delete(peer);
    ban(node.sync, peer);
    out.push({ type: "blame", peer, rejection: learned });
    return;
  }
  // Another peer may have been quicker with the needed header.
  const hasHelped = learned > 0 || (needed > ancestry.lowest.height && headers.some(({ height }) => height === needed));
  source.hasFailed = !hasHelped && (response.type === "headers" || needed === response.from);
  // A peer that has sent a full page keeps its turn, so silent peers and peers of level 0 delay only the first page.
  if (learned === HEADERS_MAX) source.askedAtMs = 0;
  if (response.type === "range") source.span = nextSpan(source, hasHelped, needed - response.from + 1, headers);
  if (node.joining.trial !== null) node.joining.trial.headers += learned;
  const { height, id } = node.core.tip;
  const rejection = ancestryFault(ancestry, height, id);
  if (rejection !== undefined) out.push({ type: "wrongChain", rejection });
}

/** A range that did not reach the needed block was too large, crossed a set change, or began at a block that the peer lacks. */
function nextSpan({ span }: Source, hasHelped: boolean, asked: number, got: readonly Header[]): number {
  if (hasHelped) return Math.min(RANGE_BLOCKS_MAX, 2 * span);
  return Math.max(1, got.length === 0 ? Math.floor(asked / 2) : Math.min(got.length, asked - got.length));
}
