import { expect, test } from "vitest";
import { collected } from "@/lib/base/testing/collected";
import type { SaltedLine } from "@/lib/cli/salts";
import { submitAll } from "./submitAll";

async function* linesOf(...texts: readonly string[]): AsyncGenerator<SaltedLine> {
  for (const text of texts)
    yield { bytes: new TextEncoder().encode(text), length: text.length, salt: new Uint8Array(0) };
}

test("an empty line is refused with its line number, but empty lines at the end of the input are ignored", async () => {
  const submitBatch = async (list: readonly unknown[]) => list.map(() => ({ id: "ab", duplicate: false }));
  const responses = await collected(submitAll(linesOf("one", "", "three", "", ""), 0, { submitBatch }));
  expect(responses.flat().map(({ line, result }) => [line, "id" in result ? "accepted" : result.detail])).toEqual([
    [1, "accepted"],
    [2, "got an empty line, want a transaction"],
    [3, "accepted"],
  ]);
});

test("if the SDK gives up on an input line because the mempool is full, submit fails and sends no further batch", async () => {
  const sizes: number[] = [];
  const full = { code: "pool-full", detail: "got much", retryable: true } as const;
  const submitBatch = async (list: readonly unknown[]) => {
    sizes.push(list.length);
    return list.map((_, i) => (i < 2 ? { id: "ab", duplicate: false } : full));
  };
  const batches = submitAll(linesOf(...Array.from({ length: 1_500 }, (_, i) => `line ${i}`)), 0, { submitBatch });
  expect((await batches.next()).value).toHaveLength(2);
  await expect(batches.next()).rejects.toMatchObject({ code: "pool-full" });
  expect(sizes).toEqual([1_000]);
});
