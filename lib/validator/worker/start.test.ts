import { expect, test } from "vitest";
import { defaultEvm, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { PRESETS } from "@/lib/protocol/chain/params";
import { needsAllBlocks } from "@/lib/validator/machine/state/joinState";
import { retentionOf } from "./start";

test.each([
  ["keeps and syncs every block if `keep` is not set", undefined, { entries: null, ageMs: 0, maySkip: false }],
  ["prunes by the count and age that `keep` gives", { entries: 5, ageMs: 7 }, { entries: 5, ageMs: 7, maySkip: true }],
  ["keeps as few blocks as possible if `keep` is 'recent'", "recent", { entries: 0, ageMs: 0, maySkip: true }],
  [
    "has no fixed retention limit, but may skip old blocks during sync, if `keep` is 'fit'",
    "fit",
    { entries: null, ageMs: 0, maySkip: true },
  ],
] as const)("P22: a node %s", (_, keep, retention) => expect(retentionOf(keep)).toEqual(retention));

test("P22: a node must keep every block only if its Ethereum chain uses version 1 of the EVM rules", () => {
  const { rules, ...first } = defaultEvm();
  const needs = (evm?: EvmParams) => needsAllBlocks({ params: { ...PRESETS.fast, evm } });
  expect([needs(), needs(defaultEvm()), needs(first)]).toEqual([false, false, true]);
});
