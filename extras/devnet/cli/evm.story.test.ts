/** Unmodified viem and ethers against `roundtable devnet --evm`. */
import { once } from "node:events";
import { Contract, ContractFactory, JsonRpcProvider, Wallet, WebSocketProvider } from "ethers";
import {
  createPublicClient,
  createTestClient,
  type Hex,
  http,
  parseAbi,
  parseEther,
  publicActions,
  walletActions,
  webSocket,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { foundry } from "viem/chains";
import { describe, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { present } from "@/lib/base/assert";
import { compileSolidity } from "@/tools/testing/solidity";
import { PATIENCE, shareEvmDevnet } from "./testing/evmDevnet";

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

const compile = (): Hex => `0x${compileSolidity("Counter.sol", SOURCE).Counter?.bytecode}`;

describe("a devnet with --evm", () => {
  let bytecode: Hex;
  const { devnet, keyOf, socketUrl, clientOf } = shareEvmDevnet(() => {
    bytecode = compile();
  });

  test("funds ten accounts, and prints their keys", async () => {
    expect(devnet().accounts).toHaveLength(10);
    expect(await clientOf(0).getChainId()).toBe(devnet().chainId);
    for (const { address, privateKey } of devnet().accounts) {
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
    const provider = new JsonRpcProvider(devnet().rpc, undefined, { cacheTimeout: -1 });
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

  test("acts like anvil at /rpc: unlocked accounts, immediate receipts, time travel and Multicall3", async () => {
    expect(devnet()).toMatchObject({ rpc: `${devnet().url}/rpc`, chainId: foundry.id });
    const node = createTestClient({ mode: "anvil", chain: foundry, transport: http(devnet().rpc, { retryCount: 0 }) })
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

  test("responds with 403 to HTTP and WebSocket requests from a foreign origin", async () => {
    const headers = { origin: "https://example.org" };
    expect((await fetch(devnet().rpc, { method: "POST", headers, body: "{}" })).status).toBe(403);
    const [error] = await once(new WebSocket(socketUrl(), { headers }), "error");
    expect(error.message).toContain("403");
  });
});
