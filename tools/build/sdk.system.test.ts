/**
 * The SDK as it is installed elsewhere, as `roundtable/sdk` and as the package roundtable-sdk, with examples/ledger and the
 * manual's programs. Its calls are tested in extras/sdk; a real gateway answers it in e2e/package.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway } from "@/extras/sdk/testing/gatewayServer";
import { addAnswered, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { present } from "@/lib/base/assert";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { VERSION } from "@/lib/base/version";
import { copyTree } from "@/lib/cli/copyTree";
import { programArgs, ROOT, toolEntry } from "@/lib/cli/tools";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { blocksIn } from "@/tools/checks/markdown";
import { installSdk } from "@/tools/testing/installSdk";

const run = promisify(execFile);
const home = suiteFolder();
const chain = await growingChain();
const gateway = createTestGateway(chain);
// Whatever is accepted is final in the next block.
gateway.change = async (path, response) => {
  if (path === "transactions") await chain.add(gateway.pool.splice(0));
  return response;
};

/** Serves a table that opens each sealed transaction at once, and returns its link. The SDK seals only for a recent head. */
async function newSealingTable(): Promise<string> {
  const sealing = createTestGateway(await sealingChain());
  sealing.change = async (path, response) => {
    if (path === "transactions") await addAnswered(sealing.chain, sealing.pool.splice(0));
    return response;
  };
  const served = await serveGateway(sealing);
  onTestFinished(() => void served.stop());
  return `${served.url}/r/7QK4MZ2X#${sealing.chain.table.networkId}`;
}

let link: string;
let stop = (): void => {};
beforeAll(async () => {
  await chain.add([txOf("no transfer", 7), txOf("{}", 7)]);
  const served = await serveGateway(gateway);
  stop = served.stop;
  link = `${served.url}/r/7QK4MZ2X#${chain.table.networkId}`;
  await run(process.execPath, [...programArgs("tools/commands/sdk.ts"), "--out", home], { cwd: ROOT });
  await installSdk(home);
  for (const name of ["ada", "ben"]) copyTree(resolve(ROOT, "examples/ledger"), join(home, name, "ledger"));
  // Only Ada also has the small package.
  const cwd = join(home, "ada", "ledger");
  const args = ["install", "--no-audit", "--no-fund", "--prefix", cwd, `../../roundtable-sdk-${VERSION}.tgz`];
  await run("npm", args, { cwd, shell: process.platform === "win32" });
});
afterAll(() => stop());

/** What the example prints, by name. */
async function ledger(name: string, ...args: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const { stdout } = await run(process.execPath, ["ledger.mjs", link, ...args], { cwd: join(home, name, "ledger") });
  return Object.fromEntries(stdout.split("\n").map((line) => line.split(/ +/) as [string, string]));
}

test("two installations of the ledger example reach the same state hash, whether they resume or start from scratch", async () => {
  const ben = await ledger("ben");
  const paid = await ledger("ada", ben.account ?? "", "30");
  expect(paid).toMatchObject({ height: "2", balance: "70" });
  // More than there is: the ledger skips it.
  const same = await ledger("ada", ben.account ?? "", "71");
  expect(same).toMatchObject({ height: "3", balance: "70" });
  const later = await ledger("ben");
  expect(later).toMatchObject({ height: "3", balance: "130", state: same.state });
  rmSync(join(home, "ben", "ledger", "ledger-state.json"));
  expect((await ledger("ben")).state).toBe(same.state);
  // The skipped transfer has the same nonce and signature when it is sent again.
  await ledger("ben", paid.account ?? "", "1");
  expect(await ledger("ada", ben.account ?? "", "71")).toMatchObject({ balance: "0" });
});

test("the ledger example prints its usage for wrong arguments, and an error for a malformed table link", async () => {
  const folder = join(home, "ada", "ledger");
  const said = (...args: readonly string[]) =>
    run(process.execPath, ["ledger.mjs", ...args], { cwd: folder }).then(
      () => "",
      ({ stderr }: { readonly stderr: string }) => stderr,
    );
  const usage = "Usage: node ledger.mjs LINK [ACCOUNT AMOUNT]\n";
  expect([await said(), await said(link, "ben", "30")]).toEqual([usage, usage]);
  expect(await said("somewhere")).toMatch(/^malformed: got link somewhere, want .+\n$/);
});

test("after `npm run sdk`, the ledger example runs in the checkout", async () => {
  const cwd = join(home, "cai");
  mkdirSync(cwd);
  const { stdout } = await run(process.execPath, [resolve(ROOT, "examples/ledger/ledger.mjs"), link], { cwd });
  expect(stdout).toMatch(/^balance +100$/m);
});

test("no example depends on a Roundtable tarball, or installs a Playwright beside the one that the fixture loads", () => {
  const manifests = readdirSync(resolve(ROOT, "examples")).map((name) =>
    resolve(ROOT, "examples", name, "package.json"),
  );
  const names = manifests.filter(existsSync).flatMap((path) => {
    const { dependencies, devDependencies } = JSON.parse(readFileSync(path, "utf8"));
    return Object.keys({ ...dependencies, ...devDependencies });
  });
  expect(names).toContain("viem");
  expect(names.filter((name) => /roundtable|playwright/.test(name))).toEqual([]);
});

/** What each program of the SDK's reference prints, by the heading above it. */
const PRINTS: Readonly<Record<string, RegExp>> = {
  "Quick start": /^final in block \d+\n$/,
  createClient: /^\w{64}\n$/,
  verifyReceipt: /^true\n$/,
  getTable: / started with \d+ validators\n$/,
  getHead: /^block \d+ is \w{64}\n$/,
  getReadiness: /^ready\n$/,
  getHeaders: /^\[ 1, 2 \]\n$/,
  getBlock: /^2 transactions\n$/,
  getBlocks: /^continue from height \d+\n$/,
  getNamespaceBlocks: /'no transfer'.*'pay ada 5'/s,
  getTransaction: /^final\n$/,
  getReceipt: /"roundtable-receipt\/2"/,
  submit: /^\w{64} false\n$/,
  submitSealed: /^\w{64}\n$/,
  waitForOpening: /^sell 2 at 99\n$/,
  submitBatch: /^(\w{64}\n){2}$/,
  waitForReceipt: /^final in block \d+, at log index \d+\n$/,
  watchBlocks: /^block 1\nblock 2\n$/,
  watchNamespace: /^block 1 has 2 transactions in namespace 7\nblock 2 has \d+ .*\n$/,
  checkGrowth: /^the log grew by 0 transactions\n$/,
  Checkpoints: /^verified up to block \d+\n$/,
};

test("every example in the SDK reference runs and prints the expected output", async () => {
  const programs = readFileSync(resolve(ROOT, "docs/reference/sdk.md"), "utf8")
    .split(/^#+ /m)
    .flatMap((section) => blocksIn(section, "js").map((code) => [section.split("\n", 1).join(), code] as const));
  expect(programs.map(([heading]) => heading)).toEqual(Object.keys(PRINTS));
  const cwd = join(home, "ada", "ledger");
  // The example of a call uses the variables of the quick start.
  await chain.add([txOf("pay ada 5", 7)]);
  const prelude = `import { createClient, verifyReceipt } from "roundtable-sdk";
    const link = process.argv[2];
    const client = createClient({ url: link, table: link });
    const id = "${txIdOf(chain.table.networkId, txOf("pay ada 5", 7))}";`;
  for (const [heading, code] of programs) {
    writeFileSync(join(cwd, "program.mjs"), code.startsWith("import ") ? code : `${prelude}\n{\n${code}}`);
    const table = code.includes("submitSealed") ? await newSealingTable() : link;
    const { stdout } = await run(process.execPath, ["program.mjs", table], { cwd });
    expect(stdout, heading).toMatch(PRINTS[heading] ?? "");
  }
  // The last program resumes from the checkpoint that it has saved.
  const { length: height } = chain.blocks;
  await chain.add([]);
  await run(process.execPath, ["program.mjs", link], { cwd });
  expect(JSON.parse(readFileSync(join(cwd, "checkpoint.json"), "utf8"))).toMatchObject({ height: height + 1 });
});

/** The file names that the guides give their programs, in the order of each page. */
const GUIDES = {
  "docs/extras/programs.md": ["first.mjs", "store.mjs"],
  "docs/extras/sealing.md": ["sealed.mjs"],
};

/** Saves a program of a guide next to the installed SDK. Returns a function that runs it and gives its output. */
function programOf(
  page: keyof typeof GUIDES,
  name: string,
  table = link,
): (...args: readonly string[]) => Promise<string> {
  const programs = blocksIn(readFileSync(resolve(ROOT, page), "utf8"), "js");
  expect(programs, "the programs that this test runs").toHaveLength(GUIDES[page].length);
  const program = present(programs[GUIDES[page].indexOf(name)], `the program ${name}`);
  const cwd = join(home, "ben", "ledger");
  writeFileSync(join(cwd, "guide.mjs"), program);
  return async (...args) => (await run(process.execPath, ["guide.mjs", table, ...args], { cwd })).stdout;
}

test("the example in programs.md saves a receipt that `roundtable verify` accepts", async () => {
  const printed = await programOf("docs/extras/programs.md", "first.mjs")();
  expect(printed).toMatch(new RegExp(`^accepted \\w{64}\\nfinal in block ${chain.blocks.length} at index \\d+\\n$`));
  const receipt = join(home, "ben", "ledger", "receipt.json");
  const verify = [...programArgs("extras/sdk/commands/verify.ts"), receipt, "--network", link];
  expect((await run(process.execPath, verify, { cwd: ROOT })).stdout).toContain("my first transaction");
});

test("the example in sealing.md saves a receipt that proves the decrypted payload", async () => {
  const sealingLink = await newSealingTable();
  expect(await programOf("docs/extras/sealing.md", "sealed.mjs", sealingLink)()).toBe("opened buy 5 at 101\n");
  const receipt = join(home, "ben", "ledger", "receipt.json");
  const verify = [...programArgs("extras/sdk/commands/verify.ts"), receipt, "--network", sealingLink];
  expect((await run(process.execPath, verify, { cwd: ROOT })).stdout).toContain("Opened payload: buy 5 at 101");
});

test("the rollup of the guide applies a repeated command, skips an invalid one, and derives the same state again from block 1", async () => {
  const store = programOf("docs/extras/programs.md", "store.mjs");
  for (const color of ["blue", "red", "blue"]) await store(`set color ${color}`);
  await store("not a command");
  const printed = await store("set size 5");
  expect(printed).toBe(`height ${chain.blocks.length}: {"color":"blue","size":"5"}\n`);
  rmSync(join(home, "ben", "ledger", "store.json"));
  expect(await store()).toBe(printed);
});

test("the SDK's entry file is under 66 KiB gzipped, and its type declarations compile without other packages", async () => {
  const installed = join(home, "ada", "ledger", "node_modules", "roundtable-sdk");
  expect(gzipSync(readFileSync(join(installed, "index.mjs"))).length).toBeLessThan(66 * 1024);
  expect(readFileSync(join(installed, "LICENSES.txt"), "utf8")).toMatch(
    /@noble\/hashes.*Paul Miller.*curve25519-dalek/s,
  );
  // Without this file the SDK still works, but slowly.
  const probe = 'const { loadWasmCurve } = await import("./curve.mjs"); console.log(typeof (await loadWasmCurve()));';
  expect((await run(process.execPath, ["--input-type=module", "-e", probe], { cwd: installed })).stdout).toBe(
    "object\n",
  );
  mkdirSync(join(home, "ada", "ledger", "src"));
  const program = join(home, "ada", "ledger", "src", "program.mts");
  writeFileSync(
    program,
    `import { type Block, createClient, RoundtableError, verifyReceipt } from "roundtable-sdk";
    const client = createClient({ url: "http://x", table: "7QK4MZ2X" });
    const blocks: readonly Block[] = await client.getNamespaceBlocks({ namespace: 7 });
    const [result] = await client.submitBatch(["a", { payload: new Uint8Array(1), namespace: 7 }]);
    if (result !== undefined && "id" in result) verifyReceipt(blocks[0]?.blockId ?? "", { networkId: result.id });
    else throw new RoundtableError("timeout", "");
    // @ts-expect-error A height is a number.
    await client.getBlock({ height: "1" });`,
  );
  const strict = [
    "--ignoreConfig",
    "--strict",
    "--noEmit",
    "--module",
    "nodenext",
    "--target",
    "es2022",
    "--lib",
    "es2023,dom",
  ];
  const findings = await run(process.execPath, [toolEntry("typescript"), ...strict, "--types", "", program]).then(
    () => "",
    ({ stdout }: { readonly stdout: string }) => stdout,
  );
  expect(findings).toBe("");
});

test.each([
  ["node16", "node16", "cts"],
  ["node16", "node16", "mts"],
  ["preserve", "bundler", "mts"],
])(
  "roundtable/sdk loads and has types with module %s and resolution %s in a .%s file",
  async (module, resolution, ending) => {
    writeFileSync(
      join(home, `typed.${ending}`),
      `import { createClient } from "roundtable/sdk";
    // @ts-expect-error A link is text.
    void (() => createClient(1));
    console.log(typeof createClient);`,
    );
    const flags = ["--ignoreConfig", "--strict", "--types", "", "--module", module, "--moduleResolution", resolution];
    await run(process.execPath, [toolEntry("typescript"), ...flags, `typed.${ending}`], { cwd: home });
    expect((await run(process.execPath, [`typed.${ending.replace("t", "j")}`], { cwd: home })).stdout).toBe(
      "function\n",
    );
  },
);

test("the types of roundtable/sdk/viem compile without skipLibCheck", async () => {
  writeFileSync(join(home, "chain.mts"), `export { getChain } from "roundtable/sdk/viem";`);
  const flags = ["--ignoreConfig", "--strict", "--noEmit", "--types", "", "--module", "nodenext"];
  const findings = await run(process.execPath, [toolEntry("typescript"), ...flags, "chain.mts"], { cwd: home }).then(
    () => null,
    ({ stdout }: { readonly stdout: string }) => stdout,
  );
  expect(findings).toBeNull();
});

test("require gets the module that import gets, and a loader without ES modules gets a working copy", async () => {
  const program = `const sdk = require("roundtable/sdk");
    const { getChain } = require("roundtable/sdk/viem");
    Promise.all([import("roundtable/sdk"), getChain("nowhere").catch((error) => error), sdk.createClient(process.argv[1]).submitSealed("a")])
      .then(([imported, error, { id }]) => {
        console.log(imported.RoundtableError === sdk.RoundtableError, error instanceof sdk.RoundtableError, id.length);
        process.exit();
      });`;
  const printed = async (...flags: readonly string[]) =>
    (await run(process.execPath, [...flags, "-e", program, await newSealingTable()], { cwd: home })).stdout;
  expect([await printed(), await printed("--no-experimental-require-module")]).toEqual([
    "true true 64\n",
    "false true 64\n",
  ]);
});
