/**
 * Every entry point that takes typed or pasted text, against every spelling of its kind of input. To add an entry point,
 * add a line to the table of its kind. The query of the events has one entry point: see eventQuery.test.ts.
 */

import { describe, expect, test } from "vitest";
import { hashParam, heightParam, tableParam } from "@/extras/gateway/server/parameters";
import { readOptions } from "@/extras/headless/cli/validator/options";
import { tableOf } from "@/extras/sdk/arguments";
import { serverOf } from "@/extras/sdk/server";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { identityIn, momentIdIn, momentKeyIn } from "@/lib/base/pasted";
import type { Result } from "@/lib/base/result";
import { idOf } from "@/lib/client/arguments";
import { nameField, parse } from "@/lib/network/signaling/fields";
import { heightIn, idIn } from "@/lib/page/selectors/finds";
import { parseChainPage } from "@/lib/page/state/chain/chainPage";
import { parseSelection } from "@/lib/page/state/display/selection";
import { requestOf } from "@/lib/page/state/joining/createTable";
import { addressOfPath, destinationOf } from "@/lib/page/state/joining/roomCode";
import { emptyForm, errorsOf, firstErrorOf, paramsOf } from "@/lib/page/state/joining/tableForm";
import { validateRecordedName } from "@/lib/protocol/chain/names";
import type { Endpoint } from "@/lib/server/costs";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { describeNameError, rememberName } from "@/lib/trace/selectors/names";
import { parseHeight, parseKey, parseNamespace, parseTxId } from "@/lib/validator/session/arguments";
import { parseOptions } from "./arguments";

const folder = suiteFolder();
const server = startServer({ moments: folder });

/** Returns the value that the entry point made of the text. */
type EntryPoint = (typed: string) => unknown;

function table(kind: string, plain: unknown, spellings: readonly string[], entries: Record<string, EntryPoint>): void {
  describe(kind, () => {
    test.each(Object.entries(entries))(
      "is accepted with copy-paste noise, such as spaces or invisible characters, by %s",
      async (_name, enter) => {
        for (const typed of spellings) {
          // Refills the bucket of the rate limit.
          server.pass(1_000);
          expect(await enter(typed), JSON.stringify(typed)).toEqual(plain);
        }
      },
    );
  });
}

function taken<T>(result: Result<T, unknown>): T {
  return result.ok ? result.value : expect.fail(JSON.stringify(result.error));
}

/** Spellings that every kind of code, ID and number has. */
const copied = (text: string): readonly string[] => [
  text,
  ` ${text}\n`,
  `“${text}”`,
  `(${text}).`,
  `\u202a${text}\u202c`,
  `\ufeff${text.slice(0, 2)}\u200b${text.slice(2)}`,
  text.replace(/./g, (sign) => String.fromCharCode(sign.charCodeAt(0) + 0xfee0)),
];
const copiedHex = (hex: string): readonly string[] => [
  ...copied(hex),
  hex.toUpperCase(),
  `0x${hex}`,
  `${hex.slice(0, 20)}\r\n${hex.slice(20)}`,
];
const copiedCode = (code: string): readonly string[] => [
  ...copied(code),
  code.toLowerCase(),
  code.toUpperCase().replaceAll("0", "O").replaceAll("1", "l"),
  ...[" ", "\u00a0", "-", "–"].map((gap) => `${code.slice(0, 4)}${gap}${code.slice(4)}`),
];

const CODE = "7QK40Z1X";
const HASH = "0123456789abcdef".repeat(4);
const LINK = `https://table.example/r/${CODE}`;
const inPath = (...parts: readonly string[]) => addressOfPath(parts.map(encodeURIComponent));
const flags = (...args: readonly string[]) => taken(readOptions(["--room", CODE, ...args]));
const ask = async (endpoint: Endpoint, code: string, body?: unknown, query = "") =>
  (await server.ask(endpoint, body, { code, query })).text();

table(
  "a display name",
  "Zo\u00eb L\u00e9vi",
  [
    "Zoe\u0308 Le\u0301vi",
    "  Zo\u00eb\u00a0 L\u00e9vi\r\n",
    "\u202bZo\u00eb L\u00e9vi\u202c",
    "\u2068Zo\u00eb\u2069\t\u200eL\u00e9vi\u200f",
    "\ufeffZoe\u200b\u0308 Le\u00ad\u0301vi\ufffc",
  ],
  {
    "the field in the lobby": (typed) => describeNameError(typed) ?? rememberName(null, typed),
    "the form for a new table": (name) =>
      !firstErrorOf(errorsOf({ ...emptyForm, name })) && requestOf({ ...emptyForm, name }).name,
    "POST /api/rooms": async (name) => JSON.parse(await ask("room", (await server.room({ name })).code)).name,
    "--name": (typed) => flags("--name", typed).name,
  },
);

test("a display name in signed or stored data is validated exactly as written, without trimming or Unicode normalization", () => {
  for (const name of ["Ada  Lovelace ", "Ada\u200b", "\u2062", "A\ufffc"]) {
    expect([validateRecordedName(name), parse(nameField, name)]).toEqual([undefined, { ok: true, value: name }]);
  }
  for (const name of ["Zoe\u0308", "\u202bNoa\u202c"]) expect(parse(nameField, name).ok).toBe(false);
});

const codeOf = (address: string | null) => address?.slice("/r/".length);
table("a room code", CODE, copiedCode(CODE), {
  "the field on the start page": (typed) => codeOf(destinationOf(typed)),
  "/r/<code>": (typed) => codeOf(inPath(typed)),
  "/api/v1/tables/<code>": (typed) => tableParam.parse(typed),
  "--room": (typed) => flags("--room", typed).roomCode,
  "the SDK's `table` option": (typed) => tableOf({ table: typed }).table,
});

test("GET /api/rooms/<code> accepts a room code with copy-paste noise, such as spaces or invisible characters", async () => {
  const { code } = await server.room();
  for (const typed of copiedCode(code)) expect(JSON.parse(await ask("room", typed)), typed).toMatchObject({ code });
});

table(
  "a table's URL",
  [CODE, HASH],
  [
    `Join us: <${LINK}#${HASH}>, at nine`,
    `\u200e${LINK.toLowerCase()}#0x${HASH.toUpperCase()}\u200e`,
    `${LINK.replace("7QK4", "7QK4%20")}#${HASH}`,
    `${LINK.replace("7QK4", "7QK4 ")}#${HASH}`,
    `${LINK.replace("/r/", "/r\u200b/")}#${HASH}`,
    `${LINK}#${HASH}.14.${HASH.slice(0, 9)}\n${HASH.slice(9)}`,
  ],
  {
    "the field on the start page": (typed) => codeOf(destinationOf(typed))?.split(/[#.]/, 2),
    "--room": (typed) => [flags("--room", typed).roomCode, flags("--room", typed).networkId],
    "the SDK's `table` option": (typed) => [tableOf({ table: typed }).table, tableOf({ table: typed }).networkId],
  },
);

const ORIGIN = "https://table.example";
const ADDRESSES = [` ${ORIGIN}/\n`, `<${ORIGIN}>`, `“${ORIGIN}”.`, `\u202a${ORIGIN}\u202c`, LINK.toUpperCase()];
table("a server's address", ORIGIN, ADDRESSES, {
  "--server": (typed) => flags("--server", typed).origin,
  "the SDK's `url` option": (typed) => serverOf(typed).url,
});

const LINKS = [`Join: <${LINK}>`, LINK.replace("/r/", "\u200b/R/"), `${ORIGIN}/api/v1/tables/${CODE}`];
table("the server's address within a table's URL", ORIGIN, LINKS, {
  "--room": (typed) => flags("--room", typed).origin,
});

table("a network ID", HASH, copiedHex(HASH), {
  "/api/v1/tables/<network ID>": (typed) => tableParam.parse(typed),
  "the fragment of a table's address": (typed) => identityIn(encodeURIComponent(typed)),
  "the SDK's `table` option": (typed) => tableOf({ table: typed }).networkId,
  "the SDK's networkId": (networkId) => tableOf({ table: CODE, networkId }).networkId,
});

const idOfPlace = (place: object | null) => (place !== null && "id" in place ? place.id : null);
table("a transaction ID or a key", HASH, copiedHex(HASH), {
  "the search box": idIn,
  "/r/<code>/tx/<id>": (typed) => inPath(CODE, "tx", typed)?.split("/").at(-1),
  "the URL parameter ?sel=": (typed) => idOfPlace(parseSelection(`t${typed}`)),
  "the URL parameter ?page=": (typed) => idOfPlace(parseChainPage(`t${typed}`)),
  "/api/v1": (typed) => hashParam.parse(typed),
  "roundtable.transaction()": parseTxId,
  "roundtable.seats.vouch()": parseKey,
  "the SDK's `id` argument": (typed) => idOf(typed),
});

const COUNT = { count: { type: "integer", what: "", min: 0, max: 1e6, default: 1 } } as const;
const heightOfPlace = (place: object | null) => (place !== null && "height" in place ? place.height : null);
table("a number", 12_345, [...copied("12345"), "12 345", "12\u202f345", "12,345", "12’345"], {
  "the form for a new table": (roundMs) => paramsOf({ ...emptyForm, overrides: { roundMs } }).roundMs,
  "the search box": (typed) => heightIn(typed, 20_000),
  "/r/<code>/block/<height>": (typed) => Number(inPath(CODE, "block", typed)?.split("/").at(-1)),
  "the URL parameter ?sel=": (typed) => heightOfPlace(parseSelection(`b${typed}`)),
  "the URL parameter ?page=": (typed) => heightOfPlace(parseChainPage(`b${typed}`)),
  "/api/v1": (typed) => heightParam.parse(typed),
  "roundtable.block()": parseHeight,
  "roundtable.submit()": parseNamespace,
  "a command-line flag": (typed) => taken(parseOptions(COUNT, ["--count", typed])).count,
});

test("an integer flag accepts 1e3 and 0x10, and refuses a blank value, 2.000 and 1.5", () => {
  const read = (typed: string) => parseOptions(COUNT, ["--count", typed]);
  expect(["1e3", "0x10"].map((typed) => taken(read(typed)).count)).toEqual([1_000, 16]);
  expect(["", " ", "2.000", "1.5"].filter((typed) => read(typed).ok)).toEqual([]);
});

test("the ID in a link to a tab's shared event history is accepted with copy-paste noise, such as spaces or quotes", async () => {
  const { id } = await server.tell<{ readonly id: string }>("moments", "encrypted");
  for (const typed of copiedCode(id))
    expect([momentIdIn(typed), await ask("moment", typed)]).toEqual([id, "encrypted"]);
});

const SECRET = HASH.slice(0, 32);
table(
  "the key of a shared trace excerpt",
  SECRET,
  [...copiedHex(SECRET), `${SECRET}, be quick`, `${SECRET}:~:text=Round`],
  {
    "the fragment of its link": (typed) => momentKeyIn(`#${encodeURI(typed)}`),
  },
);

table("the ID of a phone's remote control", "next", copiedHex(SECRET), {
  "/api/remotes/<id>": async (typed) => {
    await server.tell("remote", { side: "page", word: "next" }, { code: typed });
    return JSON.parse(await ask("remote", typed, undefined, "?side=phone&after=0")).word;
  },
});
