/**
 * `npm run submit -- --room <code>`: submits each line of the standard input as a transaction, prints the id of each, and
 * waits until all are final. The same input gives the same transactions, so `--resume` can finish it after a failure.
 * That does not hold with `--sealed`, because every envelope is a new transaction.
 */
import { fstatSync } from "node:fs";
import type { Client } from "@/extras/sdk/api";
import { createBacklog } from "@/extras/sdk/cli/backlog";
import { createConfirm, type Placed } from "@/extras/sdk/cli/confirm";
import { withDoubts } from "@/extras/sdk/cli/doubts";
import { clientOf, KEY_VARIABLE } from "@/extras/sdk/cli/options";
import { createProgress } from "@/extras/sdk/cli/progress";
import { resumed } from "@/extras/sdk/cli/resume";
import { adviceOnStop, submitAllSealed } from "@/extras/sdk/cli/sealed";
import { LINE_BYTES_MAX, type LineResult, submitAll } from "@/extras/sdk/cli/submitAll";
import { createWaitNotice } from "@/extras/sdk/cli/waitNotice";
import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import type { Options } from "@/lib/cli/arguments";
import { EXIT_UNREAD, EXIT_USAGE, exitSoon, interrupted, onUnread, print, runWith } from "@/lib/cli/command";
import { checkFirstLine, FirstLineError, NOT_BEGUN, SHARED_LINE } from "@/lib/cli/firstLine";
import { linesOf } from "@/lib/cli/lines";
import { withSalts } from "@/lib/cli/salts";
import { TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { RoundtableError } from "@/lib/client/error";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";

const OPTIONS = {
  ...TABLE_OPTIONS,
  namespace: { type: "integer", what: "namespace to submit the transactions to", min: 0, max: 2 ** 32 - 1, default: 0 },
  resume: { type: "flag", what: "finish an earlier run of this input: submit only the lines that the table lacks" },
  salt: { type: "text", what: "a name for this input; with a new name, every line is submitted anew", default: "" },
  sealed: { type: "flag", what: "encrypt each transaction until its place is final, and wait for its opening" },
  wait: { type: "flag", what: "print each ID only when it is final, with its height and log index" },
  "no-wait": { type: "flag", what: "exit once the gateway has accepted the lines, although they can still be lost" },
  json: { type: "flag", what: "print each result as one line of JSON" },
} as const;

/** How far submitting may run ahead of finality. It is below the number of positions that finality.ts caches. */
const BACKLOG_LINES_MAX = 50_000;

const progress = createProgress(process, () => performance.now());
const waitNotice = createWaitNotice(progress.say);
/** Lines that the gateway has answered, and how many of those it has refused, already had, or has yet to finalize. */
const lines = { responded: 0, refused: 0, duplicate: 0, pending: 0 };
/** The numbers of the last line whose outcome is known, and of the last line that may have reached the gateway. */
const reached = { settled: 0, sent: 0 };
/** The exit code to use; set when the output can no longer be written. */
let unread: number | null = null;
let isEnded = false;
let isSealed = false;
let wasRetried = false;
/** True once the first line has passed its check. */
let isBegun = false;

process.exitCode = await runWith("submit", OPTIONS, submit, KEY_VARIABLE);

async function submit(options: Options<typeof OPTIONS>): Promise<number> {
  const client = clientOf(options, process.env.ROUNDTABLE_KEY, (error) => {
    wasRetried = true;
    waitNotice.wait(error);
  });
  if (!client.ok) return refuse(client.error);
  if (options.wait && options["no-wait"]) return refuse("got --wait and --no-wait, want at most one of them");
  isSealed = options.sealed;
  if (isSealed && (options.salt !== "" || options.resume))
    return refuse("got --sealed with --salt or --resume, want neither: every run submits its sealed lines anew");
  if (isSealed && options.namespace >= ANSWERS_NAMESPACE)
    return refuse(`--namespace ${options.namespace} is reserved: --sealed needs at most ${ANSWERS_NAMESPACE - 1}`);
  // Node reads a folder as an empty input.
  if (fstatSync(0).isDirectory())
    return refuse("standard input is a folder: redirect a file or a pipe with one transaction per line");
  if (process.stdin.isTTY) progress.say("Type one transaction per line. Ctrl+D ends the input.");
  onUnread((code) => {
    unread ??= code;
  });
  const code = await Promise.race([
    submitLines(client.value, options).catch(fail),
    interrupted().then((signalled) => stopEarly(signalled, "interrupted")),
  ]);
  isEnded = true;
  if (lines.duplicate > 0 && !isSealed)
    progress.say(
      `${countOf(lines.duplicate, "line was", "lines were")} already in the log or pending, and not submitted again.`,
    );
  progress.end();
  return exitSoon(code);
}

function refuse(why: string, code = EXIT_USAGE): number {
  console.error(why);
  return code;
}

function fail(error: unknown): number {
  if (error instanceof FirstLineError) return refuse(error.message, 1);
  if (error instanceof RoundtableError && error.code === "sealing-off")
    return refuse(`Nothing was submitted: ${error.message}`, 1);
  return stopEarly(unread ?? 1, messageOf(error));
}

function stopEarly(code: number, why: string): number {
  progress.say(`Stopped after ${countOf(lines.responded, "line")}: ${why}`);
  if (lines.pending > 0)
    progress.say(
      `${countOf(lines.pending, "accepted line is", "accepted lines are")} not known to be ${isSealed ? "opened" : "final"}.`,
    );
  if (isSealed) progress.say(adviceOnStop(reached));
  else progress.say(isBegun ? "Run the command again with the whole input and --resume to finish." : NOT_BEGUN);
  return code;
}

async function submitLines(client: Client, options: Options<typeof OPTIONS>): Promise<number> {
  const { namespace, sealed, wait, json, resume } = options;
  const input = watchInput();
  const confirm = options["no-wait"]
    ? null
    : createConfirm({ client, namespace, sealed, waitNotice, say: progress.say });
  let batchEnd = 0;
  const submitBatch: Client["submitBatch"] = async (list) => {
    // After a signal, send nothing more while the process is exiting.
    if (isEnded) await new Promise(() => {});
    // A closed output is a failure only if it leaves lines unsubmitted.
    if (unread !== null) throw new Error(`the output ${unread === EXIT_UNREAD ? "was closed" : "cannot be written"}`);
    await confirm?.start();
    // A request that was repeated before this point has submitted nothing.
    if (!isBegun) wasRetried = false;
    reached.sent = batchEnd;
    const results = sealed ? submitAllSealed(client, list) : client.submitBatch(list);
    const later = list.length > 1 ? " and the lines after it" : "";
    return waitNotice.during(`the gateway to accept line ${lines.responded + 1}${later}`, results);
  };
  const show = () =>
    progress.show(input.done(), `${lines.responded - lines.refused} accepted, ${lines.refused} refused`);
  // With `--wait`, no result is printed before finality, so a failure would leave a whole backlog unreported.
  const backlog = createBacklog(wait ? 0 : BACKLOG_LINES_MAX);

  function begin(first: LineResult["result"]): void {
    checkFirstLine(first, { resume, wasRetried });
    isBegun = true;
  }
  const isShared = ({ result }: LineResult) => "id" in result && result.duplicate && !(resume || sealed || wasRetried);

  async function send(): Promise<void> {
    const read = withSalts(withDoubts(linesOf(input.chunks, LINE_BYTES_MAX), progress.say), options.salt);
    const batches = submitAll(
      resume ? resumed(read, namespace, client) : read,
      namespace,
      { submitBatch },
      sealed ? undefined : begin,
      (lastLine) => {
        batchEnd = lastLine;
      },
    );
    for await (const batch of batches) {
      const responses = batch.map((each) => (isShared(each) ? { ...each, result: SHARED_LINE } : each));
      lines.responded += responses.length;
      lines.duplicate += responses.filter(({ result }) => "id" in result && result.duplicate).length;
      lines.pending += responses.filter(({ result }) => "id" in result).length;
      if (!wait) for (const response of responses) await write(response, json);
      if (confirm !== null)
        await backlog.add(responses.length, async () => {
          for (const response of responses) await writeOutcome(response, await confirm.of(response), options);
        });
      show();
    }
    await backlog.drained();
  }

  // A failure must end the command even while its input is silent.
  await Promise.race([send(), backlog.failure]).finally(() => confirm?.stop());
  return lines.refused === 0 ? 0 : 1;
}

/** Without `--wait`, the line's result is already printed, so only a change is reported, on standard error. */
async function writeOutcome(first: Placed, last: Placed, { wait, json }: Options<typeof OPTIONS>): Promise<void> {
  reached.settled = first.line;
  if ("id" in first.result) lines.pending--;
  if (wait) return write(last, json);
  if (!("id" in first.result)) return;
  if (!("id" in last.result)) return write(last, false);
  if (last.result.id !== first.result.id) progress.say(`line ${last.line} was sealed again as ${last.result.id}`);
}

async function write({ line, result, place }: Placed, json: boolean): Promise<void> {
  if (!("id" in result)) {
    lines.refused++;
    if (json) await print(`${JSON.stringify({ line, ...result })}\n`);
    else progress.say(`line ${line}: ${result.code}: ${result.detail}`);
    return;
  }
  const columns = place === undefined ? [result.id] : [result.id, place.height, place.index];
  await print(`${json ? JSON.stringify({ line, ...result, ...place }) : columns.join("\t")}\n`);
}

/** The standard input, and how much of it was read if it is a file. */
function watchInput() {
  const { size } = fstatSync(process.stdin.fd);
  let read = 0;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of process.stdin) {
      read += chunk.length;
      yield chunk;
    }
  }
  return { chunks: chunks(), done: () => (size > 0 ? read / size : null) };
}
