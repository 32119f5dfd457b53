/** `genesis --alloc` with the dumps of anvil and geth, and what the command warns of. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { expect, test } from "vitest";
import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import { genesisWarnings } from "@/extras/headless/cli/keys/genesisWarnings";
import { present } from "@/lib/base/assert";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { lateChain } from "@/lib/protocol/lightClient/testing/growingChain";

/** The response of anvil 1.7 with the chain ID 777 and two accounts, after one deployment. */
const RESPONSE = readFileSync(join(import.meta.dirname, "testing/anvilDumpState.json"), "utf8");
const HEX: string = JSON.parse(RESPONSE).result;
const GZIP = Buffer.from(HEX.slice(2), "hex");
const STATE = JSON.parse(gunzipSync(GZIP).toString());
const CONTRACT = "0x5fbdb2315678afecb367f032d93f642f64180aa3";
/** As anvil's `eth_getProof` has reported it. */
const STORAGE_ROOT = "0xfcbdb9e7191a6bc6efbe2e1903a50bd3c79312366db1e46acf7e94788c2b4c3e";
const ROOT: string = STATE.blocks.find(({ header }: typeof STATE) => header.number === "0x1").header.stateRoot;

/** The same accounts as geth spells them. */
const LINES = Object.entries<{ balance: Hex; nonce: number; code: Hex; storage: Record<Hex, Hex> }>(STATE.accounts).map(
  ([address, { balance, nonce, code, storage }]) => ({
    ...{ address, key: keccak256(address as Hex), balance: String(BigInt(balance)), nonce, codeHash: keccak256(code) },
    ...(address === CONTRACT && { root: STORAGE_ROOT }),
    ...(code !== "0x" && { code }),
    storage: Object.fromEntries(Object.entries(storage).map(([slot, value]) => [slot, value.replace(/^0x(00)*/, "")])),
  }),
);
const linesOf = (accounts: readonly object[], end = "\n") =>
  [{ root: ROOT }, ...accounts].map((line) => JSON.stringify(line) + end).join("");
const DUMP = { root: ROOT.slice(2), accounts: Object.fromEntries(LINES.map((line) => [line.address, line])) };
const withContract = (change: object) =>
  LINES.map((line) => (line.address === CONTRACT ? { ...line, ...change } : line));

const { validators } = (await lateChain(0, 0)).table.genesis;
const FOUNDERS = validators.flatMap((each) => ["--validator", `${each.name}=${identityLine(each)}`]);
const folder = suiteFolder();

function read(content: object | string, ...options: readonly string[]) {
  const path = join(folder, "dump");
  writeFileSync(path, typeof content === "string" || content instanceof Buffer ? content : JSON.stringify(content));
  return readOptions(["table.json", ...FOUNDERS, "--evm", "--alloc", path, ...options]);
}

function wantedOf(...given: Parameters<typeof read>) {
  const wanted = read(...given);
  return wanted.ok ? wanted.value : expect.fail(wanted.error);
}

function warningsOf(...given: Parameters<typeof read>) {
  const wanted = wantedOf(...given);
  return genesisWarnings(present(wanted.pinned, "a genesis"), wanted);
}

test.each<[string, object | string]>([
  ["the response of anvil_dumpState", RESPONSE],
  ["the hex result of anvil_dumpState", `${HEX}\n`],
  ["a quoted hex dump saved by PowerShell", Buffer.from(`\uFEFF"${HEX}"\r\n`, "utf16le")],
  ["a gzipped dump", GZIP],
  ["the lines of geth dump", linesOf(LINES)],
  ["the lines of geth dump saved on Windows", `\uFEFF${linesOf(LINES, "\r\n")}\r\n`],
  ["geth's dump as one object", DUMP],
  ["the response of debug_dumpBlock", { jsonrpc: "2.0", id: 1, result: DUMP }],
])("--alloc reads the same accounts from %s as from anvil's state file", (_, content) => {
  const { alloc } = present(wantedOf(STATE).pinned, "a genesis");
  expect(alloc?.find(({ address }) => `0x${address}` === CONTRACT)?.storage).toHaveLength(1);
  expect(wantedOf(content).pinned?.alloc).toEqual(alloc);
});

test.each<[string, object | string]>([
  ["does not match its codeHash", linesOf(withContract({ code: undefined }))],
  ["does not match its root", linesOf(withContract({ storage: undefined }))],
  ["do not match the dump's state root", linesOf(LINES.slice(0, -1))],
  ["without its address", linesOf(withContract({ address: undefined }))],
  ["without its address", { ...DUMP, accounts: { "pre(0x12)": LINES[0] } }],
  ["twice", linesOf([...LINES, ...LINES])],
  ["one page of a dump", { ...DUMP, next: "0x12" }],
  [`line ${LINES.length + 1}: `, linesOf(LINES).slice(0, -9)],
  ["cut short", HEX.slice(0, -20)],
  ["without a result", { jsonrpc: "2.0", id: 1, error: { code: -32601 } }],
])("--alloc refuses a truncated, inconsistent or failed state dump, and the error says '%s'", (cause, content) => {
  expect(read(content)).toEqual({ ok: false, error: expect.stringContaining(cause) });
});

const OWN = { [`0x${"77".repeat(20)}`]: { balance: "1" } };

test("`genesis` warns of funded accounts with well-known private keys, and of private keys in the --alloc file", () => {
  expect(warningsOf(RESPONSE)[0]).toMatch(/2 development accounts .*: 0xf39Fd6e5\w+, 0x70997970\w+\.$/);
  expect(warningsOf(OWN, "--fund", "0x8626f6940E2eb28930eFb4CeF49B2d1F2C9C1199=1")).toEqual([
    expect.stringContaining("0x8626f694"),
  ]);
  expect(warningsOf({ ["77".repeat(20)]: { balance: "1", secretKey: "0x01" } })).toEqual([
    expect.stringContaining("holds private keys, so its readers control 0x7777"),
  ]);
  expect(warningsOf(OWN)).toEqual([]);
});

test("`genesis` warns if the chain ID in the --alloc file differs from the table's", () => {
  const geth = (chainId: number) => ({ config: { chainId }, alloc: OWN });
  expect(warningsOf(geth(424_242))).toEqual([expect.stringContaining("--param evm.chainId=424242")]);
  expect(warningsOf(geth(424_242), "--param", "evm.chainId=5")).toEqual([expect.stringContaining("the table has 5.")]);
  expect(warningsOf(geth(424_242), "--param", "evm.chainId=424242")).toEqual([]);
  expect(warningsOf(geth(2 ** 40))).toEqual([expect.stringContaining("is at most")]);
  expect(warningsOf(RESPONSE)[1]).toContain("has the chain ID 777");
});
