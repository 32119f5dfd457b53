/** Unmodified Hardhat, Ponder and viem against `roundtable devnet --evm`. For Foundry, see extras/devnet/cli. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  createTestClient,
  erc20Abi,
  getContractAddress,
  http,
  parseAbi,
  parseEther,
  publicActions,
  walletActions,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { foundry } from "viem/chains";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { STATE_SECONDS_DEFAULT } from "@/extras/ethereum/chain/states";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { SAMPLE_SUPPLY, sampleDeployment } from "@/extras/ethereum/page/wallet/token";
import { type EvmDevnet, startEvmDevnet } from "@/tools/harness/devnet";
import { freePort } from "@/tools/harness/ports";
import { responds, textOf } from "@/tools/harness/process";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";
import { openProject, type Project } from "./project";

const INSTALL_TIMEOUT_MS = 600_000;
const TIMEOUT_MS = 300_000;
/** Other gateways keep the states of 128 blocks. */
const LATER_BLOCKS = 150;
const CREATEX = "0xba5Ed099633D3B313e4D5F7bdc1305d3c28ba5Ed";
const MULTICALL3 = "0xcA11bde05977b3631167028862bE2a173976CA11";
const PAYEE = `0x${"ab".repeat(20)}` as const;
/** The Hardhat project uses the first two accounts. */
const account = privateKeyToAccount(DEVELOPMENT_ACCOUNTS[2].privateKey);

let workspace: Workspace;
let devnet: EvmDevnet;
let rpc: string;
let projects: Record<"hardhat" | "ponder", Project>;

describe("on a devnet", { tags: "long", timeout: TIMEOUT_MS }, () => {
  beforeAll(async () => {
    workspace = openWorkspace("stock-tools");
    devnet = startEvmDevnet(["--evm", "--seats", "2", "--data", join(workspace.folder, "devnet")]);
    const [ready, hardhat, ponder] = await Promise.all([
      devnet.ready,
      openProject(workspace, "hardhat"),
      openProject(workspace, "ponder"),
    ]);
    rpc = ready.rpc;
    projects = { hardhat, ponder };
  }, INSTALL_TIMEOUT_MS);
  afterAll(async () => {
    await devnet.stop();
    await workspace.close();
  });

  test("a Hardhat project passes its tests, with the default accounts, the matchers and the upgrades plugin", async () => {
    expect(await runHardhat("test")).toContain("15 passing");
  });

  test("Ignition deploys CreateX, and then a module with --strategy create2", async () => {
    await runHardhat("ignition", "deploy", "ignition/modules/Box.js", "--strategy", "create2");
    const addresses = join(projects.hardhat.folder, "ignition/deployments/chain-31337/deployed_addresses.json");
    const address: Address = JSON.parse(readFileSync(addresses, "utf8"))["BoxModule#Box"];
    const abi = parseAbi([
      "function value() view returns (uint256)",
      "event ContractCreation(address indexed created, bytes32 indexed salt)",
    ]);
    expect(await client().readContract({ abi, address, functionName: "value" })).toBe(7n);
    const creations = await client().getContractEvents({ abi, address: CREATEX, fromBlock: 0n });
    expect(creations).toMatchObject([{ args: { created: address } }]);
  });

  test("Ponder indexes historical states that a default gateway would have pruned, and then follows new blocks", async () => {
    const token = await deployToken();
    for (const amount of [1n, 2n, 4n]) await client().writeContract({ ...token, ...transferOf(amount) });
    // Pruning compares the timestamps of blocks and reads no clock, so this chain is as old as if the test had waited.
    await client().increaseTime({ seconds: 2 * STATE_SECONDS_DEFAULT });
    await client().mine({ blocks: LATER_BLOCKS });

    const port = String(await freePort());
    const env = { PONDER_TELEMETRY_DISABLED: "true", PONDER_RPC_URL_31337: rpc, TOKEN_ADDRESS: token.address };
    const ponder = projects.ponder.start(["start", "--schema", "test", "--hostname", "127.0.0.1", "--port", port], env);
    onTestFinished(async () => void (await ponder.end("SIGKILL")));
    await ponder.until("the end of the backfill", () => responds(`http://127.0.0.1:${port}/ready`), TIMEOUT_MS / 2);
    const balances = async () => (await fetch(`http://127.0.0.1:${port}/balances`)).json();
    const minted = Number(parseEther(String(SAMPLE_SUPPLY)));
    await expect.poll(balances).toEqual([minted, 1, 3, 7]);
    await client().writeContract({ ...token, ...transferOf(8n) });
    await expect.poll(balances).toEqual([minted, 1, 3, 7, 15]);
  });

  test("viem's multicall returns each call's result or revert reason", async () => {
    const token = await deployToken();
    const contracts = [
      { ...token, functionName: "symbol" },
      { ...token, ...transferOf(1n) },
    ] as const;
    const [symbol, transfer] = await client().multicall({ contracts, multicallAddress: MULTICALL3 });
    expect(symbol.result).toBe("EXT");
    expect(transfer.error?.message).toContain("balance too low");
  });

  test("viem's simulateCalls carries the state from call to call, and finds the changed assets", async () => {
    const { abi, address: to } = await deployToken();
    const balance = { abi, functionName: "balanceOf", args: [PAYEE] } as const;
    const { results, assetChanges } = await client().simulateCalls({
      account: account.address,
      calls: [
        { abi, to, ...transferOf(5n) },
        { to, ...balance },
      ],
      traceAssetChanges: true,
    });
    expect(results).toMatchObject([{ result: true }, { result: 5n }]);
    expect(assetChanges.find(({ token }) => token.symbol === "EXT")?.value.diff).toBe(-5n);
    expect(await client().readContract({ ...balance, address: to })).toBe(0n);
  });

  test("20 concurrent waitForTransactionReceipt calls all resolve, even those that need two confirmations on an idle chain", async () => {
    const node = client();
    const next = await node.getTransactionCount({ address: account.address });
    const pay = (offset: number) => node.sendTransaction({ to: PAYEE, value: 1n, nonce: next + offset });
    // The pool holds these transactions for the missing nonce, so the waits begin before any receipt exists.
    const hashes = await Promise.all(Array.from({ length: 20 }, (_, at) => pay(at + 1)));
    const waits = hashes.map((hash, at) => node.waitForTransactionReceipt({ hash, confirmations: 1 + (at % 2) }));
    const [receipts] = await Promise.all([Promise.all(waits), pay(0)]);
    expect(receipts).toMatchObject(hashes.map((transactionHash) => ({ transactionHash, status: "success" })));
  });
});

/** Without retries, which would hide a rate limit. */
const client = () =>
  createTestClient({ mode: "anvil", account, chain: foundry, transport: http(rpc, { retryCount: 0 }) })
    .extend(publicActions)
    .extend(walletActions);

/** Hardhat sends telemetry only with a consent that is stored in the home folder. @returns the output */
async function runHardhat(...args: readonly string[]): Promise<string> {
  const env = { RPC_URL: rpc, HARDHAT_DISABLE_TELEMETRY_PROMPT: "true" };
  const hardhat = projects.hardhat.start([...args, "--network", "localhost"], env);
  const code = await hardhat.ended;
  const output = textOf([...hardhat.out, ...hardhat.err]);
  expect(code, output).toBe(0);
  return output;
}

async function deployToken() {
  const hash = await client().sendTransaction({ data: sampleDeployment().data });
  const { nonce } = await client().getTransaction({ hash });
  return { abi: erc20Abi, address: getContractAddress({ from: account.address, nonce: BigInt(nonce) }) };
}

const transferOf = (amount: bigint) => ({ functionName: "transfer", args: [PAYEE, amount] }) as const;
