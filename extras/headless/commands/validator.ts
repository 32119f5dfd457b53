/**
 * `npm run validator -- --room <code> --server <url>`: an always-on validator alongside the browser tabs. It runs until
 * it is stopped, and keeps its seat if restarted in the same folder. With `--stdin`, each line is submitted as a
 * transaction. The validator itself runs in a child process, which is restarted if it crashes.
 */

import { setTimeout } from "node:timers/promises";
import { EARLIER_RUNS, isSupervisor } from "@/extras/headless/cli/supervise";
import { readIdentity } from "@/extras/headless/cli/validator/known";
import { levelOf } from "@/extras/headless/cli/validator/levels";
import { lineOf } from "@/extras/headless/cli/validator/lines";
import { type CommandOptions, readOptions, USAGE } from "@/extras/headless/cli/validator/options";
import type { Seat } from "@/extras/headless/cli/validator/seat";
import { LINE_BYTES_MAX, submitLines } from "@/extras/headless/cli/validator/submitLines";
import { serveSupervisor, superviseSeat } from "@/extras/headless/cli/validator/supervisedSeat";
import type { HeadlessEvent } from "@/extras/headless/events";
import { isBound } from "@/extras/headless/keys/binding";
import { withDoubts } from "@/extras/sdk/cli/doubts";
import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import { giveUp, onUnread, runCommand } from "@/lib/cli/command";
import { NOT_BEGUN } from "@/lib/cli/firstLine";
import { linesOf } from "@/lib/cli/lines";
import { type Log, withLog } from "@/lib/cli/log";
import { type SaltedLine, withSalts } from "@/lib/cli/salts";
import { onStopSignal } from "@/lib/cli/stopSignals";
import { NO_NETWORK_ID } from "@/lib/cli/tableOptions";

/** Roughly one block interval, after which the mempool may have room again. */
const RETRY_MS = 100;

/** Loaded on demand, so that the supervisor stays small. */
const loadSeat = () => import("@/extras/headless/cli/validator/seat");

// Exit explicitly, because WebRTC's threads would keep the process alive.
process.exit(
  await runCommand({
    usage: USAGE,
    read: readOptions,
    run: withLog("validator", EARLIER_RUNS === null ? validate : serve),
  }),
);

/** Resolves to the exit code. */
async function validate(options: CommandOptions, log: Log): Promise<number> {
  const supervises = isSupervisor();
  if (!supervises.ok) return giveUp(supervises.error);
  let logSize: number | undefined;
  const warnOfUnknownNetwork = () =>
    options.json ? void process.stderr.write(`Warning: ${NO_NETWORK_ID}\n`) : log("warn", NO_NETWORK_ID);
  // With --json, the events are output for a program, so LOG_LEVEL must not drop any.
  const write = (event: HeadlessEvent): void => {
    if (event.event === "table" || event.event === "block") logSize = event.logSize;
    if (event.event === "listening") {
      if (!options.json) log.started(lineOf(event), event);
    } else if (options.json) process.stdout.write(`${JSON.stringify({ at: new Date().toISOString(), ...event })}\n`);
    else log(levelOf(event), lineOf(event), event);
    // A founder signs the genesis itself, before any link can have the network ID.
    if (event.event === "table" && event.seat === null && options.networkId === null) warnOfUnknownNetwork();
  };
  const read = await readIdentity(options);
  if (!read.ok) {
    console.error(read.error);
    return 1;
  }
  const identity = read.value;
  if (!options.json && identity !== undefined) await showGenesis(options, log);
  const seat = supervises.value
    ? superviseSeat(write, identity)
    : (await loadSeat()).runSeat({ ...options, identity }, null, write);
  onStopSignal(seat.stop);
  onUnread(seat.stop);
  const leftOver = options.stdin ? readLines(seat, options, write, () => logSize) : () => null;
  const code = await seat.ended;
  const unfinished = leftOver();
  if (code !== 0 || unfinished === null) return code;
  console.error(unfinished);
  return 1;
}

/** A founder signs the genesis at its first start, and a newcomer consents to a seat under it. */
async function showGenesis({ genesis, alloc, folder, watch }: CommandOptions, log: Log): Promise<void> {
  if (genesis === undefined || watch || isBound(folder)) return;
  const { genesisSummary } = await import("@/extras/headless/cli/keys/genesisSummary");
  log("info", "first start in this folder: this key validates under the following genesis");
  for (const line of genesisSummary({ ...genesis, alloc })) log("info", line);
}

async function serve(options: CommandOptions, log: Log): Promise<number> {
  const { runSeat } = await loadSeat();
  const isForProgram = options.json || options.stdin || log.isJson;
  return serveSupervisor((restart, emit, identity) => runSeat({ ...options, identity }, restart, emit), isForProgram);
}

/**
 * Submits the lines of standard input. The validator keeps running when the input ends or fails. The returned function
 * describes the part of the input that has no result yet, or returns null if there is none.
 */
function readLines(
  { submit }: Seat,
  { resume, salt, "from-line": fromLine }: CommandOptions,
  write: (event: HeadlessEvent) => void,
  logSize: () => number | undefined,
): () => string | null {
  let [read, responded] = [0, fromLine - 1];
  let firstLine = Number.POSITIVE_INFINITY;
  let inputError: string | null = null;
  async function* counted(): AsyncGenerator<SaltedLine> {
    const warn = (detail: string): void => write({ event: "warning", code: "input", detail });
    // Skipped lines are salted too, so that each later line has the same salt as in the interrupted run.
    for await (const line of withSalts(withDoubts(linesOf(process.stdin, LINE_BYTES_MAX), warn), salt)) {
      read++;
      if (line.isFirst) firstLine = read;
      if (read >= fromLine) yield line;
    }
  }
  const emit = (response: HeadlessEvent): void => {
    responded++;
    write(response);
  };
  submitLines(counted(), { submit, resume, emit, logSize, pause: () => setTimeout(RETRY_MS) }).catch((error) => {
    inputError = messageOf(error);
    write({ event: "warning", code: "input", detail: inputError });
  });
  return () => {
    if (responded < read && responded < firstLine) return `Stopped before the first line was accepted. ${NOT_BEGUN}`;
    if (responded < read)
      return `Stopped before the end of the input. To finish, pass the whole input again with --resume --from-line ${responded + 1}.`;
    return inputError === null ? null : `Stopped reading the input after ${countOf(read, "line")}: ${inputError}`;
  };
}
