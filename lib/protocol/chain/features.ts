/**
 * The features that depend on a table's genesis version. The parameters do not contain the version, so these functions
 * test for `dedupWindow`, which only version 3 has.
 */

interface Versioned {
  readonly dedupWindow?: number | undefined;
}

/**
 * True if the table has genesis version 3. Use this function to choose a data format. To test for a feature, prefer a
 * predicate that names the feature, such as `isPrunable`, if there is one below.
 */
export const isGenesisVersion3 = (params: Versioned): params is { readonly dedupWindow: number } =>
  params.dedupWindow !== undefined;

type Feature = typeof isGenesisVersion3;

/** True if the log of final transactions has no size limit. A position in such a log needs 64 bits instead of 32. */
export const hasUnboundedLog = (params: Versioned): boolean => isGenesisVersion3(params);

/** P20: true if nodes remember only the most recent `dedupWindow` final transaction IDs, and forget older IDs. */
export const forgetsOldIds: Feature = (params) => isGenesisVersion3(params);

/** True if a node may prune old blocks, and may join at a recent final block without downloading the older blocks. */
export const isPrunable: Feature = (params) => isGenesisVersion3(params);

/** P40, P42: true if operators can amend the parameters, and remove a validator without its consent. */
export const isAmendable = (params: Versioned): boolean => isGenesisVersion3(params);
