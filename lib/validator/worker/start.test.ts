import { expect, test } from "vitest";
import { defaultEvm, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { PRESETS } from "@/lib/protocol/chain/params";
import { needsAllBlocks } from "@/lib/validator/machine/state/joinState";
import { retentionOf } from "./start";

test.each([
  [undefined, { entries: null, ageMs: 0, maySkip: false }],
  [
    { entries: 5, ageMs: 7 },
    { entries: 5, ageMs: 7, maySkip: true },
  ],
  ["recent", { entries: 0, ageMs: 0, maySkip: true }],
  ["fit", { entries: null, ageMs: 0, maySkip: true }],
] as const)("P22: the option `keep` with the value %j gives the retention policy %j", (keep, retention) =>
  expect(retentionOf(keep)).toEqual(retention),
);

test("P22: a node must keep every block only if its Ethereum chain uses the older EVM rules", () => {
  const { rules, ...first } = defaultEvm();
  const needs = (evm?: EvmParams) => needsAllBlocks({ params: { ...PRESETS.fast, evm } });
  expect([needs(), needs(defaultEvm()), needs(first)]).toEqual([false, false, true]);
});
