/**
 * P22: a range is accepted on its last certificate alone. A faulty observer can therefore omit or forge the others, and the
 * receiver stores blocks that it cannot prove to a client.
 */
import { RECEIPT_HEADERS_MAX } from "@/extras/simulator/oracle/ownCodec";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { RangeBlock, WireMessage } from "@/lib/protocol/wire/message";
import { injectFault } from "./draws";

/** The message that the host sends in place of this one. */
export function withFalseRanges(world: World, { index, observerFaults }: Host, message: WireMessage): WireMessage {
  if (message.type !== "range" || message.blocks.length < 2) return message;
  const fault = observerFaults.find((it) => it === "inner certificates omitted" || it === "inner certificates forged");
  if (fault === undefined || !injectFault(world, fault, `host ${index} at ${world.nowMs}`)) return message;
  const { blocks } = message;
  if (blocks.length > RECEIPT_HEADERS_MAX) mark(world, "a range longer than a receipt had no valid inner certificate");
  const spoil = ({ certificate, ...block }: RangeBlock): RangeBlock => ({
    ...block,
    certificate:
      certificate === null || fault === "inner certificates omitted"
        ? null
        : { ...certificate, signatures: certificate.signatures.map(() => new Uint8Array(64)) },
  });
  return { ...message, blocks: [...blocks.slice(0, -1).map(spoil), ...blocks.slice(-1)] };
}
