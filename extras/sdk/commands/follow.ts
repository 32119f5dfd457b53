/** `npm run follow -- --room <code>`: prints each final transaction or block on a line, in the order of the log. */
import { setTimeout } from "node:timers/promises";
import type { Client, ClientOptions } from "@/extras/sdk/api";
import { tableOf } from "@/extras/sdk/arguments";
import { blockLines, wholeBlockLine } from "@/extras/sdk/cli/blockLines";
import { CheckpointFileError, openCheckpointFile } from "@/extras/sdk/cli/checkpointFile";
import { clientOptionsOf, KEY_VARIABLE, newestHeight, TIMEOUT_MS } from "@/extras/sdk/cli/options";
import { createProgress } from "@/extras/sdk/cli/progress";
import { beyondHead, explainSilence, SILENCE_MS } from "@/extras/sdk/cli/silence";
import { createWaitNotice } from "@/extras/sdk/cli/waitNotice";
import { createClient } from "@/extras/sdk/client";
import { persist } from "@/extras/sdk/retry";
import { messageOf } from "@/lib/base/messageOf";
import { attemptParse, type Options } from "@/lib/cli/arguments";
import { EXIT_UNREAD, EXIT_USAGE, exitSoon, interrupted, onUnread, print, runWith } from "@/lib/cli/command";
import { TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { RoundtableError } from "@/lib/client/error";
import type { Block } from "@/lib/client/values";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";

/** sysexits.h EX_DATAERR and EX_NOINPUT. */
const EXIT_FALSE_DATA = 65;
const EXIT_CHECKPOINT = 66;
const FALSE_DATA = ["not-proven", "diverged", "wrong-network"];
const ALL = -1;
/** How long `--once` waits for a lagging gateway that receives no new block, and how often it polls. */
const BEHIND_MS = 45_000;
const BEHIND_POLL_MS = 500;
/** The gateway of a busy table is often a block behind for a moment, which is not worth a message. */
const QUIET_POLLS = 3;
const LIST_BLOCKS = 256;
const STILL_SEALED = "that block has a transaction that is still sealed";
const OPTIONS = {
  ...TABLE_OPTIONS,
  from: {
    type: "integer",
    what: "height of the first block to print",
    min: 1,
    max: Number.MAX_SAFE_INTEGER,
    default: 1,
  },
  namespace: {
    type: "integer",
    what: "print only this namespace, or all namespaces with -1",
    min: ALL,
    max: 2 ** 32 - 1,
    default: ALL,
  },
  once: { type: "flag", what: "exit after the newest final block instead of waiting for more" },
  json: { type: "flag", what: "print each transaction as one line of JSON" },
  blocks: { type: "flag", what: "print each block as one line of JSON, even if it is empty" },
  checkpoint: { type: "text", what: "file that keeps the newest verified block across restarts", default: "" },
} as const;

type CommandOptions = Options<typeof OPTIONS>;

const progress = createProgress(process, () => performance.now());
const waitNotice = createWaitNotice(progress.say);
/** The first height that is not printed yet. */
let next = 1;
/** The first height with sealed transactions, once that is known. */
let sealedFrom: number | undefined;
let isPrinting = false;
let isEnded = false;

process.exitCode = await runWith("follow", OPTIONS, follow, KEY_VARIABLE);

async function follow(wanted: CommandOptions): Promise<number> {
  const options = clientOptionsOf(wanted, process.env.ROUNDTABLE_KEY, waitNotice.wait);
  if (!options.ok) return refuse(options.error);
  const client = attemptParse(() => createClient(options.value));
  if (!client.ok) return refuse(client.error);
  next = wanted.from;
  const followed = printAll(client.value, options.value, wanted);
  // Without --once, a signal or a closed pipe is the normal way to stop, so neither is a failure.
  const code = await Promise.race([
    followed.catch((error: unknown) => stopEarly(exitCodeOf(error, wanted), reasonOf(error))),
    interrupted().then((signalled) => (wanted.once ? stopEarly(signalled, "interrupted") : 0)),
    new Promise<number>(onUnread).then((unread) => (unread === EXIT_UNREAD && !wanted.once ? 0 : unread)),
  ]);
  isEnded = true;
  progress.end();
  return exitSoon(code);
}

async function printAll(plain: Client, options: ClientOptions, wanted: CommandOptions): Promise<number> {
  const printWith = wanted.once ? printFinal : printAlways;
  const awaited = () => (isPrinting ? null : next);
  // This client's failures say nothing about the stream of blocks, so they are not reported.
  if (!wanted.once)
    explainSilence(createClient({ ...options, timeoutMs: SILENCE_MS, onRetry() {} }), awaited, progress.say);
  if (wanted.checkpoint === "") return printWith(plain, wanted);
  // The SDK has one error for a file of another table and for a server with another table, so the file is checked first.
  const networkId = tableOf(options).networkId ?? (await waitNotice.during("the server", plain.getTable())).networkId;
  const checkpoint = openCheckpointFile(wanted.checkpoint, networkId);
  try {
    return await printWith(createClient({ ...options, checkpoint }), wanted);
  } catch (error) {
    const first = firstArchived(error);
    const point = await checkpoint.load();
    if (!point || point.height >= first) throw error;
    throw new CheckpointFileError(
      `cannot use the checkpoint file ${wanted.checkpoint}: it has block ${point.height}, but the gateway's archive starts at ${first}. Use a gateway with a longer archive.`,
    );
  }
}

/** The height at which the gateway's archive starts, or 0 if the error is not about pruning. */
function firstArchived(error: unknown): number {
  return error instanceof RoundtableError ? (error.first ?? 0) : 0;
}

function exitCodeOf(error: unknown, { blocks, checkpoint }: CommandOptions): number {
  if (error instanceof CheckpointFileError) return EXIT_CHECKPOINT;
  const isFalse = error instanceof RoundtableError && FALSE_DATA.includes(error.code);
  // Scripts that use neither option rely on exit code 1 for every error.
  return isFalse && (blocks || checkpoint !== "") ? EXIT_FALSE_DATA : 1;
}

function refuse(why: string): number {
  console.error(why);
  return EXIT_USAGE;
}

function reasonOf(error: unknown): string {
  const first = firstArchived(error);
  const hint = first > next ? `. Use --from ${first} to start there.` : "";
  return `${messageOf(error)}${hint}`;
}

function stopEarly(code: number, why: string): number {
  progress.say(`Stopped before block ${next}: ${why}`);
  return code;
}

/** Prints what is final now. A gateway that is not ready may get more blocks, unless all validators have left. */
async function printFinal(client: Client, wanted: CommandOptions): Promise<number> {
  await waitNotice.during("the server", client.getTable());
  let [seen, sinceMs] = [-1, 0];
  /** The newest block at the time when the gateway was first ready. */
  let end: number | null = null;
  for (let looks = 0; ; looks++) {
    const readiness = await waitNotice.during("the server", readinessOf(client));
    // A gateway that is behind refuses to name a head.
    const archived = readiness.ready ? undefined : readiness.height;
    const last: number = end ?? archived ?? (await waitNotice.during("the newest block", newestHeight(client)));
    if (readiness.ready) end = last;
    await printUpTo(client, last, wanted);
    const isSealed = next <= last;
    if (end !== null && !isSealed) {
      const cause = beyondHead(wanted.from, end);
      if (cause !== "") progress.say(`There is no block ${next} yet: ${cause}`);
      return 0;
    }
    if (!readiness.ready && readiness.deserted && looks >= QUIET_POLLS) {
      if (isSealed) return stopEarly(1, `${STILL_SEALED}, and no validator is online to open it`);
      progress.say(
        `No validator is online. The gateway's archive ends at block ${last}; a validator may have newer blocks.`,
      );
      return 0;
    }
    if (last > seen) [sinceMs, seen] = [Date.now(), last];
    if (readiness.ready) {
      if (looks === QUIET_POLLS)
        progress.say(`Waiting for the validators to open the sealed transactions of block ${next}.`);
      if (Date.now() >= sinceMs + TIMEOUT_MS) return stopEarly(1, STILL_SEALED);
    } else {
      if (looks === QUIET_POLLS)
        progress.say(`Waiting for the gateway to catch up with the table: ${readiness.detail}`);
      if (Date.now() >= sinceMs + BEHIND_MS)
        return stopEarly(1, `the gateway is still not ready, so newer blocks may be missing: ${readiness.detail}`);
    }
    await setTimeout(BEHIND_POLL_MS);
  }
}

/** A proxy may forward only the table's routes. That deserves a warning, but the blocks can still be read. */
function readinessOf(client: Client): ReturnType<Client["getReadiness"]> {
  return client.getReadiness().catch((error: unknown) => {
    if (!(error instanceof RoundtableError) || error.retryable) throw error;
    progress.say(`Cannot tell whether the gateway has the newest blocks: ${error.detail}`);
    return { ready: true };
  });
}

/** Ends before `last` at a block whose envelopes cannot be opened yet. */
async function printUpTo(client: Client, last: number, wanted: CommandOptions): Promise<void> {
  const { from, namespace } = wanted;
  while (next <= last) {
    const range = { from: next, count: Math.min(LIST_BLOCKS, last - next + 1), wait: false };
    const listed =
      namespace === ALL
        ? client.getBlocks({ ...range, opened: true })
        : client.getNamespaceBlocks({ ...range, namespace });
    const blocks = await waitNotice.during(`block ${next}`, listed);
    // The client refuses a response without a block that it knows to be final, so only an envelope leaves the list empty.
    if (blocks.length === 0) return;
    for (const block of blocks) await printBlock(client, block, wanted);
    progress.show((next - from) / (last - from + 1), `block ${next - 1}`);
  }
}

/** Ends only with an error. */
async function printAlways(client: Client, wanted: CommandOptions): Promise<never> {
  const { from, namespace } = wanted;
  // The watch reports failures. This request detects a server that accepts the connection but never responds.
  waitNotice.during("the server", client.getTable()).catch(() => undefined);
  return new Promise((_, fail) => {
    const watched = {
      from,
      async onBlock(block: Block): Promise<void> {
        waitNotice.goOn();
        // A request for this block can fail only before its lines are printed.
        await persist(Number.POSITIVE_INFINITY, () => printBlock(client, block, wanted), waitNotice.wait);
        progress.show(null, `block ${block.header.height}`);
      },
      onError(error: RoundtableError): void {
        if (error.retryable) return waitNotice.wait(error);
        stop();
        // The command reports its own exceptions, such as a failed write.
        fail(error.cause ?? error);
      },
    };
    const stop =
      namespace === ALL
        ? client.watchBlocks({ ...watched, opened: true })
        : client.watchNamespace({ ...watched, namespace });
  });
}

/** Waits for the output to be written, so that a slow reader causes backpressure instead of growing memory use. */
async function printBlock(client: Client, block: Block, { json, blocks, namespace }: CommandOptions): Promise<void> {
  const hidesAnswers = namespace === ALL && (await hasAnswers(client, block));
  const lines = blocks ? [wholeBlockLine(block, hidesAnswers)] : blockLines(block, json, hidesAnswers);
  isPrinting = true;
  const isPrinted = !isEnded && (lines.length === 0 || (await print(`${lines.join("\n")}\n`)));
  // The command is ending for another reason, and must neither go on nor report success.
  if (!isPrinted) await new Promise(() => {});
  isPrinting = false;
  next = block.header.height + 1;
}

/** Below the height at which an amendment has turned sealing on, the namespace of answers is an ordinary one. */
async function hasAnswers(client: Client, { header, body }: Block): Promise<boolean> {
  if (!body.some(({ namespace }) => namespace === ANSWERS_NAMESPACE)) return false;
  if (sealedFrom === undefined) {
    const table = await client.getTable();
    if (table.sealedMax !== undefined) sealedFrom = table.sealedFrom ?? 1;
  }
  return sealedFrom !== undefined && header.height >= sealedFrom;
}
