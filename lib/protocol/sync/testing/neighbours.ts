/** Test support for sync: peers with blocks, and the requests that they get. */
import type { PeerId } from "@/lib/base/peer";
import type { Height } from "@/lib/protocol/chain/ids";
import { sampleHeader, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { createSync, type Due, noteHead, requestsDue, type Sync } from "@/lib/protocol/sync/sync";
import type { Range, RangeBlock } from "@/lib/protocol/wire/message";

const header = sampleHeader(seededDraw(1));

export const peer = (name: string): PeerId => name as PeerId;

/** A range of `count` blocks from this height on, each with this body. */
export const rangeOf = (from: Height, count: number, body: RangeBlock["body"] = []): Range => ({
  type: "range",
  from,
  blocks: Array.from({ length: count }, (_, i) => ({
    header: { ...header, height: from + i },
    body,
    certificate: null,
  })),
  prunedBelow: 0,
});

/** Formats each request as "peer from+count". */
export const written = (requests: readonly Due[]): string[] =>
  requests.map(({ to, from, count }) => `${to} ${from}+${count}`);

/** The requests that are due now. */
export const due = (sync: Sync, tip: Height, nowMs = 0): string[] => written(requestsDue(sync, tip, nowMs));

/** Creates a sync state in which each named peer has proven the given height. */
export function syncWith(heads: Readonly<Record<string, Height>>): Sync {
  const sync = createSync();
  for (const [name, height] of Object.entries(heads)) noteHead(sync, peer(name), height);
  return sync;
}
