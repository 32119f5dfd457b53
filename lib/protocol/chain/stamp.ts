/**
 * P40: on a table whose parameters were amended, a block that changes the validator set embeds a hash of the next
 * parameters in its random seed (`seedAfter`). Such a seed is "stamped". The hash goes into the seed because a header
 * has no field for the parameters, and no field can be added, since the genesis fixes the header's version.
 */
import { fromHex } from "@/lib/base/bytes";
import { idOf, type Seed } from "./ids";
import { pack } from "./packing";
import type { Params } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

/**
 * The lengths in hexadecimal digits of a stamped seed's three parts: the start of the original seed, a mark that
 * identifies the seed as stamped, and a hash of the parameters.
 */
const DIGITS = { seed: 24, mark: 16, params: 24 };

/** The start of a seed, which stamping leaves unchanged. */
export const stemOf = (seed: Seed): string => seed.slice(0, DIGITS.seed);

const marked = (seed: Seed): string =>
  stemOf(seed) + idOf("rt/stamped/v1", fromHex(stemOf(seed))).slice(0, DIGITS.mark);

export const isStamped = (seed: Seed): boolean => seed.startsWith(marked(seed));

/** The seed stamped with these parameters, or the unchanged seed if `params` is undefined. */
export function stamped(seed: Seed, params: Params | undefined): Seed {
  if (params === undefined) return seed;
  const hash = idOf("rt/stamp/v1", fromHex(stemOf(seed)), pack(unboundedParamsPart, params));
  return (marked(seed) + hash.slice(0, DIGITS.params)) as Seed;
}

/**
 * Whether the seed of a block that changes the set is stamped with these parameters. If `params` is undefined, the seed
 * must not be stamped, which proves that the table was never amended.
 */
export const provesParams = (seed: Seed, params: Params | undefined): boolean =>
  params === undefined ? !isStamped(seed) : stamped(seed, params) === seed;
