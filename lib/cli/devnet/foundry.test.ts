/** Unmodified Foundry runs the guide's commands in examples/dapp against `roundtable devnet --evm`. */
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { createPublicClient, erc20Abi, getContractAddress, http, parseEther } from "viem";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { isWebRtcInstalled } from "@/lib/cli/gateway/keepGateway";
import { ROOT } from "@/lib/cli/tools";
import type { Announcement } from "./announcement";
import { DEVELOPMENT_ACCOUNTS } from "./ethereum";
import { type EvmDevnet, startEvmDevnet } from "./testing/evmDevnet";

const FOUNDRY_VERSION = "1.7.1";
const FOUNDRY = join(ROOT, ".cache", `foundry-${FOUNDRY_VERSION}`);
const GUIDE = readFileSync(join(ROOT, "docs/guides/ethereum.md"), "utf8");
const TIMEOUT_MS = 120_000;
const run = promisify(execFile);

/** The part of the native compiler's command line that forge uses, so that forge does not download a compiler. */
const SOLC = `#!/usr/bin/env node
const solc = require(${JSON.stringify(join(ROOT, "node_modules/solc"))});
if (process.argv.includes("--version")) console.log("Version: " + solc.version().replace(".Emscripten.clang", ""));
else console.log(solc.compile(require("node:fs").readFileSync(0, "utf8")));
`;

/** Foundry takes 150 MB, so it is not in package.json. */
async function installFoundry(): Promise<void> {
  const installed = join(FOUNDRY, "installed");
  if (existsSync(installed)) return;
  const packages = ["cast", "forge"].map((name) => `@foundry-rs/${name}@${FOUNDRY_VERSION}`);
  await run("npm", ["install", "--prefix", FOUNDRY, "--ignore-scripts", "--no-audit", "--no-fund", ...packages]);
  writeFileSync(installed, "");
}

/** The command of the guide that starts with these words, with its continuation lines. */
const commandOf = (words: string): string =>
  present(GUIDE.match(new RegExp(`^${words} (?:.*\\\\\\n)*.*`, "m"))?.[0], `the guide's command ${words}`);

describe.skipIf(!isWebRtcInstalled())("Foundry", { tags: "long", timeout: TIMEOUT_MS }, () => {
  let folder: string;
  let child: EvmDevnet;
  let devnet: Required<Announcement>;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "roundtable-foundry-test-"));
    child = startEvmDevnet(["--evm", "--seats", "2", "--data", join(folder, "devnet")]);
    cpSync(join(ROOT, "examples/dapp"), join(folder, "dapp"), { recursive: true });
    writeFileSync(join(folder, "solc.cjs"), SOLC, { mode: 0o755 });
    [devnet] = await Promise.all([child.ready, installFoundry()]);
  }, TIMEOUT_MS);
  afterAll(async () => {
    await child.stop();
    rmSync(folder, { recursive: true });
  });

  const client = () => createPublicClient({ transport: http(devnet.rpc, { retryCount: 0 }) });

  /** The command does not inherit the developer's environment or home folder, which can name other chains and keys. */
  async function foundry(words: string, privateKey: string): Promise<string> {
    const env = {
      NODE_ENV: process.env.NODE_ENV,
      PATH: [join(FOUNDRY, "node_modules/.bin"), process.env.PATH].join(delimiter),
      HOME: folder,
      RPC_URL: devnet.rpc,
      PRIVATE_KEY: privateKey,
      FOUNDRY_OFFLINE: "true",
      FOUNDRY_SOLC: join(folder, "solc.cjs"),
    };
    const options = { cwd: join(folder, "dapp"), env, timeout: TIMEOUT_MS };
    const { stdout, stderr } = await run("sh", ["-c", `exec ${commandOf(words)}`], options);
    // The npm launchers of Foundry exit with 0 after a failure, so the tests check the output and the chain.
    return stdout + stderr;
  }

  test("cast send transfers ether", async () => {
    expect(await foundry("cast send", DEVELOPMENT_ACCOUNTS[2].privateKey)).toMatch(/^status +1 \(success\)$/m);
    expect(await client().getBalance({ address: DEVELOPMENT_ACCOUNTS[1].address })).toBe(parseEther("10001"));
  });

  test("forge create deploys the token", async () => {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[3];
    const address = getContractAddress({ from, nonce: 0n });
    expect(await foundry("forge create", privateKey)).toContain(`Deployed to: ${address}`);
    const balance = await client().readContract({ abi: erc20Abi, address, functionName: "balanceOf", args: [from] });
    expect(balance).toBe(parseEther("1000000"));
  });

  test("forge script sends six transactions without --slow", async () => {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[4];
    expect(await foundry("forge script", privateKey)).toContain("ONCHAIN EXECUTION COMPLETE & SUCCESSFUL");
    expect(await client().getTransactionCount({ address: from })).toBe(6);
    const address = getContractAddress({ from, nonce: 0n });
    const pool = getContractAddress({ from, nonce: 1n });
    const reserve = await client().readContract({ abi: erc20Abi, address, functionName: "balanceOf", args: [pool] });
    expect(reserve).toBe(parseEther("9593.389106119850868419"));
  });
});
