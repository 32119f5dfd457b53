/**
 * `npm run submit -- --room <code>`: submits each line of the standard input as a transaction, and prints the id of each.
 * The same line in the same namespace is one transaction, so the command can be repeated after a failure. That does
 * not hold with `--sealed`, because every envelope is a new transaction.
 */
import { fstatSync } from "node:fs";
import { messageOf } from "@/lib/base/messageOf";
import { countOf } from "@/lib/base/words";
import type { Options } from "@/lib/cli/arguments";
import { withDoubts } from "@/lib/cli/client/doubts";
import { type Finality, followFinality, type Place } from "@/lib/cli/client/finality";
import { clientOf, KEY_VARIABLE } from "@/lib/cli/client/options";
import { createPatience } from "@/lib/cli/client/patience";
import { createProgress } from "@/lib/cli/client/progress";
import { createOpenedPlaces, type OpenedPlaceOf, submitAllSealed } from "@/lib/cli/client/sealed";
import { LINE_BYTES_MAX, type LineResult, submitAll } from "@/lib/cli/client/submitAll";
import { EXIT_UNREAD, EXIT_USAGE, exitSoon, interrupted, onUnread, print, runWith } from "@/lib/cli/command";
import { linesOf } from "@/lib/cli/lines";
import { TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { Client } from "@/lib/sdk/api";
import { RoundtableError } from "@/lib/sdk/error";

const OPTIONS = {
  ...TABLE_OPTIONS,
  namespace: { type: "integer", what: "namespace to submit the transactions to", min: 0, max: 2 ** 32 - 1, default: 0 },
  sealed: {
    type: "flag",
    what: "encrypt each transaction until its place is final; --wait then waits for the opening",
  },
  wait: { type: "flag", what: "wait until each transaction is final, and also print its height and log index" },
  json: { type: "flag", what: "print each result as one line of JSON" },
} as const;

const progress = createProgress(process, () => performance.now());
const patience = createPatience(progress.say);
/** Lines that the gateway has answered, and how many of them are refused. */
const lines = { answered: 0, refused: 0 };
/** Set with `--wait`, when the first line is submitted. */
let finality: Finality | null = null;
/** The exit code to use; set when the output can no longer be written. */
let unread: number | null = null;
let isEnded = false;
let isSealed = false;

process.exitCode = await runWith("submit", OPTIONS, submit, KEY_VARIABLE);

async function submit(options: Options<typeof OPTIONS>): Promise<number> {
  const client = clientOf(options, process.env.ROUNDTABLE_KEY, patience.wait);
  if (!client.ok) return refuse(client.error);
  isSealed = options.sealed;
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
    submitLines(client.value, options).catch((fault: unknown) =>
      isSealingOff(fault)
        ? refuse(`Nothing was submitted: ${fault.message}`, 1)
        : stopEarly(unread ?? 1, messageOf(fault)),
    ),
    interrupted().then((signalled) => stopEarly(signalled, "interrupted")),
  ]);
  isEnded = true;
  finality?.stop();
  progress.end();
  return exitSoon(code);
}

function refuse(why: string, code = EXIT_USAGE): number {
  console.error(why);
  return code;
}

function isSealingOff(fault: unknown): fault is RoundtableError {
  return fault instanceof RoundtableError && fault.code === "sealing-off";
}

function stopEarly(code: number, why: string): number {
  progress.say(`Stopped after ${countOf(lines.answered, "line")}: ${why}`);
  progress.say(
    isSealed
      ? "A sealed line counts again each time it is submitted. Check with `follow` which lines are missing."
      : "Run the command again with the same lines to finish. Accepted lines will not be duplicated.",
  );
  return code;
}

async function submitLines(client: Client, options: Options<typeof OPTIONS>): Promise<number> {
  const { namespace, sealed, wait, json } = options;
  const input = watchInput();
  const submitBatch: Client["submitBatch"] = async (list) => {
    // After a signal, send nothing more while the process is exiting.
    if (isEnded) await new Promise(() => {});
    // A closed output is a failure only if it leaves lines unsubmitted.
    if (unread !== null) throw new Error(`the output ${unread === EXIT_UNREAD ? "was closed" : "cannot be written"}`);
    if (wait && !sealed) finality ??= await patience.during("the server", followFinality(client, patience.wait));
    const results = sealed ? submitAllSealed(client, list) : client.submitBatch(list);
    const later = list.length > 1 ? " and the lines after it" : "";
    return patience.during(`the gateway to accept line ${lines.answered + 1}${later}`, results);
  };
  const openedPlaceOf = createOpenedPlaces(client, namespace);
  const read = withDoubts(linesOf(input.chunks, LINE_BYTES_MAX), progress.say);
  for await (const responses of submitAll(read, namespace, { submitBatch })) {
    lines.answered += responses.length;
    for (const response of responses)
      await write(sealed && wait ? await untilOpened(openedPlaceOf, response) : response, json);
    progress.show(input.done(), `${lines.answered - lines.refused} accepted, ${lines.refused} refused`);
  }
  return lines.refused === 0 ? 0 : 1;
}

type Written = LineResult & { readonly opened?: Place };

async function untilOpened(openedPlaceOf: OpenedPlaceOf, { line, result }: LineResult): Promise<Written> {
  if (!("id" in result)) return { line, result };
  const found = await patience.during(`line ${line} to be opened`, openedPlaceOf(result));
  if ("code" in found) return { line, result: found };
  const { id, ...opened } = found;
  return { line, result: { ...result, id }, opened };
}

async function write({ line, result, opened }: Written, json: boolean): Promise<void> {
  if (!("id" in result)) {
    lines.refused++;
    if (json) await print(`${JSON.stringify({ line, ...result })}\n`);
    else progress.say(`line ${line}: ${result.code}: ${result.detail}`);
    return;
  }
  const place = opened ?? (await finality?.placeOf(result, whenSlow(line, result.id)));
  patience.goOn();
  if (place !== undefined && "code" in place) return write({ line, result: place }, json);
  const columns = place === undefined ? [result.id] : [result.id, place.height, place.index];
  await print(`${json ? JSON.stringify({ line, ...result, ...place }) : columns.join("\t")}\n`);
}

/** Reports what a line is waiting for: once, and again if the gateway loses its transaction. */
function whenSlow(line: number, id: string): (state: string) => void {
  let told = "";
  return (state) => {
    const why =
      state === "unknown"
        ? "The gateway no longer knows this transaction. If that persists, submit it again."
        : "This requires a quorum of the table's validators to be online.";
    if (why !== told) progress.say(`Line ${line} was accepted as ${id}. Waiting for it to become final. ${why}`);
    told = why;
  };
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
