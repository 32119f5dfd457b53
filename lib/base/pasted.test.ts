import { describe, expect, test } from "vitest";
import { codeIn, hexIn, identityIn, numberIn, tableLinkIn } from "./pasted";

const ID = "0123456789abcdef".repeat(4);

test.each([
  ["7QK4MZ2X", "7QK4MZ2X"],
  [" 7qk4 mz2x\n", "7QK4MZ2X"],
  ["7qk4-mz2x", "7QK4MZ2X"],
  ["7QK4–MZ2X", "7QK4MZ2X"],
  ["“7QK4MZ2X”.", "7QK4MZ2X"],
  ["(7QK4\u00a0MZ2X)", "7QK4MZ2X"],
  ["\ufeff7QK4\u200bMZ2X", "7QK4MZ2X"],
  ["７ＱＫ４ＭＺ２Ｘ", "7QK4MZ2X"],
  ["oil4mz2x", "0114MZ2X"],
  ["7QK4MZ2", null],
  ["7QK4MZ2XX", null],
  ["7QK4MZ2U", null],
  ["7QK4.MZ2X", null],
  ["", null],
])("parsing the pasted text %j as a room code gives %j", (text, code) => expect(codeIn(text)).toBe(code));

test.each([
  [ID, ID],
  [`0x${ID}`, ID],
  [`0X${ID.toUpperCase()}`, ID],
  [` ${ID}\n`, ID],
  [`"${ID}",`, ID],
  [`‹${ID}›`, ID],
  [`${ID.slice(0, 30)}\r\n${ID.slice(30)}`, ID],
  ["\u200e0xAB\u2060CD", "abcd"],
  ["ab12…", "ab12"],
  ["ab12…34cd", null],
  ["pay ada 5", null],
  ["0x", null],
  ["", null],
])("parsing the pasted text %j as hex gives %j", (text, hex) => expect(hexIn(text)).toBe(hex));

test.each([
  ["7", 7],
  [" 7 ", 7],
  ["007", 7],
  ["#12", 12],
  ["(12).", 12],
  ["4 294 967 295", 4_294_967_295],
  ["4\u00a0294\u202f967\u2009295", 4_294_967_295],
  ["4,294,967,295", 4_294_967_295],
  ["4.294.967.295", 4_294_967_295],
  ["4’294’967’295", 4_294_967_295],
  ["１２", 12],
  ["\u200e12\u200e", 12],
  ["1.500", null],
  ["1.5", null],
  ["1,5", null],
  [".5", null],
  ["-1", null],
  ["−1", null],
  ["1e3", null],
  ["0x10", null],
  ["12 34", null],
  ["99999999999999999", null],
  ["ten", null],
  ["", null],
])("parsing the pasted text %j as a whole number gives %j", (text, number) => expect(numberIn(text)).toBe(number));

describe("the parser of pasted table links", () => {
  const link = "http://localhost:3000/r/7QK4MZ2X";
  test.each([
    [link, "", ""],
    [`<${link}>`, "", ""],
    [`${link}.`, "", ""],
    [`${link}/`, "", ""],
    [`${link}%E2%80%9D`, "", ""],
    [`“${link}”`, "", ""],
    ["localhost:3000/r/7qk4%20mz2x,", "", ""],
    ["HTTP://LOCALHOST:3000/R/7QK4MZ2X", "", ""],
    [`[our table](${link}?watch)`, "watch", ""],
    [`Join us: ${link} at nine`, "", ""],
    [`Join us: ${link}?new&v=chain#${ID}, at nine`, "new&v=chain", ID],
    [`${link}#0x${ID.toUpperCase()}`, "", ID],
    [`${link}#${ID.slice(0, 20)}\n${ID.slice(20)}`, "", ID],
    [`${link}#${ID}:~:text=Blocks`, "", ID],
    [`(${link}#${ID.slice(1)})`, "", ID.slice(1)],
    [`${link}#elsewhere`, "", "elsewhere"],
    ["7qk4 mz2x", "", ""],
    ["Our table is 7QK4 MZ2X, come in", "", ""],
  ])("extracts the room code, and any query and network ID, from %j", (text, query, identity) =>
    expect(tableLinkIn(text)).toEqual({ code: "7QK4MZ2X", query, identity }),
  );

  test.each([
    [`${link}/block/14#${ID}`, "block/14"],
    [`${link}/tx/${ID}, look!`, `tx/${ID}`],
    [`<${link}/block/14>`, "block/14"],
  ])("extracts the path of the block or transaction from %j", (text, place) => {
    expect(tableLinkIn(text)).toMatchObject({ code: "7QK4MZ2X", place });
  });

  test.each([
    "",
    "hello there",
    "http://localhost:3000/sandbox",
    "http://localhost:3000/r/7QK4",
    "Wait for us STANDING",
  ])("finds no table link in %j", (text) => expect(tableLinkIn(text)).toBeNull());
});

test.each([
  ["gives an empty text for an empty fragment", "", ""],
  ["drops a trailing space", `${ID}%20`, ID],
  ["drops a trailing quotation mark", `${ID}%E2%80%9D`, ID],
  ["does not shorten an ID that is too long", `${ID}0`, `${ID}0`],
  [
    "lowercases the ID, keeps a checkpoint and drops the text after it",
    `${ID.toUpperCase()}.140.${ID}, see`,
    `${ID}.140.${ID}`,
  ],
  ["does not throw on invalid percent-encoding", "%zz", "zz"],
])("reading the network ID from a URL fragment %s", (_, fragment, identity) =>
  expect(identityIn(fragment)).toBe(identity),
);

test("a million pasted spaces and punctuation marks are not parsed as a room code, hex, number or link", () => {
  const book = `${" ,".repeat(500_000)}.`;
  expect([codeIn(book), hexIn(book), numberIn(book), tableLinkIn(`/r/${book}`)]).toEqual([null, null, null, null]);
});
