/** Looks up the validator set of a height, among the sets that the oracle has derived from final blocks (sets.ts). */

import type { Host, World } from "@/extras/simulator/world/world";
import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { Oracle, SetBook } from "./state";

/** The validator set that decides a height. For a height beyond the final blocks, this is the latest set. */
export function setAt({ sets }: Oracle, height: Height): SetBook {
  for (let i = sets.length - 1; i > 0; i--) if ((sets[i] as SetBook).from <= height) return sets[i] as SetBook;
  return sets[0] as SetBook;
}

export const latestSet = ({ sets }: Oracle): SetBook => sets.at(-1) as SetBook;

/** The set with which the host decides its next height. */
export const setOf = ({ oracle }: World, { node, disk }: Host): SetBook =>
  setAt(oracle, (node?.core.tip.height ?? disk.blocks.length) + 1);

export const paramsAt = ({ oracle }: World, height: Height): Params => setAt(oracle, height).params;

/** How many seats decide a height. */
export const sizeAt = ({ oracle }: World, height: Height): number => setAt(oracle, height).keys.length;

/** Bit mask of the seats that are faulty at a height. */
export const faultyAt = ({ oracle }: World, height: Height): number => faultyIn(oracle, setAt(oracle, height));

export function faultyIn({ faulty }: Oracle, { keys }: SetBook): number {
  let mask = 0;
  if (faulty !== 0) for (const [seat, key] of keys.entries()) if ((faulty >> key) & 1) mask |= 1 << seat;
  return mask;
}

/** The key index of the validator in this seat at a height; undefined if there is no such seat. */
export const keyAt = ({ oracle }: World, height: Height, seat: Seat): number | undefined =>
  setAt(oracle, height).keys[seat];

/** The host's seat at a height; −1 if it has none. */
export const seatAt = ({ oracle }: World, height: Height, { key }: Pick<Host, "key">): Seat =>
  key === null ? -1 : setAt(oracle, height).keys.indexOf(key);
