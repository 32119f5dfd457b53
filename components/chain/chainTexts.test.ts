import { describe, expect, test } from "vitest";
import { createChainTexts, type SearchedBlock } from "./chainTexts";

const blockOf = (chars: number): SearchedBlock => ({ hashes: [], txIds: [], texts: ["x".repeat(chars)] });

describe("the cache of searchable block texts", () => {
  test("keeps the newest blocks within its size limit", () => {
    const texts = createChainTexts(30);
    for (const height of [5, 4, 3, 2]) texts.add(height, blockOf(10));
    expect([5, 4, 3, 2].map((height) => texts.block(height) !== undefined)).toEqual([true, true, true, false]);
    texts.add(6, blockOf(15));
    expect([6, 5, 4, 3].map((height) => texts.block(height) !== undefined)).toEqual([true, true, false, false]);
    texts.add(4, blockOf(5));
    expect(texts.block(4)).toBeDefined();
  });

  test("skips a block larger than the limit, and counts a block that is added twice only once", () => {
    const texts = createChainTexts(30);
    texts.add(9, blockOf(31));
    expect(texts.block(9)).toBeUndefined();
    texts.add(8, blockOf(20));
    texts.add(8, blockOf(20));
    texts.add(7, blockOf(10));
    expect(texts.block(7)).toBeDefined();
  });
});
