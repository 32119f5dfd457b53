import { expect, test } from "vitest";
import { amendedParams, appliedParams } from "./amendment";
import { defaultEvm, EVM_MAX_TX_BYTES } from "./evmParams";
import { type Params, PRESETS, unboundedParams } from "./params";

const evm = defaultEvm();
const settled = { evm: { ...evm, faucet: false, l1: { chainId: 5, deadlineSeconds: 60 } } };

test.each<readonly [string, number, boolean, Partial<Params>]>([
  ["maxDriftMs", 3_600_000, true, {}],
  ["maxDriftMs", 60_001, false, { evm }],
  ["maxDriftMs", 120_000, true, { evm, maxDriftMs: 3_600_000 }],
  ["roundMs", 600_000, true, { evm, maxDriftMs: 3_600_000 }],
  ["evm.rules", 2, false, { evm: { ...evm, rules: undefined }, maxDriftMs: 3_600_000 }],
  ["roundMs", 6_000, true, settled],
  ["roundMs", 6_001, false, settled],
  ["maxBlockTxs", 99, false, settled],
  ["evm.workPerSecond", 16_999_999, false, settled],
])(
  "P40: amending %s to %i is valid in a block, but operators may request it only if it is harmless (harmless: %s)",
  (name, value, isTaken, given) => {
    const before = unboundedParams({ ...PRESETS.fast, maxTxBytes: EVM_MAX_TX_BYTES, ...given });
    const amendment = { values: [{ name, value }], keys: [] };
    expect([appliedParams(before, 4, amendment).ok, amendedParams(before, 4, amendment).ok]).toEqual([true, isTaken]);
  },
);
