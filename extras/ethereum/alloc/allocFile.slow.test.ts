import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import { genesisSummary } from "@/extras/headless/cli/keys/genesisSummary";
import { createGenesisFile, readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { present } from "@/lib/base/assert";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { allocIn, piecesOf } from "@/lib/protocol/chain/evmAlloc";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { lateChain } from "@/lib/protocol/lightClient/testing/growingChain";

const { validators } = (await lateChain(0, 0)).table.genesis;
const FOUNDERS = validators.flatMap((each) => ["--validator", `${each.name}=${identityLine(each)}`]);
const [A, B] = [`0x${"aa".repeat(20)}`, `0x${"bb".repeat(20)}`];
const word = (digits: string) => digits.padStart(64, "0");
const folder = suiteFolder();

function read(content: object | string, options = "--evm") {
  const path = join(folder, "geth.json");
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  return readOptions(["table.json", ...FOUNDERS, "--alloc", path, ...options.split(" ").filter(Boolean)]);
}

function pinnedOf(content: object, options?: string) {
  const wanted = read(content, options);
  return present(wanted.ok ? wanted.value.pinned : expect.fail(wanted.error), "a genesis");
}

const GETH = {
  [B.slice(2).toUpperCase()]: { balance: "0xde0b6b3a7640000", nonce: "0x2", code: null, secretKey: "0x01", _note: "" },
  [A]: { balance: 5, code: "0x60FF", storage: { "0x02": "0x0B", [word("1")]: "0a", "0x03": "0x00", "0x": "0x" } },
  [`0x${"cc".repeat(20)}`]: { balance: "0" },
};

test("--alloc reads the same accounts from a geth genesis, an anvil state file or a plain map of addresses", () => {
  const { alloc = [], genesis } = pinnedOf({ config: { chainId: 1 }, alloc: GETH }, "--evm --no-faucet");
  const storage = [1, 2].map((slot) => ({ slot: word(String(slot)), value: word((9 + slot).toString(16)) }));
  expect(alloc).toEqual([
    { address: A.slice(2), balance: word("5"), nonce: 0, code: Uint8Array.of(0x60, 0xff), storage },
    { address: B.slice(2), balance: word("de0b6b3a7640000"), nonce: 2, code: new Uint8Array(), storage: [] },
  ]);
  for (const content of [GETH, { block: {}, accounts: GETH }])
    expect(pinnedOf(content).genesis.params.evm?.rules?.alloc).toEqual(genesis.params.evm?.rules?.alloc);
  const pieces = piecesOf(alloc);
  expect(pieces.ok && allocIn(pieces.value)).toEqual(alloc);
  expect(allocIn([Uint8Array.of(0x7c, 1, 2, 3)])).toEqual([]);
});

test("the genesis file stores --alloc accounts without private keys, and is refused if the accounts are edited", async () => {
  const [pinned, path] = [pinnedOf(GETH), join(folder, "table.json")];
  await createGenesisFile(path, pinned);
  expect(readGenesisFile(path)).toEqual({ ok: true, value: pinned });
  const file = JSON.parse(readFileSync(path, "utf8"));
  expect(file.alloc[B]).toEqual({ balance: "1000000000000000000", nonce: "2" });
  for (const alloc of [{ ...file.alloc, [B]: { balance: "1" } }, undefined]) {
    writeFileSync(path, JSON.stringify({ ...file, alloc }));
    expect(readGenesisFile(path)).toMatchObject({ error: expect.stringContaining("edited or damaged") });
  }
});

test("the genesis summary counts the --alloc accounts, and names a contract that a system contract overrides", () => {
  const requests = "0x00000961Ef480Eb55e80D19ad83579A64c007002";
  const summary = genesisSummary(pinnedOf({ ...GETH, [requests]: { code: "0x3373" } }));
  expect(summary.filter((line) => /alloc/i.test(line))).toEqual([
    "Alloc:      3 accounts, 2 with code, 1.000000000000000005 ETH",
    `Alloc:      ${requests} has the chain's own code, and no storage`,
  ]);
});

const many = Array.from({ length: 129 }, (_, at) => [String(at).padStart(40, "0"), { code: "00".repeat(65_536) }]);

test.each<[string, object | string, string?]>([
  ["need --evm", GETH, ""],
  ["in --fund and in --alloc", GETH, `--evm --fund ${A}=1`],
  ["want at least 132096 with evm.alloc", GETH, "--evm --param maxTxBytes=65536"],
  ["no account would have ether", { [A]: { code: "0x00" } }, "--evm --no-faucet"],
  ["invalid JSON", "{"],
  ["no object of accounts", []],
  ["no account with", {}],
  ["want an address", { "0x12": { balance: "1" } }],
  [`the account ${A} twice`, { [A]: { balance: "1" }, [A.slice(2)]: { balance: "2" } }],
  ["in quotes if it is large", `{"${A}": {"balance": 1000000000000000000001}}`],
  ["invalid balance", { [A]: { balance: "-1" } }],
  [`lower the balance of ${A}`, { [A]: { balance: `0x${"f".repeat(64)}` } }],
  ["invalid code", { [A]: { code: "0x600" } }],
  ['the field "storge"', { [A]: { code: "0x00", storge: {} } }],
  ["invalid slot", { [A]: { code: "0x00", storage: { one: "0x01" } } }],
  ["twice or out of order", { [A]: { code: "0x00", storage: { "0x01": "0x01", "0x0001": "0x02" } } }],
  ["storage without code", { [A]: { storage: { "0x01": "0x01" } } }],
  ["want at most 65536", { [A]: { code: "00".repeat(65_537) } }],
  ["want at most 8388608", Object.fromEntries(many)],
])(
  "`genesis` refuses an invalid, oversized or misused --alloc file, and the error says '%s'",
  (cause, content, options) => {
    expect(read(content, options)).toEqual({ ok: false, error: expect.stringContaining(cause) });
  },
);

test("an account with very many wrong slots is refused like an account with one", () => {
  const storage = Object.fromEntries(Array.from({ length: 150_000 }, (_, slot) => [slot, 0]));
  expect(read({ [A]: { storage } })).toMatchObject({ error: expect.stringContaining("got an invalid storage") });
});

test.each([
  ["one value", "[".repeat(513)],
  ["the lines of a dump", `{"root":"0x${word("1")}"}\n${"[".repeat(513)}`],
])("an --alloc file with %s beyond the limits of JSON is refused with the limit", (_, text) => {
  expect(read(text)).toMatchObject({ error: expect.stringContaining("nested too deeply, want at most 512 levels") });
});

test("--alloc refuses a dump at its first wrong line, whatever follows, and counts empty lines", () => {
  const root = JSON.stringify({ root: `0x${word("0")}` });
  expect(read(`${root}\n0\nno JSON`)).toMatchObject({
    error: expect.stringContaining("an account without its address"),
  });
  expect(read(`${root}\r\n\r${"\n".repeat(1e6)}x`)).toMatchObject({ error: expect.stringContaining("line 1000002: ") });
});

// A pattern that backtracks over the blanks would take hours.
test("--alloc refuses the start of hexadecimal gzip that is followed by millions of blanks", () => {
  expect(read(`1f8b${" ".repeat(3e6)}x`)).toMatchObject({ error: expect.stringContaining("invalid JSON") });
});
