/**
 * P40: guards against parameter values that are valid but can do lasting harm, such as freezing the bridge. A validator
 * neither requests nor signs an amendment (a change of parameters) that sets such a value.
 *
 * A block with a harmful amendment is still valid, because existing chains may already contain one. If a table already
 * has a harmful value, an amendment may keep the value or make it less harmful.
 */
import type { Params } from "./params";

/**
 * The highest harmless `maxDriftMs` on a table with an Ethereum chain. A higher value would let one proposer stop the
 * Ethereum chain's clock:
 * 1. The proposer dates its block `maxDriftMs` in the future.
 * 2. Block timestamps never go back, so they barely advance until real time has caught up.
 * 3. The Ethereum clock keeps running meanwhile, but stops when it is 60 seconds ahead of the block timestamps (E12).
 */
export const EVM_DRIFT_MS_MAX = 60_000;
/**
 * The lowest harmless `maxBlockTxs`. With smaller blocks, a few busy clients fill the mempool faster than the table
 * empties it.
 */
export const BLOCK_TXS_LOW = 100;
/**
 * The minimum deadline for a deposit from Layer 1, as a multiple of `roundMs`. A missed deadline freezes the bridge
 * contract. A deposit needs separate blocks for its report, its execution and the vote on the result. Each block may
 * take several rounds.
 */
const DEADLINE_ROUNDS_MIN = 10;
/**
 * B3: the lowest harmless `evm.workPerSecond` on a table with a bridge. With a smaller execution budget, deposits from
 * Layer 1 can arrive faster than the chain executes them.
 */
const DEPOSIT_WORK_MIN = 17_000_000;

/**
 * Refuses a `maxDriftMs` so large that one proposer could stop the Ethereum chain's clock. Both amendments and new
 * tables must pass this check.
 *
 * New tables need not pass `validatePortal`. A test table may freeze its bridge on purpose, so that users can practice
 * recovering their funds on Layer 1.
 */
export const validateDrift = ({ evm, maxDriftMs }: Params): string | undefined =>
  evm !== undefined && maxDriftMs > EVM_DRIFT_MS_MAX
    ? `got maxDriftMs ${maxDriftMs}, want at most ${EVM_DRIFT_MS_MAX}, because one proposer with a fast clock could stop the Ethereum chain's time`
    : undefined;

/**
 * Checks the parameters of a genesis or a running table against the limits in this file. Returns a description of the
 * first harmful value, or undefined if there is none. Validators would refuse an amendment that sets such a value.
 */
export const harmIn = (params: Params): string | undefined => validateDrift(params) ?? validatePortal(params);

export function validateHarm(before: Params, after: Params): string | undefined {
  const startsClock = after.evm?.rules !== undefined && before.evm?.rules === undefined;
  const drift = after.maxDriftMs > before.maxDriftMs || startsClock ? validateDrift(after) : undefined;
  return drift ?? validatePortal(after, before);
}

/**
 * Checks the parameters that could make a deposit miss the deadline of the portal (the bridge contract on Layer 1).
 * @param before the parameters before an amendment; a value that was already harmful passes unless it gets worse
 */
function validatePortal({ evm, roundMs, maxBlockTxs }: Params, before?: Params): string | undefined {
  if (evm?.l1 === undefined) return undefined;
  const freezes = "because a deposit could miss its deadline, which freezes the portal permanently";
  const roundMsMax = (1_000 * evm.l1.deadlineSeconds) / DEADLINE_ROUNDS_MIN;
  if (roundMs > Math.max(roundMsMax, before?.roundMs ?? 0))
    return `got roundMs ${roundMs}, want at most ${roundMsMax}, ${freezes}`;
  if (maxBlockTxs < Math.min(BLOCK_TXS_LOW, before?.maxBlockTxs ?? Infinity))
    return `got maxBlockTxs ${maxBlockTxs}, want at least ${BLOCK_TXS_LOW}, ${freezes}`;
  const work = evm.rules?.workPerSecond ?? 0;
  return work < Math.min(DEPOSIT_WORK_MIN, before?.evm?.rules?.workPerSecond ?? Infinity)
    ? `got evm.workPerSecond ${work}, want at least ${DEPOSIT_WORK_MIN}, ${freezes}`
    : undefined;
}
