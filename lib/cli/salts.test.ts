import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { collected } from "@/lib/base/testing/collected";
import type { Line } from "./lines";
import { withSalts } from "./salts";

async function saltsOf(texts: string, label = "", inMemoryMax?: number): Promise<string[]> {
  async function* lines(): AsyncGenerator<Line> {
    for (const text of texts) yield { bytes: new TextEncoder().encode(text), length: 1 };
  }
  return (await collected(withSalts(lines(), label, inMemoryMax))).map(({ salt }) => toHex(salt));
}

test.each([0, 1, 2, 3])(
  "the nth occurrence of a line has the salt n, and the first has none (%i in memory)",
  async (max) => {
    const [second, third] = ["000000000002", "000000000003"];
    expect(await saltsOf("abacbcca", "", max)).toEqual(["", "", second, "", second, second, third, third]);
  },
);

test("a label puts the first 10 bytes of its SHA-256 before every salt", async () => {
  expect(await saltsOf("aa", "abc")).toEqual(["ba7816bf8f01cfea4141", "ba7816bf8f01cfea4141000000000002"]);
});
