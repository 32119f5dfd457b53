/** The attachments of a test that has failed. */
import { writeFile } from "node:fs/promises";
import type { TestInfo } from "@playwright/test";
import type { Launched } from "@/extras/devnet/devnet";
import { fromHex } from "@/lib/base/bytes";
import type { Round } from "@/lib/scenarios/driver/rounds";
import { isOpen, type Validator } from "@/lib/scenarios/driver/validator";
import type { ListedTransaction } from "@/lib/trace/recent";
import { payloadLine } from "@/lib/trace/selectors/payload";
import { inTime } from "./inTime";
import { withoutSteps } from "./steps";
import { traceFileOf } from "./tab";
import { describeFailure, isTab, waitingOf } from "./waiting";

/** Exporting a long trace takes a busy tab some seconds. */
const EXPORT_MS = 10_000;

/** @param prefix of the files' names */
export async function reportFailure(
  info: TestInfo,
  validators: readonly Validator[],
  devnets: readonly Launched[],
  prefix = "",
): Promise<void> {
  if (info.status === "skipped" || info.status === "passed") return;
  async function attach(file: string, text: string, contentType: string): Promise<void> {
    const name = prefix + file;
    await writeFile(info.outputPath(name), text);
    info.attachments.push({ name, path: info.outputPath(name), contentType });
  }
  if (validators.length > 0) {
    await attach("validators.txt", await withoutSteps(() => waitingOf(validators)), "text/plain");
    const rounds = await withoutSteps(() => Promise.all(validators.filter(isOpen).map(roundsText)));
    await attach("rounds.txt", rounds.join("\n"), "text/plain");
    const transactions = await withoutSteps(() => Promise.all(validators.filter(isOpen).map(transactionsText)));
    await attach("transactions.txt", transactions.join("\n"), "text/plain");
  }
  for (const [at, { log }] of devnets.entries()) await attach(`devnet-${at + 1}.log`, log(), "text/plain");
  const traces = validators.filter(isTab).map(async (tab) => {
    // validators.txt says why a tab has no trace.
    const text = await inTime(traceFileOf(tab), EXPORT_MS).catch(() => null);
    if (text !== null) await attach(`${tab.name}.ndjson`, text, "application/x-ndjson");
  });
  await Promise.all(traces);
}

type Columns<Row> = Readonly<Record<string, (row: Row) => unknown>>;

const ROUND_COLUMNS: Columns<Round> = {
  block: ({ height }) => height,
  round: ({ round }) => round,
  outcome: ({ outcome }) => outcome,
  reason: ({ reason }) => reason,
  committer: ({ committer }) => committer,
  commitment: ({ commitment }) => commitment && `${commitment.slice(0, 4)}..${commitment.slice(-4)}`,
  proposer: ({ proposer }) => proposer,
  attesters: ({ attesters }) => attesters,
  signers: ({ signers }) => signers,
  nullifiers: ({ nullifiers }) => nullifiers,
};

/** One table for each validator, because the two sides of a partition see different rounds. */
async function roundsText(validator: Validator): Promise<string> {
  const rounds = await inTime(validator.rounds()).catch(() => null);
  if (rounds === null) return `${validator.name} does not respond.\n`;
  return `The recent rounds at ${validator.name}:\n${tableOf(ROUND_COLUMNS, rounds)}`;
}

const PAYLOAD_CHARS_MAX = 120;

const TRANSACTION_COLUMNS: Columns<ListedTransaction> = {
  block: ({ height }) => height,
  namespace: ({ namespace }) => namespace,
  id: ({ id }) => id.slice(0, 8),
  payload({ payload, sealed }) {
    if (sealed !== undefined && sealed !== "opened") return `sealed, ${sealed}`;
    const { kind, text } = payloadLine(fromHex(payload), PAYLOAD_CHARS_MAX);
    const line = kind === "bytes" ? `${payload.length / 2} B: 0x${text}` : `"${text}"`;
    return sealed ? `sealed, opened: ${line}` : line;
  },
};

/** The two sides of a partition also have different transactions. */
async function transactionsText(validator: Validator): Promise<string> {
  const part = (state: string, listed: readonly ListedTransaction[], count: number): string => {
    const title = `${state} at ${validator.name}: ${listed.length < count ? `${listed.length} of ${count}` : count}\n`;
    return listed.length === 0 ? title : title + tableOf(TRANSACTION_COLUMNS, listed);
  };
  return inTime(validator.recentTransactions()).then(
    (it) => part("Final", it.final, it.finalCount) + part("Waiting", it.waiting, it.waitingCount),
    (error) => `${validator.name} ${describeFailure(validator, error)}\n`,
  );
}

function tableOf<Row>(wanted: Columns<Row>, rows: readonly Row[]): string {
  const columns = Object.entries(wanted).map(([title, cellOf]) => {
    const cells = [title, ...rows.map((row) => String(cellOf(row) ?? "") || "-")];
    const width = Math.max(...cells.map(({ length }) => length));
    return cells.map((cell) => cell.padEnd(width));
  });
  const lines = Array.from({ length: rows.length + 1 }, (_, row) => columns.map((cells) => cells[row]).join("  "));
  return lines.map((line) => `${line.trimEnd()}\n`).join("");
}
