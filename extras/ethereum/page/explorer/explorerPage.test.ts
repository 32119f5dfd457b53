import { expect, test } from "vitest";
import { addressFor, queryIn } from "@/lib/page/state/chain/tableAddress";
import { sharedViewUrl } from "@/lib/page/state/history/sharedView";
import { askedBy } from "@/lib/page/state/joining/invite";
import { addressOfPath } from "@/lib/page/state/joining/roomCode";
import { explorerPaths, parseExplorerPage } from "./explorerPage";

const PATHS = [explorerPaths];
const TABLE = "/r/7QK4MZ2X";
const [HASH, ADDRESS] = [`0x${"5a".repeat(32)}`, `0x${"ab".repeat(20)}`];

test.each([
  "eth/blocks",
  "eth/blocks/9",
  "eth/block/0",
  `eth/block/${HASH}`,
  `eth/tx/${HASH}`,
  `eth/address/${ADDRESS}`,
])("the path %s opens the Ethereum explorer without joining as a validator, and is not rewritten", (path) => {
  const pathname = `${TABLE}/${path}`;
  const query = queryIn(pathname, new URLSearchParams(), PATHS);
  expect(Object.fromEntries(query)).toEqual({ v: "ethereum", page: path });
  expect(addressFor(TABLE, query, PATHS)).toEqual({ pathname, search: new URLSearchParams() });
  expect(addressOfPath(["7QK4MZ2X", ...path.split("/")], "", PATHS)).toBe(pathname);
  expect(sharedViewUrl("", "7QK4MZ2X", null, `${query}`, PATHS)).toBe(pathname);
  expect(askedBy({ pathname, search: "" }, false).watch).toBe(true);
});

test("an address URL in the wrong letter case and without 0x is normalized to the canonical path", () => {
  expect(addressOfPath(["7qk4mz2x", "ETH", "Address", "AB".repeat(20)], "", PATHS)).toBe(
    `${TABLE}/eth/address/${ADDRESS}`,
  );
});

test.each([
  "eth",
  "eth/block",
  "eth/block/-1",
  "eth/blocks/x",
  `eth/tx/${ADDRESS}`,
  `eth/address/${HASH}`,
  "eth/block/1/2",
])("the malformed path %s is not parsed as an explorer page", (path) => {
  expect(parseExplorerPage(path)).toBeNull();
  expect(addressOfPath(["7QK4MZ2X", ...path.split("/")], "", PATHS)).toBeNull();
});

test("the `page` query parameter does not become a URL path if it belongs to the other explorer (Chain or Ethereum)", () => {
  for (const query of ["v=ethereum&page=b5", "v=chain&page=eth/block/5"])
    expect(addressFor(`${TABLE}/eth/block/5`, new URLSearchParams(query), PATHS).pathname).toBe(TABLE);
});
