/** Measures latency and throughput at a fixed rate, on one of the paths between a program and the gateway. */
import type { Sites } from "@/tools/bench/sites";
import { httpSubmitter, readStream, type Submit, sdkSubmitter, watchVerified } from "./clients";
import { type ApiFigures, createLedger, type Ledger } from "./ledger";
import { finish, type Rate, sendAtRate, untilFinal } from "./loads";
import { type RunningTable, withTable } from "./table";

/** The payload size of every benchmark except those for large transactions. */
export const TX_BYTES = 250;

export type Path = "gateway" | "webServer" | "sdk";

interface Load extends Rate {
  readonly bytes?: number;
  afterWarmUp?(): void;
}

export const measurePath = (packageFolder: string, path: Path, load: Load, sites?: Sites): Promise<ApiFigures> =>
  withTable(packageFolder, (table) => measure(table, path, load), sites);

async function measure(table: RunningTable, path: Path, load: Load): Promise<ApiFigures> {
  const ledger = createLedger(load.bytes ?? TX_BYTES);
  const [submit, close] = await connect(table, path, ledger);
  await sendAtRate(submit, { ...load, seconds: load.warmUpSeconds ?? 0 });
  await untilFinal(ledger);
  ledger.endWarmUp();
  load.afterWarmUp?.();
  await sendAtRate(submit, load);
  return finish(ledger).finally(close);
}

async function connect(table: RunningTable, path: Path, ledger: Ledger): Promise<[Submit, close: () => void]> {
  if (path !== "sdk") return [httpSubmitter(table[path], ledger), await readStream(table[path], ledger.addReader())];
  const client = await table.client();
  return [sdkSubmitter(client, ledger), await watchVerified(client, ledger.addReader())];
}
