/** Submits lines as transactions, in batches if they arrive quickly, and yields the results in input order. */

import type { Client } from "@/extras/sdk/api";
import type { SaltedLine } from "@/lib/cli/salts";
import { RoundtableError } from "@/lib/client/error";
import type { RoundtableFault, Submitted } from "@/lib/client/values";

export interface LineResult {
  /** The line number, starting at 1. */
  readonly line: number;
  readonly result: Result;
}

type Result = Submitted | RoundtableFault;

/** Longer than any transaction may be: P1 allows 256 KiB. */
export const LINE_BYTES_MAX = 512 * 1024;
const AT_ONCE = 1_000;

/**
 * Yields the results batch by batch. The next batch is sent only when the caller asks for it.
 * @param checkFirst gets the result of the first line before any later line is sent, and throws to end the input
 * @param onBatch gets the number of each batch's last line before that batch is sent
 * @throws RoundtableError if the gateway had no room for a line in time, after yielding the results before that line.
 * Later lines are not sent, because they would overtake it.
 */
export async function* submitAll(
  lines: AsyncIterable<SaltedLine>,
  namespace: number,
  { submitBatch }: Pick<Client, "submitBatch">,
  checkFirst?: (result: Result) => void,
  onBatch?: (lastLine: number) => void,
): AsyncGenerator<readonly LineResult[]> {
  async function send(batch: readonly SaltedLine[]): Promise<Result[]> {
    const errors = batch.map(errorOf);
    const fit = batch.filter((_, i) => errors[i] === undefined);
    const results =
      fit.length === 0 ? [] : await submitBatch(fit.map(({ bytes, salt }) => ({ payload: bytes, namespace, salt })));
    let at = 0;
    return errors.map((error) => error ?? (results[at++] as Result));
  }

  async function sendChecked(batch: readonly SaltedLine[]): Promise<Result[]> {
    const at = batch.findIndex(({ isFirst }) => isFirst);
    if (at < 0 || checkFirst === undefined) return send(batch);
    const head = await send(batch.slice(0, at + 1));
    const first = head[at] as Result;
    if (!("id" in first) && first.retryable) return head;
    checkFirst(first);
    return [...head, ...(await send(batch.slice(at + 1)))];
  }

  let before = 0;
  for await (const batch of batchesOf(withoutEnd(lines))) {
    onBatch?.(before + batch.length);
    const responses: LineResult[] = [];
    for (const result of await sendChecked(batch)) {
      if (!("id" in result) && result.retryable) {
        yield responses;
        throw new RoundtableError(result.code, result.detail, true);
      }
      responses.push({ line: ++before, result });
    }
    yield responses;
  }
}

/** Drops the empty lines that editors and spreadsheets leave at the end of a file. */
async function* withoutEnd(lines: AsyncIterable<SaltedLine>): AsyncGenerator<SaltedLine> {
  let empty = 0;
  for await (const line of lines) {
    if (line.length === 0) empty++;
    else {
      for (; empty > 0; empty--) yield { bytes: new Uint8Array(0), length: 0, salt: new Uint8Array(0) };
      yield line;
    }
  }
}

function errorOf({ bytes, length }: SaltedLine): RoundtableFault | undefined {
  if (length === 0) return { code: "malformed", detail: "got an empty line, want a transaction" };
  if (length > bytes.length)
    return { code: "oversize", detail: `got a line of ${length} bytes, want at most ${LINE_BYTES_MAX}` };
  return undefined;
}

/** Batches the lines that are already available. A line typed by hand is therefore sent immediately. */
async function* batchesOf(lines: AsyncIterable<SaltedLine>): AsyncGenerator<readonly SaltedLine[]> {
  const iterator = lines[Symbol.asyncIterator]();
  let next = iterator.next();
  for (let first = await next; !first.done; first = await next) {
    const batch = [first.value];
    next = iterator.next();
    const idle = new Promise<null>((done) => setImmediate(done, null));
    while (batch.length < AT_ONCE) {
      const line = await Promise.race([next, idle]);
      if (line === null || line.done) break;
      batch.push(line.value);
      next = iterator.next();
    }
    // If the next read fails while this batch is in flight, the error is thrown when that read is awaited.
    next.catch(() => undefined);
    yield batch;
  }
}
