/**
 * P40: once a table's parameters have been amended, each block that changes the validator set must also commit to the
 * next parameters. A header has no field for them, and no field can be added, because the genesis fixes the header's
 * version. So a hash of the parameters replaces the end of the header's random seed (`seedAfter`). Such a seed is
 * "stamped".
 */
import { fromHex } from "@/lib/base/bytes";
import { idOf, type Seed } from "./ids";
import { pack } from "./packing";
import type { Params } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

/**
 * A stamped seed has three parts, whose lengths are given here in hexadecimal digits:
 * - `seed`: the start of the original seed.
 * - `mark`: a hash of that start. `isStamped` recognizes a stamped seed by it.
 * - `params`: a hash of the parameters.
 */
const DIGITS = { seed: 24, mark: 16, params: 24 };

/** Returns the start of a seed, which is the part that {@link stamped} does not overwrite. */
export const stemOf = (seed: Seed): string => seed.slice(0, DIGITS.seed);

const marked = (seed: Seed): string =>
  stemOf(seed) + idOf("rt/stamped/v1", fromHex(stemOf(seed))).slice(0, DIGITS.mark);

export const isStamped = (seed: Seed): boolean => seed.startsWith(marked(seed));

/**
 * Returns the seed with its end replaced by a marker and a hash of `params` (see {@link DIGITS}). If `params` is
 * undefined, returns the seed unchanged.
 */
export function stamped(seed: Seed, params: Params | undefined): Seed {
  if (params === undefined) return seed;
  const hash = idOf("rt/stamp/v1", fromHex(stemOf(seed)), pack(unboundedParamsPart, params));
  return (marked(seed) + hash.slice(0, DIGITS.params)) as Seed;
}

/**
 * True if `seed`, from a block that changes the validator set, contains the hash of `params` (is "stamped" with them).
 * For a table that was never amended, `params` is undefined, and the result is true if the seed is not stamped at all.
 */
export const provesParams = (seed: Seed, params: Params | undefined): boolean =>
  params === undefined ? !isStamped(seed) : stamped(seed, params) === seed;
