/** Runs the two nodes that the benchmarks compare: a devnet with four validators, and anvil. */

import { join } from "node:path";
import type { Announcement } from "@/lib/cli/devnet/announcement";
import { installTools } from "@/lib/cli/devnet/testing/installTools";
import { ROOT } from "@/lib/cli/tools";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { freePort } from "@/tools/harness/ports";
import { withWorkspace } from "@/tools/harness/workspace";
import { createRpcClient, type RpcClient } from "./client";

export const ANVIL_VERSION = "1.7.1";
const ANVIL_FOLDER = join(ROOT, ".cache", `anvil-${ANVIL_VERSION}`);
/** The package's own launcher would be one more process, so the benchmarks start the binary of this platform. */
const PLATFORM = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
const ANVIL = join(ANVIL_FOLDER, "node_modules/@foundry-rs", `anvil-${PLATFORM}`, "bin/anvil");
/** No log, and no limit on the size of a block. */
const ANVIL_TUNING = "--quiet --no-cors --disable-console-log --gas-limit 10000000000".split(" ");

/** anvil is a large native program, so it is not in package.json. */
export const installAnvil = (): Promise<void> => installTools(ANVIL_FOLDER, [`@foundry-rs/anvil@${ANVIL_VERSION}`]);

/** @param blockSeconds the mining interval; 0 mines as soon as a transaction arrives */
export const withAnvil = <T>(chainId: number, blockSeconds: number, use: (client: RpcClient) => Promise<T>) =>
  withWorkspace("anvil", async ({ folder, start }) => {
    const port = await freePort();
    const mining = blockSeconds === 0 ? [] : ["--block-time", String(blockSeconds)];
    const args = ["--host", "127.0.0.1", "--port", String(port), "--chain-id", String(chainId), "--hardfork", "osaka"];
    // The developer's environment and home folder can name other addresses and chains.
    const launch = { cwd: folder, env: { HOME: folder }, isolated: true, stdout: "inherit" } as const;
    const anvil = start(ANVIL, [...args, ...ANVIL_TUNING, ...mining], launch);
    const client = createRpcClient(`http://127.0.0.1:${port}`);
    await anvil.until("anvil's first response", () => client.call("eth_chainId").catch(() => null));
    return use(client);
  });

export type Devnet = Required<Announcement> & { readonly client: RpcClient };

/** Runs `roundtable devnet --evm` with these further arguments, the largest allowance, no log and no page. */
export async function withDevnet<T>(args: readonly string[], use: (devnet: Devnet) => Promise<T>): Promise<T> {
  const { ready, stop } = startEvmDevnet(["--evm", "--work-per-second", "4000000000", ...args], { LOG_LEVEL: "warn" });
  try {
    const announcement = await ready;
    return await use({ ...announcement, client: createRpcClient(announcement.rpc) });
  } finally {
    await stop();
  }
}
