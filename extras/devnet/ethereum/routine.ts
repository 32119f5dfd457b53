import { MESSAGE_TAG } from "@/extras/bridge/format/messages";
import { controlIn } from "@/extras/ethereum/chain/controls";
import type { Bytes } from "@/lib/base/bytes";

/** Whether the devnet sends this payload on its own: a seat's message for the bridge, or the request for an empty block. */
export const isRoutinePayload = (payload: Bytes): boolean =>
  payload[0] === MESSAGE_TAG || controlIn(payload)?.type === "mine";
