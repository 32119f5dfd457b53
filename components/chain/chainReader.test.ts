import { describe, expect, test } from "vitest";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { sampleHeader, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { type AskBlocks, createReader } from "./chainReader";

const header = sampleHeader(seededDraw(1));
const blockAt = (height: number) => ({ header: { ...header, height } }) as StoredBlock;

/** A validator with `tip` blocks that returns at most `fitting` blocks per response. */
function chain(tip: number, fitting: number) {
  const questions: string[] = [];
  const blocks: AskBlocks = async (from, count) => {
    questions.push(`${from}+${count}`);
    const length = Math.max(0, Math.min(count, fitting, tip - from + 1));
    return Array.from({ length }, (_, i) => blockAt(from + i));
  };
  return { questions, read: createReader({ blocks }) };
}

async function heightsRead(read: ReturnType<typeof chain>["read"], from: number, until = 1) {
  const heights: (number | undefined)[] = [];
  for (let height = from; height >= until; height--) heights.push((await read(height))?.header.height);
  return heights;
}

const fallingTo = (from: number, until = 1) => Array.from({ length: from - until + 1 }, (_, i) => from - i);

describe("reading a chain backwards from the tip", () => {
  test("returns every block once, and fetches hundreds of small blocks per request", async () => {
    const { questions, read } = chain(10_000, 256);
    expect(await heightsRead(read, 10_000)).toEqual(fallingTo(10_000));
    expect(questions.length).toBeLessThan(10_000 / 256 + 6);
  });

  test("returns the available blocks when older blocks are unavailable", async () => {
    const questions: string[] = [];
    const blocks: AskBlocks = async (from, count) => {
      questions.push(`${from}+${count}`);
      return from <= 500 ? [] : Array.from({ length: Math.min(count, 1_000 - from + 1) }, (_, i) => blockAt(from + i));
    };
    expect(await heightsRead(createReader({ blocks }), 1_000)).toEqual([
      ...fallingTo(1_000, 501),
      ...Array(500).fill(undefined),
    ]);
    expect(questions.length).toBeLessThan(256 + 20);
  });

  test("starts with a small batch, and prefetches the next older batch", async () => {
    const { questions, read } = chain(10_000, 256);
    await read(10_000);
    expect(questions).toEqual(["9985+16", "9953+32"]);
    await heightsRead(read, 9_999, 9_985);
    expect(questions).toHaveLength(2);
  });

  test("reduces the batch size when only a few large blocks fit in a response", async () => {
    const { questions, read } = chain(1_000, 3);
    expect(await heightsRead(read, 1_000)).toEqual(fallingTo(1_000));
    expect(questions.slice(6).every((question) => Number(question.split("+")[1]) <= 6)).toBe(true);
  });

  test("returns null for a height above the tip", async () => {
    const { read } = chain(5, 256);
    expect(await read(8)).toBeNull();
  });

  test("fails for the one block that cannot be read", async () => {
    const read = createReader({
      blocks: async (from, count) => {
        if (from <= 7 && 7 < from + count) throw new Error("got a damaged record");
        return Array.from({ length: count }, (_, i) => blockAt(from + i));
      },
    });
    expect(await heightsRead(read, 20, 8)).toEqual(fallingTo(20, 8));
    await expect(read(7)).rejects.toThrow("damaged");
    expect(await heightsRead(read, 6)).toEqual(fallingTo(6));
  });
});
