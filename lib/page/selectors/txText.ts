/** The status of a transaction, as far as the view tells it, and in a few words. */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

/** Null if none of the newest blocks lists it. For pages that have no validator to ask. */
export function finalIn({ blocks }: View, id: TxId): TxStatus | null {
  const block = blocks.find(({ txIds }) => txIds.includes(id));
  if (block === undefined) return null;
  const { height, logSize, txCount, txIds } = block;
  return { type: "final", height, index: logSize - txCount + txIds.indexOf(id) };
}

/** An expired transaction has the type `refused`, but unlike other refused transactions it may be final (P19). */
export const isExpired = (status: TxStatus): boolean => status.type === "refused" && status.code === "expired";

const EXPIRED_TEXT =
  "expired while this tab was away, but may be final. Look it up at a gateway before you submit it again.";

export function describeStatus(status: TxStatus): string {
  switch (status.type) {
    case "unknown":
      return "not known here";
    case "pooled":
      return status.own ? "waiting, submitted here" : "waiting";
    case "proposed":
      return `proposed in round ${status.round} of #${status.height}`;
    case "attested":
      return `attested in round ${status.round} of #${status.height}`;
    case "final":
      return `final, position ${status.index} in the log`;
    case "refused":
      return isExpired(status) ? EXPIRED_TEXT : `refused: ${status.detail}`;
  }
}

/** True if this tab cannot tell whether the transaction is final. */
export const isUncertain = (status: TxStatus | null): boolean =>
  status === null || status.type === "unknown" || isExpired(status);
