/** What is a line of a file that somebody pipes in, whoever saved it. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { concatBytes } from "@/lib/base/bytes";
import { linesOf } from "./lines";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const BYTES_MAX = 1_000;

/** The lines of these bytes, which come in pieces that end there. */
async function read(bytes: Uint8Array, cuts: readonly number[] = []): Promise<string[]> {
  async function* pieces() {
    let from = 0;
    for (const cut of [...cuts, bytes.length].toSorted((a, b) => a - b)) {
      yield bytes.subarray(from, Math.max(from, cut));
      from = Math.max(from, cut);
    }
  }
  const lines: string[] = [];
  for await (const line of linesOf(pieces(), BYTES_MAX)) lines.push(decoder.decode(line.bytes));
  return lines;
}

const utf16 = (text: string, isLittle: boolean): Uint8Array => {
  const view = new DataView(new ArrayBuffer(2 * text.length));
  for (let i = 0; i < text.length; i++) view.setUint16(2 * i, text.charCodeAt(i), isLittle);
  return new Uint8Array(view.buffer);
};

describe("the line reader", () => {
  test.each<[string, string, readonly string[]]>([
    ["splits the input at each newline", "a\nb\n", ["a", "b"]],
    ["returns a last line that has no newline", "a\nb", ["a", "b"]],
    ["strips Windows line endings", "a\r\nb\r\n", ["a", "b"]],
    ["keeps empty lines", "\n\r\na\n", ["", "", "a"]],
    [
      "does not split at Unicode line separators or at a lone carriage return",
      "a\u2028b\u2029c\u0085d\re\u000bf\n",
      ["a\u2028b\u2029c\u0085d\re\u000bf"],
    ],
    ["strips the byte order mark of each joined file", "\uFEFFa\r\n\uFEFFb\r\n", ["a", "b"]],
    ["returns no line for joined files that have only a mark", "\uFEFF\uFEFFa\n\uFEFF\uFEFFb\n\uFEFF", ["a", "b"]],
    ["keeps U+FEFF inside a line", "a\uFEFFb\n", ["a\uFEFFb"]],
    ["returns no line for empty input", "", []],
  ])("%s", async (_what, text, lines) => {
    const bytes = encoder.encode(text);
    expect(await read(bytes)).toEqual(lines);
    expect(await read(bytes, Array.from(bytes.keys()))).toEqual(await read(bytes));
  });

  test.each([
    ["little-endian", true],
    ["big-endian", false],
  ])("decodes joined files in %s UTF-16 with byte order marks", async (_, isLittle) => {
    const bytes = utf16("\uFEFFpay é 5\r\n\uFEFF∑\n", isLittle);
    expect(await read(bytes)).toEqual(["pay é 5", "∑"]);
    expect(await read(bytes, Array.from(bytes.keys()))).toEqual(["pay é 5", "∑"]);
  });

  test("returns no line for an empty file in UTF-16", async () => {
    expect(await read(utf16("\uFEFF", true))).toEqual([]);
  });

  test.each<readonly [string, Uint8Array]>([
    ["its last line has no line break", utf16("pay 2", true)],
    ["it is cut inside a character", utf16("pay 2\r\n", true).subarray(0, -1)],
    ...["pay 2\n", "pay 2\r\n", "pay 2\npay 3\n", "pay 22", "\n"].map(
      (text) => [`${JSON.stringify(text)} is appended in UTF-8`, encoder.encode(text)] as const,
    ),
  ])("returns only the whole lines of UTF-16, and then fails, if %s", async (_, end) => {
    for (const isLittle of [true, false]) {
      async function* file() {
        yield concatBytes(utf16("\uFEFFpay 1\r\n", isLittle), end);
      }
      const lines = linesOf(file(), BYTES_MAX);
      expect((await lines.next()).value).toEqual({ bytes: encoder.encode("pay 1"), length: 5 });
      await expect(lines.next()).rejects.toThrow("got UTF-16 that does not end with a line break");
    }
  });

  test("returns a short first line before more input arrives", async () => {
    async function* typed() {
      yield encoder.encode("a\n");
      expect.unreachable();
    }
    expect((await linesOf(typed(), BYTES_MAX).next()).value).toEqual({ bytes: encoder.encode("a"), length: 1 });
  });

  test("returns exactly the bytes between newlines, wherever the stream is split into chunks", async () => {
    const bytes = fc.uint8Array({ maxLength: 60 }).map((some) => some.map((byte) => (byte < 60 ? 10 : byte)));
    await fc.assert(
      fc.asyncProperty(bytes, fc.array(fc.nat(60)), async (some, cuts) => {
        const lines: Uint8Array[] = [];
        const cut = Math.min(some.length, cuts[0] ?? 0);
        const pieces = (async function* () {
          yield some.subarray(0, cut);
          yield some.subarray(cut);
        })();
        // After an "x" no byte is a mark's.
        const marked = (async function* () {
          yield encoder.encode("x");
          yield* pieces;
        })();
        for await (const line of linesOf(marked, BYTES_MAX)) lines.push(line.bytes);
        const joined = concatBytes(...lines.flatMap((line, i) => (i === 0 ? [line] : [Uint8Array.of(10), line])));
        const want = concatBytes(encoder.encode("x"), some);
        expect(joined).toEqual(want.at(-1) === 10 ? want.subarray(0, -1) : want);
      }),
    );
  });

  test("truncates an overlong line to the limit, and reports the line's full length", async () => {
    async function* endless() {
      for (let i = 0; i < 5; i++) yield encoder.encode("x".repeat(400));
      yield encoder.encode("\r\nnext\n");
    }
    const lines = [];
    for await (const { bytes, length } of linesOf(endless(), BYTES_MAX)) lines.push([bytes.length, length]);
    expect(lines).toEqual([
      [BYTES_MAX, 2_001],
      [4, 4],
    ]);
  });
});
