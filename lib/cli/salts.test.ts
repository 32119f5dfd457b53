import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { collected } from "@/lib/base/testing/collected";
import type { Line } from "./lines";
import { withSalts } from "./salts";

async function saltsOf(texts: Iterable<string>, label = "", inMemoryMax?: number): Promise<string[]> {
  async function* lines(): AsyncGenerator<Line> {
    for (const text of texts) yield { bytes: new TextEncoder().encode(text), length: text.length };
  }
  return (await collected(withSalts(lines(), label, inMemoryMax))).map(({ salt }) => toHex(salt));
}

test.each([0, 1, 2, 3])(
  "a later line's salt is the hash of the first line, and n for its nth occurrence (%i in memory)",
  async (max) => {
    const [once, second, third] = ["", "000000000002", "000000000003"].map((n) => `7341c0cf8db1b7942038${n}`);
    expect(await saltsOf("abacbcca", "", max)).toEqual(["", once, second, once, second, second, third, third]);
  },
);

test("a label changes every salt, and the first line's salt is the first 10 bytes of its SHA-256", async () => {
  expect(await saltsOf("aa", "abc")).toEqual(["ba7816bf8f01cfea4141", "c3d72ea2a594a1c171c3000000000002"]);
});

test("an empty line does not count as the first line", async () => {
  expect((await saltsOf(["", "a", "b"])).slice(1)).toEqual(await saltsOf("ab"));
});
