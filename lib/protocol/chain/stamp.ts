/**
 * P40: stamps a block's random seed, `seedAfter`. Stamping replaces the end of the seed with a hash of the chain's
 * parameters.
 *
 * Once a table's parameters have been amended, each block that changes the validator set must also commit to the
 * parameters of the next set. The hash goes into the seed because the genesis fixes the header's format, and that
 * format has no field for the hash.
 */
import { fromHex } from "@/lib/base/bytes";
import { idOf, type Seed } from "./ids";
import { pack } from "./packing";
import type { Params } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

/**
 * A "stamped" seed is a block's random seed whose end has been replaced by a hash of the chain's parameters. It has
 * three parts, whose lengths are given here in hexadecimal digits:
 * - `seed`: the start of the original seed.
 * - `mark`: a hash of the `seed` part. `isStamped` checks this hash to tell a stamped seed from an ordinary one.
 * - `params`: the hash of the parameters.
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
 * Checks that a block which changes the validator set commits to the parameters `params`. Returns true if the block's
 * `seed` ends with the hash of `params`.
 *
 * If the table's parameters were never amended, `params` is undefined. The function then returns true if the seed
 * carries no parameter hash at all.
 */
export const provesParams = (seed: Seed, params: Params | undefined): boolean =>
  params === undefined ? !isStamped(seed) : stamped(seed, params) === seed;
