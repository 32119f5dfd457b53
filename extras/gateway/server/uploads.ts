/** Reads the body of a submission within the memory of its client, and keeps only the transactions that it contains. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { BATCH_MAX, batchSchema, type Submission, submissionSchema } from "@/extras/gateway/schemas";
import { type GivenTransaction, isSubmission, transactionOf } from "@/extras/gateway/submissions";
import { fromHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { allowBody, BROKEN_OFF, jsonIn, readBody, tooLarge, validateEncoding } from "@/lib/server/http/body";
import type { Lease } from "@/lib/server/http/budget";
import { readerOn } from "./limits";
import { type Memory, noMemory } from "./memory";
import { parse } from "./parameters";

/** One transaction of a request, or why it cannot be submitted. */
export type Entry = Result<GivenTransaction, ApiRefusal>;
export type Entries = Result<readonly Entry[], ApiRefusal>;

/** One submission over HTTP. It holds memory from before its body is read until its response has been read. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly memory: Memory;
  /** Whose memory the request uses; empty until the request is admitted. */
  client: string;
  lease: Lease;
}

/** About what the objects of a waiting request take, and those of each of its transactions. */
const REQUEST_BYTES = 16 * 1024;
const ENTRY_BYTES = 512;

/** Sets `exchange.lease`, which the caller releases. */
export async function receive(
  exchange: Exchange,
  bytesMax: number,
  entriesIn: (body: Uint8Array) => Entries,
): Promise<Entries> {
  const body = await receiveBody(exchange, bytesMax);
  const entries = body.ok ? entriesIn(body.value) : body;
  if (entries.ok) exchange.lease.resize(bytesOf(entries.value));
  else exchange.lease.release();
  return entries;
}

/** Sets `exchange.lease`, which the caller releases. */
export async function receiveBody(exchange: Exchange, bytesMax: number): Promise<Result<Uint8Array, ApiRefusal>> {
  const { request, response, memory, client } = exchange;
  const bytes = Number(request.headers["content-length"] ?? bytesMax);
  const error = validateEncoding(request.headers) ?? (bytes <= bytesMax ? undefined : tooLarge(bytesMax));
  if (error !== undefined) return err(error);
  const lease =
    memory.submissions.tryTake(client, REQUEST_BYTES + bytes) ??
    (await memory.submissions.take(client, REQUEST_BYTES + bytes, memory.waitMs, readerOn(exchange).signal));
  if (lease === null) return err(noMemory(memory.submissions, client, "submissions"));
  exchange.lease = lease;
  allowBody(request, response);
  const body = (await readBody(request, bytes)) ?? err(BROKEN_OFF);
  if (body.ok) lease.resize(REQUEST_BYTES + body.value.length);
  return body;
}

function bytesOf(entries: readonly Entry[]): number {
  let bytes = REQUEST_BYTES + ENTRY_BYTES * entries.length;
  for (const entry of entries) if (entry.ok) bytes += entry.value.payload.length;
  return bytes;
}

export function transactionIn(
  body: Uint8Array,
  contentType = "",
  { namespace, salt }: Pick<Submission, "namespace" | "salt">,
): Entries {
  if (/^application\/octet-stream\s*(;|$)/i.test(contentType))
    return ok([ok({ payload: new Uint8Array(body), namespace: namespace ?? 0, salt: fromHex(salt ?? "") })]);
  if (namespace !== undefined) return err(inQuery("namespace"));
  if (salt !== undefined) return err(inQuery("salt"));
  const value = jsonIn(body);
  return value.ok ? ok([entryOf(value.value, "body")]) : value;
}

const inQuery = (name: string) =>
  refuse(
    "malformed",
    `got a ${name} in the URL with a JSON body: put it in the JSON, or send the raw payload as application/octet-stream`,
  );

export function batchIn(body: Uint8Array): Entries {
  const value = jsonIn(body);
  if (!value.ok) return value;
  const batch = isBatch(value.value) ? ok(value.value) : parse(batchSchema, value.value, "body");
  return batch.ok ? ok(batch.value.transactions.map((given) => entryOf(given, ""))) : batch;
}

/** True only for what `batchSchema` accepts. As with {@link isSubmission}, the schema then only words the refusals. */
function isBatch(given: unknown): given is { readonly transactions: readonly unknown[] } {
  if (typeof given !== "object" || given === null || !("transactions" in given)) return false;
  const count = Array.isArray(given.transactions) ? given.transactions.length : 0;
  return count >= 1 && count <= BATCH_MAX && Object.keys(given).length === 1;
}

function entryOf(given: unknown, place: string): Entry {
  if (isSubmission(given)) return transactionOf(given);
  const submission = parse(submissionSchema, given, place);
  return submission.ok ? transactionOf(submission.value) : submission;
}
