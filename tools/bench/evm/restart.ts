/** Measures the restart of a devnet with a short history and with a history ten times as long. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { EVM_STORAGE_VERSION } from "@/extras/ethereum/chain/records";
import { removeTreeSync } from "@/lib/base/files/rename";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { RULES_VERSION } from "@/lib/trace/rules";
import { withWorkspace } from "@/tools/harness/workspace";
import type { RpcClient } from "./client";
import { withDevnet } from "./nodes";
import { checkBalances, signSetup, signTransfers } from "./token";
import { execute, executeTransfers } from "./transfers";

/** Milliseconds from the start of the command until the RPC has returned the head. */
export type RestartFigures = Readonly<Record<"short" | "long", number>>;

const LONG_FACTOR = 10;

/** The folder of a stopped devnet. */
interface History {
  readonly folder: string;
  readonly transfers: number;
  readonly headHash: string;
}

type Histories = Readonly<Record<keyof RestartFigures, History>>;

/** Fills a devnet through its RPC. That takes minutes, so the folders stay in .cache. */
export async function findHistories(transfers: number): Promise<Histories> {
  const inputs = JSON.stringify([transfers, defaultEvm(), EVM_STORAGE_VERSION, RULES_VERSION]);
  const root = join(ROOT, ".cache", "bench-evm", createHash("sha256").update(inputs).digest("hex").slice(0, 16));
  const [short, long, heads] = [join(root, "short"), join(root, "long"), join(root, "heads.json")];
  if (!existsSync(heads)) {
    console.error(`… restart, filling a devnet with ${LONG_FACTOR * transfers} transfers`);
    removeTreeSync(root);
    const shortHead = await fill(short, 0, transfers);
    copyTree(short, long);
    writeFileSync(heads, JSON.stringify([shortHead, await fill(long, transfers, LONG_FACTOR * transfers)]));
  }
  const [shortHead, longHead]: [string, string] = JSON.parse(readFileSync(heads, "utf8"));
  return {
    short: { folder: short, transfers, headHash: shortHead },
    long: { folder: long, transfers: LONG_FACTOR * transfers, headHash: longHead },
  };
}

/** Resolves to the hash of the head. */
const fill = (folder: string, from: number, until: number): Promise<string> =>
  withDevnet(["--data", folder], async ({ chainId, client }) => {
    if (from === 0) await execute(client, signSetup(chainId));
    await executeTransfers(client, chainId, from, until);
    return headHashOf(client);
  });

const headHashOf = async (client: RpcClient): Promise<string> =>
  (await client.call<{ readonly hash: string }>("eth_getBlockByNumber", "latest", false)).hash;

export const measureRestarts = async ({ short, long }: Histories): Promise<RestartFigures> => ({
  short: await measureRestart(short),
  long: await measureRestart(long),
});

/** Starts from a copy, so that every run finds the same files. */
const measureRestart = ({ folder, transfers, headHash }: History): Promise<number> =>
  withWorkspace("bench-evm", ({ folder: copy }) => {
    copyTree(folder, copy);
    const startMs = performance.now();
    return withDevnet(["--data", copy], async ({ chainId, client }) => {
      await headHashOf(client);
      const ms = Math.round(performance.now() - startMs);
      // The chain may have added empty blocks since.
      if ((await client.call("eth_getBlockByHash", headHash, false)) === null)
        throw new Error(`After the restart the chain lacks its former head ${headHash}.`);
      await execute(client, signTransfers(chainId, transfers, 1));
      await checkBalances(client, transfers + 1);
      return ms;
    });
  });
