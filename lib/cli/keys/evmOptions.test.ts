import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { PRESETS } from "@/lib/protocol/chain/params";
import { lateChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { createGenesisFile, readGenesisFile } from "@/lib/validator/headless/keys/genesisFile";
import { evmRows } from "./evmOptions";
import { readWanted } from "./genesisOptions";

const { validators } = (await lateChain(0, 0)).table.genesis;
const FOUNDERS = validators.flatMap((each) => ["--validator", `${each.name}=${identityLine(each)}`]);
const CHECKED = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
const LOW = `0x${"01".repeat(20)}`;
const read = (options: string) => readWanted(["table.json", ...FOUNDERS, ...options.split(" ")]);

function pinnedOf(options: string) {
  const wanted = read(options);
  return present(wanted.ok ? wanted.value.pinned : expect.fail(wanted.error), "a genesis");
}

test.each(Object.keys(PRESETS))("--evm gives the preset %s a chain with a faucet, and funds no account", (preset) => {
  const { params } = pinnedOf(`--evm --preset ${preset}`).genesis;
  expect(params).toMatchObject({ maxTxBytes: EVM_MAX_TX_BYTES, evm: { ...defaultEvm(), faucet: true, accounts: [] } });
});

test("the file and the summary have the funded accounts, in order", async () => {
  const pinned = pinnedOf(`--evm --no-faucet --fund ${CHECKED}=1000 --fund ${LOW}=0.5 --param evm.blockSeconds=1`);
  const evm = present(pinned.genesis.params.evm, "a chain");
  expect(evm).toMatchObject({ blockSeconds: 1, accounts: [{ balance: "500000000000000000" }, {}] });
  expect(evmRows(evm, 7)).toEqual([
    ["Chain ID", "7"],
    ["Faucet", "off"],
    ["Account", `${LOW} 0.5 ETH`],
    ["Account", `${CHECKED} 1000 ETH`],
  ]);
  const folder = mkdtempSync(join(tmpdir(), "roundtable-genesis-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await createGenesisFile(join(folder, "table.json"), pinned);
  expect(readGenesisFile(join(folder, "table.json"))).toEqual({ ok: true, value: pinned });
});

test.each([
  ["--evm --param evm.chainId=4242 --param evm.idleSeconds=0", { chainId: 4_242, idleSeconds: 0, keyless: true }],
  [`--evm --no-faucet --fund ${LOW}=1`, { chainId: 0, keyless: false }],
  [`--evm --no-faucet --fund ${LOW}=1 --param evm.keyless=true`, { keyless: true }],
])("%s gives the rules %j", (options, rules) => {
  expect(pinnedOf(options).genesis.params.evm?.rules).toMatchObject({ ...rules, development: false });
});

test.each([
  ["--evm --param evm.development=1", "unknown parameter"],
  ["--evm --param evm.keyless=maybe", "keyless"],
  ["--evm --param evm.chainId=2147483648", "got evm.chainId"],
  [`--fund ${LOW}=1`, "need --evm"],
  ["--no-faucet", "need --evm"],
  ["--param evm.gasLimit=2000000", "need --evm"],
  ["--evm --no-faucet", "no account would have ether"],
  [`--evm --fund ${LOW}`, "want ADDRESS=ETHER"],
  [`--evm --fund ${CHECKED.replace(/d$/, "e")}=1`, "checksum is wrong"],
  [`--evm --fund ${LOW}=1,000`, "want a positive amount"],
  [`--evm --fund ${LOW}=0`, "want a positive amount"],
  [`--evm --fund ${LOW}=1 --fund ${LOW}=2`, "repeated"],
  ["--evm --param evm.gasLimit=5", "got evm.gasLimit 5"],
  ["--evm --param evm.gas=5", "evm.gasLimit"],
])("refuses %s", (options, words) => {
  expect(read(options)).toEqual({ ok: false, error: expect.stringContaining(words) });
});
