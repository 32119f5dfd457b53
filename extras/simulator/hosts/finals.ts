/**
 * Reads a host's final blocks from its disk or from its pending writes, because the next height does not wait for the
 * disk (P12).
 */

import type { Host } from "@/extras/simulator/world/world";
import type { Height } from "@/lib/protocol/chain/ids";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { blockIn, blocksIn } from "@/lib/validator/storage/tables";

export const finalIn = ({ disk, writes }: Host, height: Height): FinalBlock | null =>
  blockIn(disk, height) ??
  writes.flatMap(({ batch }) => batch.final?.blocks ?? []).find(({ header }) => header.height === height) ??
  null;

export function finalsIn(host: Host, from: Height, countMax: number, bytesMax: number): FinalBlock[] {
  const found = blocksIn(host.disk, from, countMax, bytesMax);
  for (let height = from + found.length; height < from + countMax; height++) {
    const block = blockIn(host.disk, height) === null ? finalIn(host, height) : null;
    if (block === null) break;
    found.push(block);
  }
  return found;
}
