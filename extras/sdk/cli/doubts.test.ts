import { expect, test } from "vitest";
import { collected } from "@/lib/base/testing/collected";
import { linesOf } from "@/lib/cli/lines";
import { withDoubts } from "./doubts";

test("input lines with invalid UTF-8, carriage returns or zeros are sent unchanged, with one warning for each kind", async () => {
  const told: string[] = [];
  async function* input() {
    yield Buffer.from("pay ada 5\r\npay \xc9lodie 5\npay \xc9lodie 6\na\rb\rc\np\0a\0y\n", "latin1");
  }
  const lines = await collected(withDoubts(linesOf(input(), 100), (doubt) => told.push(doubt)));
  expect(lines.map(({ bytes }) => Buffer.from(bytes).toString("latin1"))).toEqual([
    "pay ada 5",
    "pay \xc9lodie 5",
    "pay \xc9lodie 6",
    "a\rb\rc",
    "p\0a\0y",
  ]);
  expect(told).toEqual([
    "line 2 is not valid UTF-8: its bytes are sent unchanged",
    "line 4 contains carriage returns, which do not end a line: it is sent as one transaction",
    "line 5 contains a zero byte, which is unusual in UTF-8 text: its bytes are sent unchanged",
  ]);
});

test("a line that runs into the next joined file gets a warning that names the byte order mark", async () => {
  const told: string[] = [];
  async function* input() {
    yield Buffer.from("\uFEFFpay cai 2\r\npay ada 5\uFEFFpay ben 3\r\n");
  }
  await collected(withDoubts(linesOf(input(), 100), (doubt) => told.push(doubt)));
  expect(told).toEqual([expect.stringMatching(/^line 2 contains a byte order mark/)]);
});
