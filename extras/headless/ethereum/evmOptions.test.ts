import { join } from "node:path";
import { expect, test } from "vitest";
import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import { genesisSummary } from "@/extras/headless/cli/keys/genesisSummary";
import { genesisWarnings } from "@/extras/headless/cli/keys/genesisWarnings";
import { createGenesisFile, readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { PRESET_NAMES } from "@/lib/protocol/chain/params";
import { lateChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { evmRows } from "./evmOptions";

const { validators } = (await lateChain(0, 0)).table.genesis;
const FOUNDERS = validators.flatMap((each) => ["--validator", `${each.name}=${identityLine(each)}`]);
const CHECKED = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
const LOW = `0x${"01".repeat(20)}`;
const read = (options: string) => readOptions(["table.json", ...FOUNDERS, ...options.split(" ")]);

function pinnedOf(options: string) {
  const commandOptions = read(options);
  return present(commandOptions.ok ? commandOptions.value.pinned : expect.fail(commandOptions.error), "a genesis");
}

test.each(PRESET_NAMES)(
  "`genesis --evm --preset %s` configures an Ethereum chain with a faucet and no prefunded account",
  (preset) => {
    const { params } = pinnedOf(`--evm --preset ${preset}`).genesis;
    expect(params).toMatchObject({
      maxTxBytes: EVM_MAX_TX_BYTES,
      evm: { ...defaultEvm(), faucet: true, accounts: [] },
    });
  },
);

test("the genesis file and its summary list the --fund accounts, sorted by address", async () => {
  const pinned = pinnedOf(`--evm --no-faucet --fund ${CHECKED}=1000 --fund ${LOW}=0.5 --param evm.blockSeconds=1`);
  const evm = present(pinned.genesis.params.evm, "a chain");
  expect(evm).toMatchObject({ blockSeconds: 1, accounts: [{ balance: "500000000000000000" }, {}] });
  expect(evmRows(evm, 7)).toEqual([
    ["Chain ID", "7"],
    ["Faucet", "off"],
    ["Account", `${LOW} 0.5 ETH`],
    ["Account", `${CHECKED} 1000 ETH`],
  ]);
  const folder = testFolder();
  await createGenesisFile(join(folder, "table.json"), pinned);
  expect(readGenesisFile(join(folder, "table.json"))).toEqual({ ok: true, value: pinned });
});

test.each([
  ["--evm --param evm.chainId=4242 --param evm.idleSeconds=0", { chainId: 4_242, idleSeconds: 0, keyless: true }],
  [`--evm --no-faucet --fund ${LOW}=1`, { chainId: 0, keyless: false }],
  [`--evm --no-faucet --fund ${LOW}=1 --param evm.keyless=true`, { keyless: true }],
])("`genesis %s` writes the EVM parameters %j (keyless allows transactions without a chain ID)", (options, rules) => {
  expect(pinnedOf(options).genesis.params.evm?.rules).toMatchObject({ ...rules, development: false });
});

test("`genesis --reader` records which keys may read the table, and the summary shows them", () => {
  const key = "ab".repeat(32);
  const rowsOf = (options: string) => genesisSummary(pinnedOf(options)).filter((row) => row.startsWith("Reader"));
  expect(pinnedOf(`--reader ${key}`).genesis.params.readers).toEqual([key]);
  expect([`--reader ${key}`, "--reader none", "--api"].flatMap(rowsOf)).toEqual(
    [key, "validators and submitters only", "every peer"].map((text) => `Reader:     ${text}`),
  );
});

test("E21: `genesis --from SNAPSHOT` inherits the parameters of the snapshot's table, unless an option overrides them", () => {
  const key = "ab".repeat(32);
  const old = pinnedOf(`--evm --preset lecture --submitter ${key} --reader none --param evm.keyless=0`).genesis.params;
  function paramsOf(options: string) {
    const commandOptions = read(`--from old.snapshot --network ${key} ${options}`);
    const pinned = present(
      commandOptions.ok ? commandOptions.value.from : expect.fail(commandOptions.error),
      "a snapshot",
    ).pin(old);
    return pinned.ok ? pinned.value.genesis.params : pinned.error;
  }
  expect(paramsOf("--api")).toEqual(old);
  expect(paramsOf("--preset fast --submitter any --no-faucet --param evm.gasLimit=2000000")).toEqual({
    ...{ ...old, roundMs: 1_000, clearingMs: 0, idleMs: 250, submitters: undefined },
    evm: { ...old.evm, faucet: false, gasLimit: 2_000_000 },
  });
  expect(paramsOf("--param evm.gasLimit=5")).toContain("got evm.gasLimit 5");
});

test.each([
  ["--reader nobody", "--reader"],
  ["--from old.snapshot --accept-loss", "missing required option --network"],
  ["--evm --accept-loss", "only with --from"],
  [`--from old.snapshot --fund ${LOW}=1`, "keeps the chain's accounts"],
  ["--from old.snapshot --param evm.chainId=5", "and its ID"],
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
  ["--evm --param maxDriftMs=3600000", "want at most 60000"],
  ["--evm --param evm.gas=5", "evm.gasLimit"],
])("`genesis` refuses the invalid options `%s` with an error that mentions '%s'", (options, words) => {
  expect(read(options)).toEqual({ ok: false, error: expect.stringContaining(words) });
});

test("--l1-chain-id gives a chain without a faucet, and the summary says what kind of bridge it has", () => {
  const pinned = pinnedOf("--evm --l1-chain-id 11155111");
  const l1 = { chainId: 11_155_111, deadlineSeconds: 604_800 };
  expect(pinned.genesis.params.evm).toMatchObject({ faucet: false, accounts: [], l1 });
  expect(genesisSummary(pinned).join("\n")).toMatch(
    /chain 11155111, through a committee bridge for test networks\n.*604800 s/,
  );
  const from = read("--from old.snapshot --allow-unknown-network");
  const carried = from.ok && from.value.from?.pin(pinned.genesis.params);
  expect(carried).toMatchObject({ error: expect.stringContaining("settles on a Layer 1") });
});

test.each([
  ["--l1-chain-id 5", "need --evm"],
  ["--evm --l1-deadline 60", "needs --l1-chain-id"],
  ["--evm --l1-chain-id 1", "mainnet"],
  ["--evm --l1-chain-id sepolia", "want a number"],
  ["--evm --l1-chain-id 5 --l1-deadline 7d", "want a number of seconds"],
  ["--evm --l1-chain-id 5 --l1-deadline 9", "from 10 to 2592000"],
  ["--evm --l1-chain-id 5 --param evm.chainId=5", "want two IDs"],
  [`--evm --l1-chain-id 5 --fund ${LOW}=1`, "from deposits"],
])("`genesis` refuses the invalid bridge options `%s` with an error that mentions '%s'", (options, error) => {
  expect(read(options)).toEqual({ ok: false, error: expect.stringContaining(error) });
});

test.each([
  ["11155111", []],
  ["31337 --l1-deadline 600", []],
  ["11155111 --l1-deadline 600", ["waits for finality"]],
  ["31337 --l1-deadline 10", ["got roundMs 2000"]],
  ["31337 --param maxBlockTxs=5", ["got maxBlockTxs 5"]],
  ["31337 --param evm.workPerSecond=16000000", ["got evm.workPerSecond"]],
])(
  "P40: `genesis` warns only if a parameter is risky for the bridge: `--l1-chain-id %s` gives the warnings %j",
  (options, warnings) => {
    expect(genesisWarnings(pinnedOf(`--evm --l1-chain-id ${options}`), {})).toEqual(
      warnings.map((words) => expect.stringContaining(words)),
    );
  },
);
