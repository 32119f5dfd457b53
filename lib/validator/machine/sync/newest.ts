/**
 * P22: verifies the chain's newest blocks while this node is far behind, so that the UI can show them during catch-up.
 */

import type { PeerId } from "@/lib/base/peer";
import { validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import { eraOf } from "@/lib/protocol/chain/era";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { noteNewest } from "@/lib/protocol/sync/newest";
import type { Range } from "@/lib/protocol/wire/message";
import { type Context, trace } from "@/lib/validator/machine/state/context";
import type { NewestBlocks } from "@/lib/validator/machine/state/state";

/**
 * Checks that the received headers form a chain, and asks the runtime to verify the last certificate. If a check fails,
 * this node ignores the response. It does not penalize the peer, because an honest peer's certificate may come from a
 * newer validator set that this node does not know yet (P33).
 */
export function examineNewest({ node, out }: Context, peer: PeerId, { from, blocks }: Range): void {
  const headers = blocks.map(({ header }) => ({ blockId: blockIdOf(header), header }));
  const [last, certificate] = [headers.at(-1), blocks.at(-1)?.certificate];
  const isChain = headers.every(
    ({ header }, i) => header.height === from + i && (i === 0 || header.parentId === headers[i - 1]?.blockId),
  );
  if (!last || !certificate || !isChain || certificate.blockId !== last.blockId) return;
  // P33: this node can verify only certificates of the validator set that it knows. If the last header names another
  // set, the set has changed since this node's tip, so ignore the blocks.
  if (last.header.seatsAfter !== node.table.setHash) return;
  if (certificate.height !== last.header.height || validateCertificate(certificate, node.table) !== undefined) return;
  node.catchUp.newest = { peer, from, headers, certificate };
  out.push({ type: "verifyRange", peer, from, checks: signatureChecks(votesIn(certificate), node.table) });
}

export function onNewestVerified(context: Context, { headers, certificate }: NewestBlocks, valid: boolean): void {
  const { node } = context;
  node.catchUp.newest = null;
  if (!valid || eraOf(certificate.round) < node.sync.era) return;
  noteNewest(node.sync, certificate.height);
  trace(context, { type: "newest", headers, certificate });
}
