import { expect, test } from "vitest";
import { htmlOf, wordsOf } from "@/components/shell/testPage";
import { block, viewOf } from "@/lib/trace/testing/samples";
import { BlockRow } from "./blockRow";
import type { RowBlock } from "./blockRowPlaces";

const moment = { view: viewOf([]) };
const typed = (position: number, text: string) => ({ position, text, isLabel: false, isTyped: true });
const BLOCKS: readonly RowBlock[] = [
  block(8, { txCount: 0 }),
  { ...block(9, { txCount: 3 }), texts: [typed(3, "<b>Ada</b> pays")] },
  block(10, { txCount: 0 }),
  block(11, { txCount: 2 }),
];

test("a row shows transactions as text, empty blocks, and a gap for each block that the validator lacks", () => {
  expect(wordsOf(<BlockRow blocks={BLOCKS} tip={11} top={13} />, moment)).toBe(
    "#8 empty #9 3rd of 3 &lt;b&gt;Ada&lt;/b&gt; pays #10 empty #11 2 transactions #12 missing #13 missing next block",
  );
});

test("a gap is not announced as a block, and a stored block that was not passed is no gap", () => {
  const labels = htmlOf(<BlockRow blocks={BLOCKS.slice(-1)} tip={11} top={12} />, moment).match(/(?<=label=")[^"]+/g);
  expect(labels).toEqual(["Newest blocks", "Block 11, 2 transactions", "Missing block 12"]);
});

test("a block shows and speaks its texts in order with their positions, and isolates right-to-left text", () => {
  const texts = [typed(4, "Uma pays Vic 1"), typed(2, "דב משלם 2")];
  const row = <BlockRow blocks={[{ ...block(1, { txCount: 9, proposedRound: 3 }), texts }]} tip={1} top={1} />;
  expect(wordsOf(row, moment)).toBe("#1 4th try +7 more 2 דב משלם 2 4 Uma pays Vic 1 next block");
  const html = htmlOf(row, moment);
  expect(html).toContain("9 transactions. Position 2: דב משלם 2. Position 4: Uma pays Vic 1. And 7 more");
  expect(html).toMatch(/<bdi[^>]*>דב משלם 2<.bdi>/);
});

const waiting = { first: { text: "Eve pays Dee 5", isLabel: false }, count: 3 };

test("waiting transactions have the place of the next block, until that block is there", () => {
  const row = (tip: number) => <BlockRow blocks={BLOCKS.slice(2, tip - 7)} tip={tip} top={10} waiting={waiting} />;
  expect(wordsOf(row(10), moment)).toBe("#10 empty waits +2 Eve pays Dee 5");
  expect(htmlOf(row(10), moment)).toContain('aria-label="Waiting: Eve pays Dee 5, and 2 more"');
  expect(wordsOf(row(11), moment)).toBe("#10 empty #11 2 transactions");
});
