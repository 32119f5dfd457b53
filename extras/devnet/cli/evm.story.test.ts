/** Unmodified viem and ethers against `roundtable devnet --evm`. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Contract, ContractFactory, JsonRpcProvider, Wallet, WebSocketProvider } from "ethers";
import Sqlite from "libsql";
import {
  createPublicClient,
  createTestClient,
  createWalletClient,
  type Hex,
  http,
  keccak256,
  parseAbi,
  parseEther,
  publicActions,
  walletActions,
  webSocket,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { foundry } from "viem/chains";
import { afterEach, describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { present } from "@/lib/base/assert";
import { removeTreeSync } from "@/lib/base/files/rename";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { ROOT } from "@/lib/cli/tools";
import { shareUntilFailure } from "@/lib/network/testing/sharedServer";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { compileSolidity } from "@/tools/testing/solidity";
import type { Announcement } from "./announcement";

const SOURCE = `contract Counter {
  uint public count;
  event Added(uint count);
  function add(uint amount) external { require(amount > 0, "add something"); count += amount; emit Added(count); }
}`;
const SIGNATURES = [
  "function count() view returns (uint256)",
  "function add(uint256 amount)",
  "event Added(uint256 count)",
] as const;
const abi = parseAbi(SIGNATURES);
const PATIENCE = { timeout: 120_000 };

const compile = (): Hex => `0x${compileSolidity("Counter.sol", SOURCE).Counter?.bytecode}`;

const run = promisify(execFile);

describe("a devnet with --evm", () => {
  let folder: string;
  let devnet: Required<Announcement>;
  let bytecode: Hex;
  let stop = async (): Promise<unknown> => undefined;
  /** The chain restarts after a failure, so only the log shows it. A test removes the failures that it has caused. */
  const failures: string[] = [];

  function readLog(line: string): void {
    if (line.includes("the Ethereum chain has failed")) failures.push(line);
    else process.stderr.write(`${line}\n`);
  }

  async function start(...args: readonly string[]): Promise<void> {
    const child = startEvmDevnet(["--data", folder, ...args], {}, readLog);
    stop = child.stop;
    devnet = await child.ready;
  }

  async function create(): Promise<void> {
    folder = mkdtempSync(join(tmpdir(), "roundtable-evm-test-"));
    const starting = start("--evm", "--seats", "2");
    bytecode = compile();
    await starting;
  }

  async function remove(): Promise<void> {
    await stop();
    removeTreeSync(folder);
    failures.length = 0;
  }

  shareUntilFailure(create, remove);
  afterEach(() => expect(failures.splice(0)).toEqual([]));

  const keyOf = (at: number): Hex => present(devnet.accounts[at], "an account").privateKey;
  const socketUrl = (): string => devnet.rpc.replace("http", "ws");
  /** Without retries, which would hide a rate limit. */
  const clientOf = (at: number) =>
    createWalletClient({
      account: privateKeyToAccount(keyOf(at)),
      chain: {
        id: devnet.chainId,
        name: "Devnet",
        nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 },
        rpcUrls: { default: { http: [devnet.rpc] } },
      },
      transport: http(devnet.rpc, { retryCount: 0, timeout: PATIENCE.timeout }),
      pollingInterval: 100,
    }).extend(publicActions);

  test("funds ten accounts, and prints their keys", async () => {
    expect(devnet.accounts).toHaveLength(10);
    expect(await clientOf(0).getChainId()).toBe(devnet.chainId);
    for (const { address, privateKey } of devnet.accounts) {
      expect(privateKeyToAccount(privateKey).address).toBe(address);
      expect(await clientOf(0).getBalance({ address })).toBe(parseEther("10000"));
    }
  });

  test("lets viem deploy, write, read, and get events and a revert reason", async () => {
    const client = clientOf(2);
    const deployed = await client.waitForTransactionReceipt({ hash: await client.deployContract({ abi, bytecode }) });
    const counter = { abi, address: present(deployed.contractAddress ?? undefined, "the contract's address") };
    const listener = createPublicClient({ transport: webSocket(socketUrl(), { reconnect: false }) });
    onTestFinished(async () => (await listener.transport.getRpcClient()).close());
    const pushed: unknown[] = [];
    await listener.transport.subscribe({
      params: ["logs", { address: counter.address }],
      onData: ({ result }) => pushed.push(result),
    });
    const hash = await client.writeContract({ ...counter, functionName: "add", args: [5n] });
    expect(await client.waitForTransactionReceipt({ hash })).toMatchObject({ status: "success" });
    expect(await client.readContract({ ...counter, functionName: "count" })).toBe(5n);
    expect(await client.getContractEvents({ ...counter, fromBlock: 0n })).toMatchObject([{ args: { count: 5n } }]);
    await expect.poll(() => pushed, PATIENCE).toMatchObject([{ transactionHash: hash }]);
    await expect(client.writeContract({ ...counter, functionName: "add", args: [0n] })).rejects.toThrow(
      /reverted with the following reason:\s+add something/,
    );
  });

  test("lets ethers deploy, write, read, and get events and a revert reason", async () => {
    const provider = new JsonRpcProvider(devnet.rpc, undefined, { cacheTimeout: -1 });
    provider.pollingInterval = 100;
    const listener = new WebSocketProvider(socketUrl());
    onTestFinished(async () => void (await Promise.all([provider.destroy(), listener.destroy()])));
    const counter = await new ContractFactory(SIGNATURES, bytecode, new Wallet(keyOf(3), provider)).deploy();
    const pushed: bigint[] = [];
    await new Contract(counter.target, SIGNATURES, listener).on("Added", (count) => pushed.push(count));
    // `on` returns before the socket is open, and a late subscription would miss the event.
    await listener.getBlockNumber();
    await counter.waitForDeployment();
    await (await counter.getFunction("add").send(7)).wait();
    expect(await counter.getFunction("count")()).toBe(7n);
    expect(await counter.queryFilter("Added")).toHaveLength(1);
    await expect.poll(() => pushed, PATIENCE).toEqual([7n]);
    await expect(counter.getFunction("add").send(0)).rejects.toMatchObject({ reason: "add something" });
  });

  test("executes 200 transactions that arrive at once with shuffled nonces", async () => {
    const client = clientOf(4);
    const to = `0x${"ab".repeat(20)}` as const;
    // 77 and 200 are coprime, so each nonce occurs once.
    const nonces = Array.from({ length: 200 }, (_, at) => (77 * at + 13) % 200);
    // macOS lets only 128 connections wait at a server.
    const lanes = Array.from({ length: 100 }, () => createSerialQueue());
    const inLanes = <T, R>(items: readonly T[], call: (item: T) => Promise<R>) =>
      Promise.all(items.map((item, at) => present(lanes[at % lanes.length], "a lane")(() => call(item))));
    const hashes = await inLanes(nonces, (nonce) => client.sendTransaction({ to, value: 1n, nonce }));
    const statuses = await inLanes(hashes, async (hash) => (await client.waitForTransactionReceipt({ hash })).status);
    expect(statuses).toEqual(nonces.map(() => "success"));
    expect(await client.getBalance({ address: to })).toBe(200n);
  });

  test("acts like anvil at /rpc: unlocked accounts, immediate receipts, time travel and Multicall3", async () => {
    expect(devnet).toMatchObject({ rpc: `${devnet.url}/rpc`, chainId: foundry.id });
    const node = createTestClient({ mode: "anvil", chain: foundry, transport: http(devnet.rpc, { retryCount: 0 }) })
      .extend(publicActions)
      .extend(walletActions);
    const account = present((await node.getAddresses())[9], "the last account");
    const deployed = await node.getTransactionReceipt({ hash: await node.deployContract({ abi, bytecode, account }) });
    const count = {
      abi,
      address: present(deployed.contractAddress ?? undefined, "an address"),
      functionName: "count",
    } as const;
    const multicallAddress = "0xcA11bde05977b3631167028862bE2a173976CA11";
    expect(await node.multicall({ contracts: [count, count], multicallAddress, allowFailure: false })).toEqual([
      0n,
      0n,
    ]);
    const before = await node.getBlock();
    await node.increaseTime({ seconds: 86_400 });
    await node.mine({ blocks: 3 });
    const after = await node.getBlock();
    expect(after.number).toBeGreaterThanOrEqual(before.number + 3n);
    expect(after.timestamp).toBeGreaterThanOrEqual(before.timestamp + 86_400n);
  });

  test("runs the programs of the guide", async () => {
    const guide = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
    const programs = Array.from(guide.matchAll(/^```js\n(.*?)^```/gms), ([, program = ""]) => program);
    // sealedEvm.system.test.ts and verifyingTransport.system.test.ts run the programs that need the SDK.
    const outputs = programs
      .filter((program) => !program.includes("roundtable/sdk"))
      .map(async (program, at) => {
        const env = { ...process.env, RPC_URL: devnet.rpc, PRIVATE_KEY: keyOf(5 + at) };
        return (await run(process.execPath, ["--input-type=module", "-e", program], { cwd: ROOT, env })).stdout;
      });
    const final = expect.stringMatching(/^Final in block \d+\n$/);
    expect(await Promise.all(outputs)).toEqual([final]);
  });

  test("runs examples/dapp, which prints what the guide shows", async () => {
    const guide = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
    // The contracts' addresses are those of the first account's first two transactions.
    const env = { ...process.env, RPC_URL: devnet.rpc, PRIVATE_KEY: keyOf(0) };
    const { stdout } = await run(process.execPath, ["examples/dapp/swap.mjs"], { cwd: ROOT, env });
    expect(stdout).toBe(guide.match(/^Token: [^`]+/m)?.[0]);
  });

  test("responds with 403 to HTTP and WebSocket requests from a foreign origin", async () => {
    const headers = { origin: "https://example.org" };
    expect((await fetch(devnet.rpc, { method: "POST", headers, body: "{}" })).status).toBe(403);
    const [error] = await once(new WebSocket(socketUrl(), { headers }), "error");
    expect(error.message).toContain("403");
  });

  test("restarts the chain after a storage failure, and answers with an error meanwhile", async () => {
    const client = clientOf(7);
    const request = await client.prepareTransactionRequest({ to: client.account.address, value: 1n });
    const signed = await client.signTransaction(request);
    const socket = new WebSocket(socketUrl());
    await once(socket, "open");
    const file = join(folder, "gateway", devnet.code, `evm-${devnet.networkId}.db`);
    const database = new Sqlite(file);
    database.exec("pragma busy_timeout = 10000; begin immediate");
    const closed = once(socket, "close");
    // The worker fails when it stores the block of this transaction, which is submitted without JSON-RPC.
    const body = JSON.stringify({ payload: signed.slice(2), namespace: defaultEvm().namespace });
    await fetch(`${devnet.api}/transactions`, { method: "POST", body });
    expect((await closed)[0]).toBe(1012);
    await expect(client.getBlock()).rejects.toMatchObject({ code: -32_002 });
    database.exec("rollback");
    database.close();
    const receipt = () => client.getTransactionReceipt({ hash: keccak256(signed) });
    await expect.poll(receipt, PATIENCE).toMatchObject({ status: "success" });
    expect(existsSync(`${file}.damaged`), "a locked file is not a damaged file").toBe(false);
    expect(failures.splice(0)).toEqual([expect.stringContaining("SQLITE_BUSY")]);
  });

  test("resumes the chain from its folder", async () => {
    const before = await clientOf(0).getBlock();
    await stop();
    await start();
    const client = clientOf(2);
    const hash = await client.sendTransaction({ to: client.account.address, value: 1n });
    const { blockNumber } = await client.waitForTransactionReceipt({ hash });
    expect(blockNumber).toBeGreaterThan(before.number);
    expect(await client.getBlock({ blockNumber: before.number + 1n })).toMatchObject({ parentHash: before.hash });
  });
});
