/**
 * Measures the files of a pruning validator after 2 and after 10 windows of transfers between the same accounts. The files
 * include the write-ahead logs and a reserve of 4 MiB.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { DEVNET_CHAIN_ID } from "@/extras/devnet/ethereum/ethereum";
import { openSqliteSeat } from "@/extras/headless/seats/sqliteSeat";
import { present } from "@/lib/base/assert";
import { withWorkspace } from "@/tools/harness/workspace";
import { certifiedHead, createPruningTable, startGateway } from "./nodes";
import { checkBalances, signSetup } from "./token";
import { execute, executeTransfers } from "./transfers";

/** In windows. */
const AGES = { young: 2, old: 10 } as const;

/** The bytes of the running validator's whole folder, and of its Ethereum chain alone. */
export type DiskFigures = Readonly<Record<keyof typeof AGES, { readonly all: number; readonly chain: number }>>;

export const measureDisk = (window: number): Promise<DiskFigures> =>
  withWorkspace("bench-evm", async (workspace) => {
    const { args, startValidator } = await createPruningTable(workspace, window);
    const { folder, end } = await startValidator();
    await end();
    await fillReserve(folder);
    await startValidator();
    const gateway = await startGateway(workspace, "gateway", args);
    await certifiedHead(gateway);
    await execute(gateway.client, signSetup(DEVNET_CHAIN_ID));
    async function grow(from: number, until: number) {
      await executeTransfers(gateway.client, DEVNET_CHAIN_ID, from * window, until * window);
      // The only validator has then executed every transfer.
      await certifiedHead(gateway);
      return { all: bytesIn(folder, ""), chain: bytesIn(folder, "evm-") };
    }
    const figures = { young: await grow(0, AGES.young), old: await grow(AGES.young, AGES.old) };
    await checkBalances(gateway.client, AGES.old * window);
    return figures;
  });

/** A validator writes its disk reserve during its first minutes, which would count as growth. It must be stopped. */
async function fillReserve(folder: string): Promise<void> {
  const file = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((name) => /^(?!evm-).*\.db$/.test(name));
  const store = await openSqliteSeat(join(folder, present(file, "the validator's database")), { reservePauseMs: 0 });
  for (let i = 0; i < 2; i++) await store.usage();
  store.close();
  await store.closed();
}

const bytesIn = (folder: string, prefix: string): number =>
  readdirSync(folder)
    .filter((name) => name.startsWith(prefix))
    .reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
