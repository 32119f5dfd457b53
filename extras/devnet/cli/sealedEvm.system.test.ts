/** Unmodified viem sends sealed transactions to `roundtable devnet --evm`, through a proxy that records every request. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import {
  BaseError,
  createNonceManager,
  createPublicClient,
  createWalletClient,
  encodeFunctionData,
  type Hex,
  hexToBytes,
  http,
  keccak256,
  parseAbi,
  parseEther,
  parseEventLogs,
  publicActions,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { jsonRpc } from "viem/nonce";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { getChain, type SealedOptions, sealedTransport } from "@/extras/sdk/ethereum/viem";
import { createClient } from "@/extras/sdk/index";
import { present } from "@/lib/base/assert";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { installSdk } from "@/tools/testing/installSdk";
import type { Announcement } from "./announcement";

const abi = parseAbi([
  "function buy(uint256 minTokens) payable returns (uint256)",
  "event Swapped(address indexed trader, uint256 etherIn, uint256 tokensIn, uint256 etherOut, uint256 tokensOut)",
]);
const PAYEE = `0x${"ab".repeat(20)}` as const;
const PAYMENT = { to: PAYEE, value: 1n, gas: 21_000n };
const run = promisify(execFile);

describe("with viem's sealedTransport", { tags: ["long"] }, () => {
  let folder: string;
  let devnet: Required<Announcement>;
  let stop = async (): Promise<unknown> => undefined;
  const seen: string[] = [];
  /** Runs when the gateway has accepted an envelope, before the client learns of it. */
  let onSubmitted = async (): Promise<unknown> => undefined;
  const proxy = createServer(async (request, response) => {
    const { url = "", method, headers } = request;
    const body = await text(request);
    seen.push(`${url} ${body}`);
    const onward = forward(`${devnet.url}${url}`, { method, headers }, async (answer) => {
      if (method === "POST" && url.includes("/transactions")) await onSubmitted();
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    onward.on("error", () => response.destroy()).end(body);
  });

  async function start(...args: readonly string[]): Promise<void> {
    const child = startEvmDevnet(["--data", join(folder, "data"), ...args]);
    stop = child.stop;
    devnet = await child.ready;
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "roundtable-sealed-evm-test-"));
    await Promise.all([start("--evm", "--seats", "4"), listenLocally(proxy)]);
  });
  afterAll(async () => {
    proxy.close().closeAllConnections();
    await stop();
    rmSync(folder, { recursive: true });
  });

  const keyOf = (at: number): Hex => present(devnet.accounts[at], "an account").privateKey;
  const reader = () => createPublicClient({ transport: http(devnet.rpc), pollingInterval: 100 });
  const submissions = () => seen.filter((request) => /\/transactions\S* \{/.test(request)).length;
  const causeOf = (error: unknown) => (error instanceof BaseError ? error.walk() : error);
  async function clientOf(account: ReturnType<typeof privateKeyToAccount>, more: Partial<SealedOptions> = {}) {
    const options = { url: `http://127.0.0.1:${Object(proxy.address()).port}`, table: devnet.networkId, ...more };
    const [chain, transport] = [await getChain(options), sealedTransport(options)];
    return createWalletClient({ account, chain, transport }).extend(publicActions);
  }
  const sealing = (at: number, more?: Partial<SealedOptions>) => clientOf(privateKeyToAccount(keyOf(at)), more);

  test("a sealed swap's calldata appears in no HTTP request, and a later unsealed swap cannot front-run it", async () => {
    const env = { ...process.env, RPC_URL: devnet.rpc, PRIVATE_KEY: keyOf(0) };
    const { stdout } = await run(process.execPath, ["examples/dapp/swap.mjs"], { cwd: ROOT, env });
    const address: Hex = `0x${/^Pool: 0x(\w+)/m.exec(stdout)?.[1]}`;
    const swap = { abi, address, functionName: "buy", args: [0x1234_5678_9abc_def1n], value: parseEther("1") } as const;
    const { result: fullPrice } = await reader().simulateContract({ ...swap, account: devnet.accounts[1]?.address });
    const rival = await privateKeyToAccount(keyOf(2)).signTransaction({
      ...{ chainId: devnet.chainId, nonce: 0, gas: 200_000n, maxFeePerGas: 10n ** 11n },
      ...{ to: address, value: parseEther("5"), data: encodeFunctionData({ ...swap, args: [0n] }) },
    });
    const direct = createClient({ url: devnet.url, table: devnet.networkId });
    onSubmitted = () => direct.submit(hexToBytes(rival), defaultEvm().namespace);
    const client = await sealing(1);
    const hash = await client.writeContract({ ...swap, gas: 200_000n });
    onSubmitted = async () => undefined;

    const receipt = await client.waitForTransactionReceipt({ hash });
    const later = await reader().waitForTransactionReceipt({ hash: keccak256(rival) });
    const [own, theirs] = parseEventLogs({ abi, logs: [...receipt.logs, ...later.logs] });
    expect(own?.args.tokensOut).toBe(fullPrice);
    expect(theirs?.args.etherIn).toBe(parseEther("5"));
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "roundtable_getReceipt", params: [hash] });
    const { result: carrier } = await (await fetch(devnet.rpc, { method: "POST", body })).json();
    expect(Number(Object(await client.getBlock({ blockNumber: receipt.blockNumber })).tableHeight)).toBe(
      carrier.height,
    );

    const hasSeen = (hex: string) => seen.some((request) => request.toLowerCase().includes(hex));
    const calldata = encodeFunctionData(swap).slice(2);
    expect([hasSeen(carrier.tx.payload), hasSeen(calldata), hasSeen(address.slice(2))]).toEqual([true, false, false]);
    await expect(client.writeContract(swap)).rejects.toThrow("pass `gas`");
    await expect(client.writeContract({ ...swap, account: PAYEE })).rejects.toThrow("use a local account");
    expect(hasSeen(calldata)).toBe(false);
    await (await sealing(1, { revealToEstimate: true })).writeContract(swap);
    expect(hasSeen(calldata)).toBe(true);
  });

  test("concurrent transactions are sent in nonce order, and count towards the pending nonce", async () => {
    const client = await sealing(3);
    const { address } = client.account;
    const last = client.sendTransactionSync({ ...PAYMENT, nonce: 2 });
    const others = [1, 0].map((nonce) => client.sendTransaction({ ...PAYMENT, nonce }));
    await Promise.race(others);
    expect(await client.getTransactionCount({ address, blockTag: "pending" })).toBe(3);
    expect(await last).toMatchObject({ status: "success" });
    await Promise.all(others);
    const nonceManager = createNonceManager({ source: jsonRpc() });
    const managed = await clientOf(privateKeyToAccount(keyOf(3), { nonceManager }));
    await Promise.all([0, 1, 2].map(() => managed.sendTransaction(PAYMENT)));
    expect(await client.getTransactionCount({ address })).toBe(6);
  });

  test("a transaction with a bad nonce, balance or fee is not sent, and a transaction that the chain skips is reported", async () => {
    const client = await sealing(4);
    await client.sendTransaction(PAYMENT);
    const before = submissions();
    const errors = [{ nonce: 0 }, { value: parseEther("10000") }, { maxFeePerGas: 8n, maxPriorityFeePerGas: 0n }];
    for (const error of errors)
      expect(await client.sendTransaction({ ...PAYMENT, ...error }).catch(causeOf)).toMatchObject({ code: "not-sent" });
    const impatient = await sealing(4, { timeoutMs: 2_000 });
    await expect(impatient.sendTransaction({ ...PAYMENT, nonce: 5 })).rejects.toThrow("no transaction with nonce 4");
    expect(submissions()).toBe(before);
    const sends = [{ nonce: 1, gas: 20_000n }, { nonce: 2 }].map((fields) =>
      client.sendTransaction({ ...PAYMENT, ...fields }).catch(causeOf),
    );
    expect(await Promise.all(sends)).toMatchObject([{ code: "skipped" }, { code: "not-sent" }]);
    expect(submissions()).toBe(before + 1);
  });

  test("the example in the Ethereum guide runs against the packed SDK, and the SDK's types compile", async () => {
    await installSdk(folder);
    const guide = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
    writeFileSync(join(folder, "guide.mjs"), /^```js\n(import \{ getChain.*?)^```/ms.exec(guide)?.[1] ?? "");
    const env = { ...process.env, TABLE_URL: devnet.link, PRIVATE_KEY: keyOf(5) };
    const { stdout } = await run(process.execPath, ["guide.mjs"], { cwd: folder, env });
    expect(stdout).toMatch(/^Final in block \d+\n$/);
    writeFileSync(
      join(folder, "types.mts"),
      `import { sealedTransport } from "roundtable/sdk/viem";
      export const transport: import("viem").Transport = sealedTransport({ url: "", table: "" });
      // @ts-expect-error The table is required.
      sealedTransport({ url: "" });`,
    );
    const flags = ["--ignoreConfig", "--strict", "--noEmit", "--skipLibCheck", "--module", "nodenext"];
    await run(process.execPath, [toolEntry("typescript"), ...flags, "types.mts"], { cwd: folder });
  });

  test.each([
    ["continues its Ethereum chain", false],
    ["rebuilds a deleted Ethereum chain from its block archive", true],
  ])("a restarted gateway %s", async (_, isDeleted) => {
    const before = await reader().getBlock();
    await stop();
    const file = join(folder, "data", "gateway", devnet.code, `evm-${devnet.networkId}.db`);
    if (isDeleted) rmSync(file);
    if (isDeleted) for (const ending of ["-wal", "-shm"]) rmSync(file + ending, { force: true });
    await start();
    const client = await sealing(6);
    const { blockNumber } = await client.getTransactionReceipt({ hash: await client.sendTransaction(PAYMENT) });
    expect(blockNumber).toBeGreaterThan(before.number);
    expect(await client.getBlock({ blockNumber: before.number + 1n })).toMatchObject({ parentHash: before.hash });
  });
});
