/** One `roundtable devnet --evm` for the tests of a group. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createWalletClient, type Hex, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { afterEach, expect } from "vitest";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { present } from "@/lib/base/assert";
import { removeTreeSync } from "@/lib/base/files/rename";
import { shareUntilFailure } from "@/lib/network/testing/sharedServer";
import { startEvmDevnet } from "@/tools/harness/devnet";

export const PATIENCE = { timeout: 120_000 };

/** @param whileStarting work to do while the devnet starts */
export function shareEvmDevnet(whileStarting?: () => void) {
  let folder: string;
  let devnet: Required<Announcement>;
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
    whileStarting?.();
    await starting;
  }

  async function remove(): Promise<void> {
    await stop();
    removeTreeSync(folder);
    failures.length = 0;
  }

  async function restart(): Promise<void> {
    await stop();
    await start();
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

  return { devnet: () => devnet, folder: () => folder, failures, restart, keyOf, socketUrl, clientOf };
}
