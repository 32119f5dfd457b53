/**
 * P40: on an amended table, the seed of a block that changes the set commits to the parameters after that block. A header has no
 * field for them, and its version is fixed by the genesis.
 */
import { fromHex } from "@/lib/base/bytes";
import { idOf, type Seed } from "./ids";
import { pack } from "./packing";
import type { Params } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

/** Hexadecimal digits of the three parts. */
const DIGITS = { seed: 24, mark: 16, params: 24 };

/** The part of a seed that a stamp keeps. */
export const stemOf = (seed: Seed): string => seed.slice(0, DIGITS.seed);

const marked = (seed: Seed): string =>
  stemOf(seed) + idOf("rt/stamped/v1", fromHex(stemOf(seed))).slice(0, DIGITS.mark);

export const isStamped = (seed: Seed): boolean => seed.startsWith(marked(seed));

/** @param params undefined leaves the seed as it is */
export function stamped(seed: Seed, params: Params | undefined): Seed {
  if (params === undefined) return seed;
  const hash = idOf("rt/stamp/v1", fromHex(stemOf(seed)), pack(unboundedParamsPart, params));
  return (marked(seed) + hash.slice(0, DIGITS.params)) as Seed;
}

/** Whether the seed of a block that changes the set proves these amended parameters, or that there are none. */
export const provesParams = (seed: Seed, params: Params | undefined): boolean =>
  params === undefined ? !isStamped(seed) : stamped(seed, params) === seed;
