/** Unmodified Foundry runs the guide's commands in examples/dapp against `roundtable devnet --evm`, and the portal's tests. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  concat,
  createPublicClient,
  erc20Abi,
  getAddress,
  getContractAddress,
  http,
  keccak256,
  numberToHex,
  pad,
  parseEther,
} from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { type EvmDevnet, startEvmDevnet } from "@/tools/harness/devnet";
import { installFoundry } from "@/tools/harness/foundry";
import type { Announcement } from "./announcement";

const GUIDE = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
const TIMEOUT_MS = 120_000;
const run = promisify(execFile);

const SALTED_SCRIPT = `pragma solidity ^0.8.24;
import {Cheatcodes, Token} from "./Deploy.s.sol";
contract Salted {
    function run() external returns (Token token) {
        Cheatcodes(address(uint160(uint256(keccak256("hevm cheat code"))))).startBroadcast();
        token = new Token{salt: bytes32(uint256(7))}(5);
    }
}`;
const CREATE2_DEPLOYER = "0x4e59b44847b379578588920cA78FbF26c0B4956C";

/** The command of the guide that starts with these words, with its continuation lines. */
const commandOf = (words: string): string =>
  present(GUIDE.match(new RegExp(`^${words} (?:.*\\\\\\n)*.*`, "m"))?.[0], `the guide's command ${words}`);

describe("Foundry", { tags: "long", timeout: TIMEOUT_MS }, () => {
  let folder: string;
  let child: EvmDevnet;
  let tools: NodeJS.ProcessEnv;
  let devnet: Required<Announcement>;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "roundtable-foundry-test-"));
    child = startEvmDevnet(["--evm", "--seats", "2", "--data", join(folder, "devnet")]);
    copyTree(join(ROOT, "examples/dapp"), join(folder, "dapp"));
    [devnet, tools] = await Promise.all([child.ready, installFoundry(folder)]);
  }, TIMEOUT_MS);
  afterAll(async () => {
    await child.stop();
    rmSync(folder, { recursive: true });
  });

  const client = () => createPublicClient({ transport: http(devnet.rpc, { retryCount: 0 }) });

  async function foundry(command: string, privateKey: string): Promise<string> {
    const env = { ...tools, RPC_URL: devnet.rpc, PRIVATE_KEY: privateKey };
    const options = { cwd: join(folder, "dapp"), env, timeout: TIMEOUT_MS };
    const { stdout, stderr } = await run("sh", ["-c", `exec ${command}`], options);
    // The npm launchers of Foundry exit with 0 after a failure, so the tests check the output and the chain.
    return stdout + stderr;
  }

  test("cast rpc causes and heals faults", async () => {
    const rpc = (words: string) => foundry(`cast rpc roundtable_${words} --rpc-url ${devnet.url}`, "");
    for (const words of ["outage hang", "stall", "lag 3000"]) await rpc(words);
    expect(JSON.parse(await rpc("outage 503"))).toEqual({ stall: true, lag: 3000, outage: 503 });
    expect(JSON.parse(await rpc("heal"))).toEqual({});
  });

  test("cast send transfers ether", async () => {
    expect(await foundry(commandOf("cast send"), DEVELOPMENT_ACCOUNTS[2].privateKey)).toMatch(
      /^status +1 \(success\)$/m,
    );
    expect(await client().getBalance({ address: DEVELOPMENT_ACCOUNTS[1].address })).toBe(parseEther("10001"));
  });

  test("forge create deploys the token", async () => {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[3];
    const address = getContractAddress({ from, nonce: 0n });
    expect(await foundry(commandOf("forge create"), privateKey)).toContain(`Deployed to: ${address}`);
    const balance = await client().readContract({ abi: erc20Abi, address, functionName: "balanceOf", args: [from] });
    expect(balance).toBe(parseEther("1000000"));
  });

  test("forge script sends six transactions without --slow", async () => {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[4];
    expect(await foundry(commandOf("forge script"), privateKey)).toContain("ONCHAIN EXECUTION COMPLETE & SUCCESSFUL");
    expect(await client().getTransactionCount({ address: from })).toBe(6);
    const address = getContractAddress({ from, nonce: 0n });
    const pool = getContractAddress({ from, nonce: 1n });
    const reserve = await client().readContract({ abi: erc20Abi, address, functionName: "balanceOf", args: [pool] });
    expect(reserve).toBe(parseEther("9593.389106119850868419"));
  });

  test("forge script deploys with a salt, from an account that the faucet has funded", async () => {
    const privateKey = generatePrivateKey();
    const request = `cast rpc roundtable_requestFunds ${privateKeyToAddress(privateKey)} --rpc-url "$RPC_URL"`;
    expect(await foundry(request, privateKey)).toContain(numberToHex(parseEther("10")));
    writeFileSync(join(folder, "dapp/script/Salted.s.sol"), SALTED_SCRIPT);
    const output = await foundry(commandOf("forge script").replace("Deploy", "Salted"), privateKey);
    expect(output).toContain("ONCHAIN EXECUTION COMPLETE & SUCCESSFUL");
    const address = getAddress(present(/contract Token (0x\w{40})/.exec(output)?.[1], "the token's address"));
    const args = [CREATE2_DEPLOYER] as const;
    expect(await client().readContract({ abi: erc20Abi, address, functionName: "balanceOf", args })).toBe(5n);
  });

  /** @returns the token's address, and the arguments of a transfer for `cast` */
  async function deployToken(at: 7 | 8): Promise<{ token: string; call: string }> {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[at];
    await foundry(commandOf("forge create"), privateKey);
    const token = getContractAddress({ from, nonce: 0n });
    return { token, call: `${token} "transfer(address,uint256)" ${CREATE2_DEPLOYER} 5 --rpc-url "$RPC_URL"` };
  }

  test("cast run replays a transaction, with the gas of its receipt", async () => {
    const { privateKey } = DEVELOPMENT_ACCOUNTS[7];
    const { token, call } = await deployToken(7);
    const sent = JSON.parse(await foundry(`cast send ${call} --private-key "$PRIVATE_KEY" --json`, privateKey));
    const output = await foundry(`cast run ${sent.transactionHash} --rpc-url "$RPC_URL"`, privateKey);
    expect(output).toContain(`${token}::`);
    expect(output).toContain(`Transaction successfully executed.\nGas used: ${Number(sent.gasUsed)}\n`);
  });

  test("cast access-list lists the storage slots of both balances in a token transfer", async () => {
    const { address: from, privateKey } = DEVELOPMENT_ACCOUNTS[8];
    const { token, call } = await deployToken(8);
    const output = await foundry(`cast access-list ${call} --from ${from}`, privateKey);
    expect(output).toContain(`address: ${token}`);
    // The balances are the token's first mapping.
    for (const owner of [from, CREATE2_DEPLOYER] as const)
      expect(output).toContain(keccak256(concat([pad(owner), pad("0x")])));
  });

  test("cast send --auth needs no gas limit", async () => {
    const { address, privateKey } = DEVELOPMENT_ACCOUNTS[5];
    const command = `cast send ${DEVELOPMENT_ACCOUNTS[6].address} --auth ${CREATE2_DEPLOYER} --rpc-url "$RPC_URL" --private-key "$PRIVATE_KEY"`;
    expect(await foundry(command, privateKey)).toMatch(/^status +1 \(success\)$/m);
    expect(await client().getCode({ address })).toBe(`0xef0100${CREATE2_DEPLOYER.slice(2).toLowerCase()}`);
  });
});

test("B5: the bridge's L1 contract passes its Foundry tests", { tags: "long", timeout: 4 * TIMEOUT_MS }, async () => {
  const folder = testFolder();
  const cwd = join(folder, "contracts");
  copyTree(join(ROOT, "extras/bridge/portal/contracts"), cwd);
  const remapping = `@openzeppelin/=${join(ROOT, "node_modules/@openzeppelin")}/`;
  const env = { ...(await installFoundry(folder)), FOUNDRY_REMAPPINGS: remapping };
  const { stdout, stderr } = await run("forge", ["test", "-vv"], { cwd, env });
  expect(stdout + stderr).toMatch(/^Ran 3 test suites .*: \d+ tests passed, 0 failed, 0 skipped/m);
});
