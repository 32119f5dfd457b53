/** Encodes and decodes messages between hosts, and estimates their size. */

import { Violation } from "@/extras/simulator/oracle/state";
import { count, type Host, mark, type World } from "@/extras/simulator/world/world";
import { AssertionError } from "@/lib/base/assert";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { type Wire, wireOf } from "@/lib/protocol/wire/codec";
import { MESSAGE_BYTES_MAX } from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";

const wires = new WeakMap<ChainConfig, Wire>();

export function wireFor(table: ChainConfig): Wire {
  const wire = wires.get(table) ?? wireOf(table);
  wires.set(table, wire);
  return wire;
}

export const encodedSizeOf = ({ table }: World, message: WireMessage): number => wireFor(table).encode(message).length;

/**
 * The message as the receiver decodes it; null if it cannot be encoded or decoded. A liar's messages are encoded in
 * every tier, because the validator relies on the codec to reject malformed messages. In a run with boundary values
 * all messages are encoded, because a correct host may repeat such a value.
 */
export function throughWire(world: World, from: Host, message: WireMessage): WireMessage | null {
  if (world.config.tier === "symbolic" && from.behaviours.length === 0 && !world.config.boundaries) return message;
  const wire = wireFor(world.table);
  const bytes = encoded(wire, from, message);
  if (bytes === null) return null;
  count(world, "bytes", bytes.length);
  const decoded = wire.decode(bytes);
  if (decoded.ok) return decoded.value;
  if (!from.liar)
    throw new Violation(
      "S6",
      `host ${from.index} sent a ${message.type} that nobody can read: ${decoded.error.detail}`,
    );
  mark(world, "an unreadable message was refused");
  return null;
}

/** Null if a liar's message has no encoding. */
function encoded(wire: Wire, from: Host, message: WireMessage): Uint8Array | null {
  try {
    const bytes = wire.encode(message);
    if (bytes.length <= MESSAGE_BYTES_MAX) return bytes;
  } catch (cause) {
    if (!from.liar) throw cause;
    return null;
  }
  throw new AssertionError(`host ${from.index} made a ${message.type} of more than ${MESSAGE_BYTES_MAX} bytes`);
}

const SIGNED_BYTES = 110;
const HEADER_BYTES = 220;

/** Estimates the encoded size, for the bandwidth limit and for statistics. */
export function byteSizeOf(message: WireMessage): number {
  switch (message.type) {
    case "vote":
    case "commitment":
    case "evidence":
      return 2 * SIGNED_BYTES;
    case "certificate":
      return 64 * (message.certificate.signers.length + 1);
    case "proposal":
      return HEADER_BYTES + 3 * SIGNED_BYTES + 32 * message.bundle.txIds.length;
    case "status":
      return 64 * (message.status.tipCertificate?.signers.length ?? 1) + 2 * SIGNED_BYTES;
    case "transactions":
      return message.txs.reduce((sum, tx) => sum + 20 + tx.payload.length, 1);
    case "announce":
    case "want":
      return 32 * message.ids.length;
    case "block":
      return HEADER_BYTES + 32 * message.txIds.length;
    case "range":
      return message.blocks.reduce((sum, { body }) => sum + 2 * HEADER_BYTES + 300 * body.length, 1);
    case "outline":
      return 2 * HEADER_BYTES + 44 * message.skipped.ids.length + 300 * message.last.body.length;
    case "anchor":
      return 4 * HEADER_BYTES * (message.steps.length + 1) + 300 * (message.start?.block.body.length ?? 0);
    case "headers":
      return HEADER_BYTES * message.headers.length + 1;
    case "executor":
      return message.bytes.length;
    case "ask":
    case "approval":
      return 3 * SIGNED_BYTES;
    case "hello":
    case "standing":
    case "submitter":
    case "invite":
    case "wantBlock":
    case "wantRange":
    case "wantAnchor":
    case "wantHeaders":
    case "level":
    case "upgrade":
      return SIGNED_BYTES;
  }
}
