/** Runs the nodes of the benchmarks: a devnet with four validators, anvil, and a pruning validator with a gateway. */

import { join } from "node:path";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { DEVNET_CHAIN_ID, evmParamsOf } from "@/extras/devnet/ethereum/ethereum";
import { EVM_RULES_RANGES } from "@/lib/protocol/chain/evmParams";
import { serveApi } from "@/tools/harness/apiServer";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { installTools, toolsFolder } from "@/tools/harness/installTools";
import { type Peer, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { freePort } from "@/tools/harness/ports";
import type { Launch } from "@/tools/harness/process";
import { createTable } from "@/tools/harness/tables";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";
import { createRpcClient, type RpcClient } from "./client";

export const ANVIL_VERSION = "1.7.1";
const ANVIL_PACKAGES = [`@foundry-rs/anvil@${ANVIL_VERSION}`];
/** The package's own launcher would be one more process, so the benchmarks start the binary of this platform. */
const PLATFORM = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
export const ANVIL = join(toolsFolder(ANVIL_PACKAGES), "node_modules/@foundry-rs", `anvil-${PLATFORM}`, "bin/anvil");
/** No log, and no limit on the size of a block. */
const ANVIL_TUNING = "--quiet --no-cors --disable-console-log --gas-limit 10000000000".split(" ");

/** anvil is a large native program, so it is not in package.json. */
export const installAnvil = (): Promise<void> => installTools(ANVIL_PACKAGES);

/** @param blockSeconds the mining interval; 0 mines as soon as a transaction arrives */
export const withAnvil = <T>(
  chainId: number,
  blockSeconds: number,
  use: (client: RpcClient, url: string) => Promise<T>,
) =>
  withWorkspace("anvil", async ({ folder, start }) => {
    const port = await freePort();
    const mining = blockSeconds === 0 ? [] : ["--block-time", String(blockSeconds)];
    const args = ["--host", "127.0.0.1", "--port", String(port), "--chain-id", String(chainId), "--hardfork", "osaka"];
    // The developer's environment and home folder can name other addresses and chains.
    const launch = { cwd: folder, env: { HOME: folder }, isolated: true, stdout: "inherit" } as const;
    const anvil = start(ANVIL, [...args, ...ANVIL_TUNING, ...mining], launch);
    const url = `http://127.0.0.1:${port}`;
    const client = createRpcClient(url);
    await anvil.until("anvil's first response", () => client.call("eth_chainId").catch(() => null));
    return use(client, url);
  });

export const [, WORK_PER_SECOND] = EVM_RULES_RANGES.workPerSecond;

export type Devnet = Required<Announcement> & { readonly client: RpcClient };

/** Runs `roundtable devnet --evm` with these further arguments, the largest allowance, no log and no page. */
export async function withDevnet<T>(args: readonly string[], use: (devnet: Devnet) => Promise<T>): Promise<T> {
  const { ready, stop } = startEvmDevnet(["--evm", "--work-per-second", `${WORK_PER_SECOND}`, ...args], {
    LOG_LEVEL: "warn",
  });
  try {
    const announcement = await ready;
    return await use({ ...announcement, client: createRpcClient(announcement.rpc) });
  } finally {
    await stop();
  }
}

/** A table with a devnet's accounts, whose only validator prunes as much as it may. `args` name the table to a command. */
export async function createPruningTable(workspace: Workspace, window: number) {
  const origin = await serveApi(workspace);
  const { maxTxBytes, evm } = evmParamsOf({ chainId: DEVNET_CHAIN_ID, workPerSecond: WORK_PER_SECOND });
  const params = { maxTxBytes, dedupWindow: window, evm: { ...evm, rules: { ...evm.rules, development: false } } };
  const code = await createTable(origin, { name: "pruning", seats: 1, preset: "fast", params });
  const args = ["--server", origin, "--room", code];
  async function startValidator(): Promise<Peer> {
    const own = ["--no-webrtc", "--json", "--keep", String(window), "--keep-for", "0s"];
    const validator = startPeer(workspace, "validator", "validator", [...args, ...own], { env: UNSUPERVISED });
    await validator.until("a block", () => validator.of("block")[0]);
    return validator;
  }
  return { code, args, startValidator };
}

export type Gateway = Peer & { readonly api: string; readonly client: RpcClient };

/** Resolves when the standalone gateway listens. Its chain may not be current yet. */
export async function startGateway(
  workspace: Workspace,
  name: string,
  args: readonly string[],
  env: Launch["env"] = {},
): Promise<Gateway> {
  const launch = { env: { ...UNSUPERVISED, ...env }, stderr: "keep" } as const;
  const gateway = startPeer(workspace, "gateway", name, [...args, "--no-webrtc"], launch);
  const [, api = ""] = await gateway.line(/The gateway is ready: (\S+)/);
  return { ...gateway, api, client: createRpcClient(`${api}/rpc`) };
}

export interface Certified {
  readonly tableHeight: string;
  readonly blockNumber: string;
  readonly blockHash: string;
  readonly signers: readonly string[];
}

/** Waits until the gateway is current, and then for a certificate of its head or of a later block. */
export async function certifiedHead({ until, client }: Gateway): Promise<Certified> {
  const head = await until("the head", () => client.call("eth_blockNumber").catch(() => null));
  return until("a certificate", async () => {
    const found = await client.call<Certified | null>("roundtable_getCertificate");
    return Number(found?.blockNumber) >= Number(head) ? found : null;
  });
}
