/**
 * P22: routes sync messages. A peer's request for blocks goes to the runtime, and a peer's response goes to the part of
 * sync that has requested it.
 */
import type { PeerId } from "@/lib/base/peer";
import { isPrunable } from "@/lib/protocol/chain/features";
import { isAwaited } from "@/lib/protocol/sync/sync";
import type { Anchor, BlockMessage, Headers, Outline, Range } from "@/lib/protocol/wire/message";
import type { Context } from "@/lib/validator/machine/state/context";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { onRange } from "./catchUp";
import { isAncestryResponse, onAncestryResponse } from "./checkpoint";
import { isHistoryResponse, onHistoryResponse } from "./historyJob";
import { isAnchorResponse, onAnchor } from "./join";

type SyncMessage = Exclude<BlockMessage, { type: "wantBlock" | "block" }>;

export function onSyncMessage(context: Context, peer: PeerId, message: SyncMessage): void {
  const { node, out } = context;
  switch (message.type) {
    case "wantRange":
      return void out.push({ ...message, type: "serveRange", to: peer });
    case "wantHeaders":
      return void out.push({ ...message, type: "serveRange", to: peer, headersOnly: true });
    case "wantAnchor":
      return void out.push({ ...message, type: "serveRange", to: peer, tipHeight: node.core.tip.height });
    case "anchor":
      return onAnchor(context, peer, message);
    case "outline":
      return onRange(context, peer, message);
    case "headers":
    case "range":
      if (isPrunable(node.table.params) && message.prunedBelow > 0)
        node.joining.prunedBelow.set(peer, message.prunedBelow);
      if (message.type === "headers") return onAncestryResponse(context, peer, message);
      return (isHistoryResponse(node, peer, message) ? onHistoryResponse : onRange)(context, peer, message);
  }
}

/** True if the node waits for this response. */
export function isRequested(node: NodeState, peer: PeerId, message: Range | Outline | Anchor | Headers): boolean {
  if (message.type === "anchor") return isAnchorResponse(node, peer, message);
  if (message.type === "headers") return isAncestryResponse(node, peer, message);
  return isAwaited(node.sync, peer, message) || isHistoryResponse(node, peer, message);
}
