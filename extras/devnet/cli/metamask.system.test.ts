/** MetaMask's own controllers against `roundtable devnet --evm` (testing/metamaskWallet.ts). */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  concat,
  createWalletClient,
  encodeFunctionData,
  erc20Abi,
  getContractAddress,
  type Hex,
  http,
  parseEther,
  publicActions,
  toHex,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { walletChain } from "@/extras/ethereum/page/selectors/walletChain";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { type EvmDevnet, startEvmDevnet } from "@/tools/harness/devnet";
import { installTools, toolsFolder } from "@/tools/harness/installTools";
import { compileSolidity } from "@/tools/testing/solidity";
import type { Announcement } from "./announcement";
import type { FromWallet, WalletRequest, WalletSetup } from "./testing/metamaskWallet";

/** Before you change a version, check which hosts the new code contacts. Later major versions need Node 22. */
const PACKAGES = [
  "@metamask/transaction-controller@61.2.0",
  "@metamask/network-controller@25.0.0",
  "@metamask/gas-fee-controller@25.0.0",
  "@metamask/messenger@0.3.0",
  "@babel/runtime@7",
  // network-controller imports it without declaring it.
  "deepmerge@4.3.1",
];
const TIMEOUT_MS = 120_000;
const [owner, other] = DEVELOPMENT_ACCOUNTS;
const from = owner.address;
const to = `0x${"ab".repeat(20)}` as const;

const compileToken = (): Hex => `0x${compileSolidity(join(ROOT, "examples/dapp/src/Token.sol")).Token?.bytecode}`;

const transferOf = (amount: bigint) =>
  encodeFunctionData({ abi: erc20Abi, functionName: "transfer", args: [to, amount] });

describe("MetaMask", { tags: "long", timeout: TIMEOUT_MS }, () => {
  let folder: string;
  let child: EvmDevnet;
  let devnet: Required<Announcement>;
  let wallet: ChildProcess | undefined;
  let token: Hex;
  const sent: WalletRequest[] = [];
  const refused: string[] = [];
  let respond = (_response: FromWallet): void => {};
  const nextResponse = () =>
    new Promise<FromWallet>((resolve) => {
      respond = resolve;
    });

  async function ask(method: string, ...params: unknown[]): Promise<unknown> {
    wallet?.send({ method, params });
    const response = await nextResponse();
    return response.type === "response" && (response.error ? Promise.reject(response.error) : response.result);
  }

  const client = () =>
    createWalletClient({
      account: privateKeyToAccount(other.privateKey),
      transport: http(devnet.rpc, { retryCount: 0 }),
    }).extend(publicActions);

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "roundtable-metamask-test-"));
    child = startEvmDevnet(["--evm", "--seats", "2", "--data", folder]);
    [devnet] = await Promise.all([child.ready, installTools(PACKAGES)]);
    const chain = walletChain({ ...devnet, origin: new URL(devnet.rpc).origin });
    const setup: WalletSetup = { folder: toolsFolder(PACKAGES), chain, ...owner };
    wallet = spawn(
      process.execPath,
      [...programArgs("extras/devnet/cli/testing/metamaskWallet.ts"), JSON.stringify(setup)],
      {
        stdio: ["ignore", "inherit", "inherit", "ipc"],
      },
    );
    wallet.on("message", (message: FromWallet) => {
      if (message.type === "sent") sent.push(message.request);
      else if (message.type === "refused") refused.push(message.url);
      else respond(message);
    });
    wallet.on("exit", (code) => respond({ type: "response", error: `the wallet has exited with code ${code}` }));
    expect(await nextResponse()).toEqual({ type: "response" });
    token = getContractAddress({ from, nonce: 0n });
    const deployed = await ask("send", { from, data: concat([compileToken(), toHex(1000, { size: 32 })]) });
    expect(deployed).toMatchObject({ status: "confirmed", txReceipt: { contractAddress: token.toLowerCase() } });
  }, TIMEOUT_MS);
  afterEach(() => expect(refused).toEqual([]));
  afterAll(async () => {
    await Promise.all([child.stop(), wallet?.kill() && once(wallet, "exit")]);
    rmSync(folder, { recursive: true });
  });

  test("reports the devnet as an available network that supports EIP-1559", async () => {
    expect(await ask("networkStatus")).toEqual({ status: "available", EIPS: { 1559: true } });
    expect(Number(await ask("eth_chainId"))).toBe(await client().getChainId());
  });

  test("estimates, signs, publishes and confirms a payment", async () => {
    expect(await ask("send", { from, to, value: toHex(parseEther("1")) })).toMatchObject({
      status: "confirmed",
      type: "simpleSend",
      gasLimitNoBuffer: toHex(21_000),
      txParams: { type: "0x2" },
      txReceipt: { status: "0x1", gasUsed: toHex(21_000) },
      baseFeePerGas: expect.stringMatching(/^0x/),
    });
    await ask("pollBlock");
    expect(await ask("eth_getBalance", to, "latest")).toBe(toHex(parseEther("1")));
  });

  test("transfers a token, and reads the balance", async () => {
    const record = await ask("send", { from, to: token, data: transferOf(7n) });
    expect(record).toMatchObject({
      status: "confirmed",
      type: "transfer",
      txReceipt: { logs: [{ data: toHex(7, { size: 32 }) }] },
    });
    await ask("pollBlock");
    const data = encodeFunctionData({ abi: erc20Abi, functionName: "balanceOf", args: [to] });
    expect(await ask("eth_call", { to: token, data }, "latest")).toBe(toHex(7, { size: 32 }));
  });

  test("sees a revert in the estimate and in the receipt", async () => {
    const params = { from, to: token, data: transferOf(5000n) };
    // The wallet's middleware wraps every error of a node.
    await expect(ask("eth_estimateGas", params)).rejects.toMatchObject({
      data: { code: 3, message: "execution reverted: balance too low" },
    });
    const record = await ask("send", params);
    expect(record).toMatchObject({
      status: "failed",
      simulationFails: { reason: expect.any(String) },
    });
    expect(await ask("eth_getTransactionReceipt", Object(record).hash)).toMatchObject({ status: "0x0" });
  });

  test("can read a balance at the block that it last polled, even after 200 more blocks", async () => {
    const payee = `0x${"cd".repeat(20)}` as const;
    const { account, sendRawTransactionSync } = client();
    const fields = { chainId: devnet.chainId, to: payee, value: 1n, gas: 21_000n, maxFeePerGas: 10n ** 10n };
    const signed = await Promise.all(
      Array.from({ length: 200 }, (_, nonce) => account.signTransaction({ ...fields, nonce })),
    );
    const polled = await ask("pollBlock");
    for (const serializedTransaction of signed) await sendRawTransactionSync({ serializedTransaction });
    // The wallet replaces `latest` by the polled number only for 20 seconds, and a slow machine takes longer.
    expect(await ask("eth_getBalance", payee, polled)).toBe("0x0");

    const newest = await ask("pollBlock");
    await client().sendTransactionSync({ to: payee, value: 1n, chain: null });
    expect(await ask("eth_getBalance", payee, "latest")).toBe(toHex(200));
    expect(sent.findLast(({ method }) => method === "eth_getBalance")?.params).toEqual([payee, newest]);
    await ask("pollBlock");
    expect(await ask("eth_getBalance", payee, "latest")).toBe(toHex(201));
  });
});
