import { expect, test } from "vitest";
import { drawn, entered, tableOf, viewOf } from "@/lib/trace/testing/samples";
import { drawSentences, shownDraw } from "./drawText";
import { shownRound } from "./shownRound";

const table = tableOf(4);
const called = (seat: number) => table.validators[seat]?.name;
const beta = `9f${"0".repeat(124)}c2`;

test("proposer selection is explained in three sentences, with the actual numbers", () => {
  expect(drawSentences(table, { height: 6, round: 1, beta })).toEqual([
    `It was the turn of ${called(2)} (seat 2) to commit: height 6 − 1 + round 1, mod 4, is 2.`,
    "Its secret key yields exactly one 512-bit random value for this round: 0x9f…c2.",
    `That value mod 4 is 2, so ${called(2)} (seat 2) was drawn to propose.`,
  ]);
});

test("with the whitepaper's selection formula, the page's explanation computes committer and proposer modulo n - 1", () => {
  const printed = { ...table, params: { ...table.params, delegation: "whitepaper" as const } };
  const [turn, , result] = drawSentences(printed, { height: 6, round: 1, beta });
  expect(turn).toContain("round 1, mod 3, is 1.");
  expect(result).toMatch(/^That value mod 3 is [0-2], so/);
});

test("without a VRF output, the explanation omits the sentence about the proposer", () => {
  expect(drawSentences(table, { height: 1, round: 0, beta: null })).toHaveLength(2);
});

test.each([
  [4, "fair", 4],
  [7, "fair", 7],
  [4, "whitepaper", 3],
] as const)("the headline of %i seats with the %s delegation takes the value mod %i", (n, delegation, modulus) => {
  const seen = viewOf([entered(), drawn(2)], { n });
  const view = { ...seen, table: { ...tableOf(n), params: { ...table.params, delegation } } };
  expect(shownDraw(shownRound(view, false), view)).toEqual({
    height: 1,
    committer: "Ada",
    value: "0x9f…c2",
    modulus,
    seat: 2,
    proposer: "Cai",
  });
});

test("the headline has no draw before the commitment has arrived", () => {
  const view = viewOf([entered()]);
  expect(shownDraw(shownRound(view, false), view)).toBeNull();
});
