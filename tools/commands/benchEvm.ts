/** `npm run bench -- evm`: measures the Ethereum chain of a devnet with four validators, beside anvil; snapshots; and pruning. */
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { EXIT_USAGE } from "@/lib/cli/command";
import { parseNames } from "@/tools/bench/api/options";
import { measureDisk } from "@/tools/bench/evm/disk";
import { LATENCY_RATE, measureLatency } from "@/tools/bench/evm/latency";
import { ANVIL_VERSION, installAnvil } from "@/tools/bench/evm/nodes";
import { findHistories, measureRestarts } from "@/tools/bench/evm/restart";
import { evmTable, type Measurement, PARTS, type Part } from "@/tools/bench/evm/results";
import { measureSnapshot, signAccounts } from "@/tools/bench/evm/snapshot";
import { measureTransfers } from "@/tools/bench/evm/transfers";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { repeat } from "@/tools/bench/repeat";
import { runWith } from "@/tools/help";

const OPTIONS = {
  parts: { type: "text", what: "comma-separated list of the parts to run", default: PARTS.join(",") },
  times: {
    type: "integer",
    what: "runs of each part except disk; the median is reported",
    min: 1,
    max: 99,
    default: 3,
  },
  transfers: { type: "integer", what: "transfers: number of timed transfers", min: 1, max: 1e6, default: 10_000 },
  seconds: { type: "integer", what: "latency: duration of each series", min: 1, max: 600, default: 5 },
  history: {
    type: "integer",
    what: "restart: transfers in the short history; the long one has ten times as many",
    min: 1,
    max: 1e6,
    default: 10_000,
  },
  accounts: { type: "integer", what: "snapshot: number of accounts", min: 1, max: 1e6, default: 100_000 },
  window: {
    type: "integer",
    what: "disk: the table's deduplication window",
    min: 1_024,
    max: 2 ** 20,
    default: 16_384,
  },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "replace the results in tools/bench/results/evm.json, and update the docs" },
} as const satisfies Record<string, OptionSpec>;

type CommandOptions = Options<typeof OPTIONS>;

process.exitCode = await runWith("bench evm", OPTIONS, benchEvm);

async function benchEvm(options: CommandOptions): Promise<number> {
  const parts = parseNames("parts", options.parts, PARTS);
  if (!parts.ok) return refuse(parts.error);
  const origin = { ...originNow(), command: commandNow("bench evm"), anvil: ANVIL_VERSION };
  if (parts.value.some((part) => part === "transfers" || part === "latency")) await installAnvil();
  const measurements: Measurement[] = [];
  for (const part of parts.value) measurements.push(await measure(part, options));
  const results = { ...origin, measurements };
  console.log(options.json ? JSON.stringify(results, null, 1) : evmTable(results));
  if (options.save) keepFigures("evm", results);
  return 0;
}

async function measure(
  part: Part,
  { times, transfers, seconds, history, accounts, window }: CommandOptions,
): Promise<Measurement> {
  switch (part) {
    case "transfers":
      return { part, turns: await repeat(part, times, () => measureTransfers(transfers)) };
    case "latency":
      return { part, rate: LATENCY_RATE, turns: await repeat(part, times, () => measureLatency(seconds)) };
    case "restart": {
      const histories = await findHistories(history);
      const turns = await repeat(part, times, () => measureRestarts(histories));
      return { part, transfers: { short: histories.short.transfers, long: histories.long.transfers }, turns };
    }
    case "snapshot": {
      const blocks = signAccounts(accounts);
      return { part, accounts, turns: await repeat(part, times, () => measureSnapshot(blocks)) };
    }
    case "disk":
      return { part, window, turns: await repeat(part, 1, () => measureDisk(window)) };
  }
}

function refuse(reason: string): number {
  console.error(reason);
  return EXIT_USAGE;
}
