/**
 * P40: values that are valid in a block, but that no validator asks for or signs, because they can do lasting harm. They stay
 * valid because existing chains may contain them. A table that has such a value may keep it, or
 * move toward the limit.
 */
import type { Params } from "./params";

/** The Ethereum chain's clock bridges a standstill of the table's time for this long (E12). */
export const EVM_DRIFT_MS_MAX = 60_000;
/** With smaller blocks, a few busy clients fill the mempool faster than the table empties it. */
export const BLOCK_TXS_LOW = 100;
/** A deposit is reported, executed and voted on in separate blocks, and each may need several rounds. */
const DEADLINE_ROUNDS_MIN = 10;
/** B3: with less, the chain falls behind a flood of deposits. */
const DEPOSIT_WORK_MIN = 17_000_000;

/** A new table is refused only for this, because its founders may want a short deadline to try an escape. */
export const validateDrift = ({ evm, maxDriftMs }: Params): string | undefined =>
  evm !== undefined && maxDriftMs > EVM_DRIFT_MS_MAX
    ? `got maxDriftMs ${maxDriftMs}, want at most ${EVM_DRIFT_MS_MAX}, because one proposer with a fast clock could stop the Ethereum chain's time`
    : undefined;

/** The first value of a genesis or a running table that no amendment could have set. */
export const harmIn = (params: Params): string | undefined => validateDrift(params) ?? validatePortal(params);

export function validateHarm(before: Params, after: Params): string | undefined {
  const startsClock = after.evm?.rules !== undefined && before.evm?.rules === undefined;
  const drift = after.maxDriftMs > before.maxDriftMs || startsClock ? validateDrift(after) : undefined;
  return drift ?? validatePortal(after, before);
}

/** @param before values that the table may keep */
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
