/** E18, E19: standalone gateways join an Ethereum table whose only validator prunes. All are real processes. */

import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { DEVNET_CHAIN_ID } from "@/extras/devnet/ethereum/ethereum";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { copyTree } from "@/lib/cli/copyTree";
import { certifiedHead, createPruningTable, type Gateway, startGateway } from "@/tools/bench/evm/nodes";
import { sign } from "@/tools/bench/evm/signer";
import { checkBalances, signSetup } from "@/tools/bench/evm/token";
import { execute, executeTransfers } from "@/tools/bench/evm/transfers";
import { responds } from "@/tools/harness/process";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";

const WINDOW = 1_024;

/** Creates a contract with 24 KiB of code that starts with the contract's address. */
const CREATION = {
  chainId: DEVNET_CHAIN_ID,
  data: "0x305f526160005ff3",
  gas: 6_000_000n,
  maxFeePerGas: 10n ** 12n,
} as const;

const firstHeightOf = async ({ api }: Gateway): Promise<number> => (await (await fetch(api)).json()).first;

describe("after the only gateway with all blocks is lost, a new gateway", { tags: "long" }, () => {
  let workspace: Workspace;
  let args: readonly string[];
  /** Has started with the first gateway's chain file, and nothing else. */
  let restored: Gateway;
  let sent = 0;

  /** Resolves to the number of all transfers so far. */
  async function transfer({ client }: Gateway, count: number): Promise<number> {
    await executeTransfers(client, DEVNET_CHAIN_ID, sent, sent + count);
    sent += count;
    return sent;
  }

  beforeAll(async () => {
    workspace = openWorkspace("snapshots");
    const { code, ...table } = await createPruningTable(workspace, WINDOW);
    args = table.args;
    const [first] = await Promise.all([startGateway(workspace, "first", args), table.startValidator()]);
    await certifiedHead(first);
    await execute(first.client, signSetup(DEVNET_CHAIN_ID));
    // The validator keeps the blocks after its last few certified states.
    while (sent < 2 * WINDOW) await transfer(first, WINDOW / 2).then(() => certifiedHead(first));
    await first.end();
    for (const name of readdirSync(join(first.folder, code)).filter((each) => each.startsWith("evm-")))
      copyTree(join(first.folder, code, name), join(workspace.folder, "restored", code, name));
    restored = await startGateway(workspace, "restored", args);
    await certifiedHead(restored);
  });
  afterAll(() => workspace.close());

  test("continues the Ethereum chain from a copied database, although its block archive starts empty", async () => {
    expect(await firstHeightOf(restored)).toBeGreaterThan(1);
    await checkBalances(restored.client, await transfer(restored, 10));
    // A snapshot would have replaced the old blocks.
    expect(await restored.client.call("eth_getBlockReceipts", "0x1")).toBeInstanceOf(Array);
  });

  test("loads a snapshot while transfers go on, and then serves the same chain", async () => {
    const late = await startGateway(workspace, "late", args);
    // The gateway looks for the old blocks for ten seconds, and its chain is at block 0 meanwhile.
    await late.until("block 0", () => late.client.call("eth_chainId").catch(() => null));
    const socket = new WebSocket(`${late.api}/rpc`);
    await once(socket, "open");
    const { origin } = new URL(late.api);
    await late.until("readiness", () => transfer(restored, 50).then(() => responds(`${origin}/api/v1/ready`)));
    expect(await firstHeightOf(late)).toBeGreaterThan(1);
    // A gateway that is ready may still lack the newest block.
    const head = await restored.client.call("eth_blockNumber");
    await late.until("the last transfer", () => late.client.call("eth_getBlockByNumber", head, false));
    await checkBalances(late.client, await transfer(late, 10));
    expect(socket.readyState).toBe(WebSocket.CLOSED);
    const { blockNumber, blockHash } = await certifiedHead(late);
    const block = await restored.until("the block", () =>
      restored.client.call("eth_getBlockByNumber", blockNumber, false),
    );
    expect(block).toMatchObject({ hash: blockHash });
    await expect(late.client.call("eth_getBlockReceipts", "0x1")).rejects.toThrow("pruned history unavailable");
    expect(late.out.join("\n")).toMatch(/loading the snapshot[\s\S]*loaded the snapshot/);
    expect(await (await fetch(`${origin}/metrics`)).text()).toMatch(/^roundtable_state_certified_block\{/m);
  });

  test("refuses a snapshot that would not fit its disk limit", async () => {
    const [{ address, privateKey }] = DEVELOPMENT_ACCOUNTS;
    const nonce = Number(await restored.client.call("eth_getTransactionCount", address, "latest"));
    const creations = Array.from({ length: 24 }, (_, at) => sign({ ...CREATION, nonce: nonce + at }, privateKey));
    await execute(restored.client, creations);
    await certifiedHead(restored);
    const small = await startGateway(workspace, "small", args, { GATEWAY_EVM_DISK_MIB: "1" });
    await small.line(/limit of 1 MiB on disk/);
    await expect(small.client.call("eth_blockNumber")).rejects.toThrow("its snapshot would not fit");
  });
});
