import { expect, test } from "vitest";
import { amendedParams, appliedParams } from "./amendment";
import { defaultEvm, EVM_MAX_TX_BYTES } from "./evmParams";
import { type Params, PRESETS, unboundedParams } from "./params";

const evm = defaultEvm();
const settled = { evm: { ...evm, faucet: false, l1: { chainId: 5, deadlineSeconds: 60 } } };

test.each<readonly [string, string, number, boolean, Partial<Params>]>([
  [
    "allows an hour of clock drift without an Ethereum chain is valid, and operators may request it",
    "maxDriftMs",
    3_600_000,
    true,
    {},
  ],
  [
    "allows over a minute of clock drift on an Ethereum chain is valid in a block, but operators may not request it",
    "maxDriftMs",
    60_001,
    false,
    { evm },
  ],
  [
    "lowers an excessive clock drift limit is valid, and operators may request it",
    "maxDriftMs",
    120_000,
    true,
    { evm, maxDriftMs: 3_600_000 },
  ],
  [
    "leaves an excessive clock drift limit unchanged is valid, and operators may request it",
    "roundMs",
    600_000,
    true,
    { evm, maxDriftMs: 3_600_000 },
  ],
  [
    "upgrades the EVM rules under an excessive clock drift limit is valid in a block, but operators may not request it",
    "evm.rules",
    2,
    false,
    { evm: { ...evm, rules: undefined }, maxDriftMs: 3_600_000 },
  ],
  [
    "sets the longest round that the bridge allows is valid, and operators may request it",
    "roundMs",
    6_000,
    true,
    settled,
  ],
  [
    "makes rounds too long for the bridge is valid in a block, but operators may not request it",
    "roundMs",
    6_001,
    false,
    settled,
  ],
  [
    "makes blocks too small for the bridge is valid in a block, but operators may not request it",
    "maxBlockTxs",
    99,
    false,
    settled,
  ],
  [
    "makes execution too slow for the bridge is valid in a block, but operators may not request it",
    "evm.workPerSecond",
    16_999_999,
    false,
    settled,
  ],
])("P40: an amendment that %s", (_, name, value, isTaken, given) => {
  const before = unboundedParams({ ...PRESETS.fast, maxTxBytes: EVM_MAX_TX_BYTES, ...given });
  const amendment = { values: [{ name, value }], keys: [] };
  expect([appliedParams(before, 4, amendment).ok, amendedParams(before, 4, amendment).ok]).toEqual([true, isTaken]);
});
