import { expect, test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { retentionOf } from "./start";

test.each([
  [undefined, { entries: null, ageMs: 0, maySkip: false }],
  [
    { entries: 5, ageMs: 7 },
    { entries: 5, ageMs: 7, maySkip: true },
  ],
  ["recent", { entries: 0, ageMs: 0, maySkip: true }],
  ["fit", { entries: null, ageMs: 0, maySkip: true }],
] as const)(
  "P22: a node with keep %j retains %j, and everything on a table with an Ethereum chain of the first rules",
  (keep, retention) => {
    expect(retentionOf(keep, {})).toEqual(retention);
    expect(retentionOf(keep, { evm: defaultEvm() })).toEqual(retention);
    const { rules, ...evm } = defaultEvm();
    expect(retentionOf(keep, { evm })).toEqual({ entries: null, ageMs: 0, maySkip: false });
  },
);
