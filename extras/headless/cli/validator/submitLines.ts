/**
 * Submits lines as transactions, and reports each line's ID or refusal, both in input order. While the validator is not
 * running or its mempool is full, reading pauses, so no line is dropped.
 */

import type { HeadlessEvent } from "@/extras/headless/events";
import { present } from "@/lib/base/assert";
import { messageOf } from "@/lib/base/messageOf";
import { checkFirstLine, SHARED_LINE } from "@/lib/cli/firstLine";
import type { SaltedLine } from "@/lib/cli/salts";
import { NodeError } from "@/lib/client/nodeError";
import type { TxId } from "@/lib/protocol/chain/ids";

export interface Accepted {
  readonly id: TxId;
  readonly duplicate: boolean;
}

export interface LineDeps {
  /** @param retryFrom for a line whose earlier attempt got no response: the log size before that attempt (P19) */
  readonly submit: (payload: Uint8Array, salt: Uint8Array, retryFrom?: number) => Promise<Accepted>;
  /** The last log size that the validator has reported; undefined before it has started. */
  readonly logSize?: () => number | undefined;
  /** True if the input finishes an earlier run, so that the table may have its first line. */
  readonly resume?: boolean;
  readonly emit: (response: HeadlessEvent) => void;
  /** Resolves after the retry delay. */
  readonly pause: () => Promise<unknown>;
}

/** Longer than any transaction may be: P1 allows 256 KiB. */
export const LINE_BYTES_MAX = 512 * 1024;
/** Lines submitted concurrently, so that they share one disk write. */
const AT_ONCE = 256;
/**
 * Maximum bytes submitted concurrently, well below the validator's queue limit (lib/validator/machine/mempool/admission.ts).
 * Above that limit the validator could temporarily refuse a long line and accept a later short one, reordering them.
 */
const AT_ONCE_BYTES = 8 * LINE_BYTES_MAX;
/** How many characters of a refused line are shown. */
const SHOWN = 80;
/** Refusals after which the same line may be accepted later. */
export const LATER: readonly string[] = ["pool-full", "not-started", "busy", "left"];
/** Refusals by a validator that has stopped, possibly after it had stored the line. */
const NO_RESPONSE: readonly string[] = ["not-started", "left"];

interface Entry {
  readonly line: SaltedLine;
  retryFrom?: number | undefined;
  response: LineEvent | null;
}

type LineEvent = Extract<HeadlessEvent, { readonly event: "accepted" | "refused" }>;

/**
 * Resolves when every line is answered.
 * @throws FirstLineError, or the error of the input, after the lines before it are answered
 */
export async function submitLines(lines: AsyncIterable<SaltedLine>, deps: LineDeps): Promise<void> {
  const { emit, pause, resume = false } = deps;
  /** Lines whose result is not reported yet: those in flight, plus up to as many again that were read ahead. */
  const queue: Entry[] = [];
  const [hasRoom, hasNews] = [createSignal(), createSignal()];
  let isRead = false;
  /** True once the first line has shown that this input is new, so that the table should have no later line. */
  let isNew = false;

  async function read(): Promise<void> {
    for await (const line of lines) {
      const entry: Entry = { line, response: null };
      queue.push(entry);
      hasNews.give();
      while (queue.length >= (line.isFirst ? 1 : 2 * AT_ONCE)) await hasRoom.next();
      if (!line.isFirst) continue;
      checkFirstLine(present(entry.response, "a response"), { resume, wasRetried: entry.retryFrom !== undefined });
      isNew = !resume;
    }
  }

  async function attempt(entry: Entry): Promise<void> {
    entry.response = await respondTo(entry, isNew, deps);
    for (let response = queue[0]?.response; response; response = queue[0]?.response) {
      queue.shift();
      emit(response);
    }
    hasRoom.give();
  }

  const reading = read().finally(() => {
    isRead = true;
    hasNews.give();
  });
  reading.catch(() => undefined);
  // After a refusal only the first line is tried, so that no later line overtakes it.
  for (let count = 1; queue.length > 0 || !isRead; ) {
    if (queue.length === 0) await hasNews.next();
    const batch = batchOf(queue, count);
    await Promise.all(batch.map(attempt));
    const isRefused = batch.some(({ response }) => response === null);
    count = isRefused ? 1 : AT_ONCE;
    if (isRefused) await pause();
  }
  await reading;
}

/** The first lines that have no result yet. */
function batchOf(queue: readonly Entry[], count: number): readonly Entry[] {
  let bytes = 0;
  return queue
    .filter(({ response }) => response === null)
    .slice(0, count)
    .filter(({ line }) => {
      bytes += line.bytes.length;
      return bytes <= AT_ONCE_BYTES;
    });
}

/** Null if the line is to be submitted again. */
async function respondTo(entry: Entry, isNew: boolean, { submit, logSize }: LineDeps): Promise<LineEvent | null> {
  const { bytes, length, salt } = entry.line;
  const sizeBefore = logSize?.();
  const refused = (code: string, detail: string): LineEvent => ({
    event: "refused",
    code,
    detail,
    payload: new TextDecoder().decode(bytes.subarray(0, 4 * SHOWN)).slice(0, SHOWN),
  });
  if (length === 0) return refused("malformed", "got an empty line, want a transaction");
  if (length > bytes.length)
    return refused("oversize", `got a line of ${length} bytes, want at most ${LINE_BYTES_MAX}`);
  try {
    const { id, duplicate } = await submit(bytes, salt, entry.retryFrom);
    if (duplicate && isNew && entry.retryFrom === undefined) return refused(SHARED_LINE.code, SHARED_LINE.detail);
    return { event: "accepted", id, duplicate };
  } catch (error) {
    const { code, detail } = refusalOf(error);
    if (NO_RESPONSE.includes(code)) entry.retryFrom ??= sizeBefore;
    return LATER.includes(code) ? null : refused(code, detail);
  }
}

export const refusalOf = (error: unknown): { readonly code: string; readonly detail: string } => ({
  code: error instanceof Error && "code" in error ? String(error.code) : "unknown",
  detail: messageOf(error),
});

export const notStarted = (): NodeError => new NodeError("not-started", "the validator is not running");

/** Wakes the one task that waits for it. */
function createSignal(): { next(): Promise<void>; give(): void } {
  let wake = (): void => undefined;
  return {
    next: () =>
      new Promise((resolve) => {
        wake = resolve;
      }),
    give: () => wake(),
  };
}
