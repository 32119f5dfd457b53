/**
 * Request bodies, for the web server and the gateway. A body is read completely before its request is queued, so that a
 * slow sender delays no other client. A body that is too long is refused while it arrives. Node enforces the timeout
 * (serverOptions.ts, timeouts.ts).
 */

import { IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Duplex, Readable } from "node:stream";
import { countOf } from "@/lib/base/format";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";

/** A refusal with a code that both the web server and the gateway use. */
export interface BodyRefusal {
  readonly code: "body-too-large" | "unsupported-encoding" | "malformed";
  readonly detail: string;
  readonly limit?: number;
}

export const hasBody = ({ headers }: Pick<IncomingMessage, "headers">): boolean =>
  headers["transfer-encoding"] !== undefined || (headers["content-length"] ?? "0") !== "0";

/** Whether the client may still be sending the body. */
export const isUnread = (request: IncomingMessage): boolean => hasBody(request) && !request.complete;

export const tooLarge = (limit: number): BodyRefusal => ({
  code: "body-too-large",
  detail: `the request body exceeds the limit of ${limit} bytes`,
  limit,
});

export const BROKEN_OFF: BodyRefusal = { code: "malformed", detail: "the request body ended prematurely" };

const decoder = new TextDecoder("utf-8", { fatal: true });

/** The value of a JSON text in UTF-8. */
export function jsonIn(bytes: Uint8Array): Result<unknown, BodyRefusal> {
  try {
    return ok(boundedJson(decoder.decode(bytes), JSON_LIMITS.request));
  } catch (error) {
    if (error instanceof JsonOverLimit) return err({ code: "malformed", detail: error.message });
    return err({
      code: "malformed",
      detail: `got a body of ${countOf(bytes.length, "byte", "bytes")} that is not JSON in UTF-8`,
    });
  }
}

/** Refuses a compressed body, which would otherwise be parsed as if it were plain (RFC 9110 §8.4, RFC 9112 §6.1). */
export function validateEncoding(headers: IncomingMessage["headers"]): BodyRefusal | undefined {
  const [content, transfer] = [headers["content-encoding"] ?? "", headers["transfer-encoding"] ?? "chunked"];
  if (!/^chunked$/i.test(transfer))
    return { code: "malformed", detail: `got Transfer-Encoding ${transfer.slice(0, 40)}, want chunked` };
  if (/^(identity|[\s,])*$/i.test(content)) return undefined;
  return { code: "unsupported-encoding", detail: `got Content-Encoding ${content.slice(0, 40)}, want none` };
}

/** Lets `server` refuse a request with `Expect: 100-continue` before its body is sent (RFC 9110 §10.1.1). */
export const deferContinue = (server: Server): void =>
  void server.on("checkContinue", (request, response) => server.emit("request", request, response));

/** Sends `100 Continue` if the client is waiting for it. */
export function allowBody({ headers, httpVersion }: IncomingMessage, response: ServerResponse): void {
  if (httpVersion === "1.1" && headers.expect !== undefined) response.writeContinue();
}

/**
 * Resolves to the body, or to null if the client disconnected. Uses events, which cost a third as much as an async
 * iterator.
 * @param limit maximum size in bytes
 */
export function readBody(request: Readable, limit: number): Promise<Result<Uint8Array, BodyRefusal> | null> {
  if (request.destroyed) return Promise.resolve(null);
  // A single buffer, because a list of one-byte chunks would take a hundred times the memory.
  let buffer = Buffer.alloc(0);
  let size = 0;
  return new Promise((resolve) => {
    // The listeners are removed because they hold the body, and the request may live much longer.
    function settle(result: Result<Uint8Array, BodyRefusal> | null): void {
      request.off("data", take).off("end", end).off("close", leave).off("error", leave);
      resolve(result);
    }
    function take(chunk: Uint8Array): void {
      const next = size + chunk.length;
      if (next > limit) return settle(err(tooLarge(limit)));
      if (next > buffer.length) buffer = Buffer.concat([buffer], Math.min(limit, Math.max(next, 2 * size)));
      buffer.set(chunk, size);
      size = next;
    }
    const end = (): void => settle(ok(buffer.subarray(0, size)));
    const leave = (): void => settle(null);
    request.on("data", take).on("end", end).on("close", leave).on("error", leave);
  });
}

/** When to stop draining a refused body: after three times the largest allowed body, or after a pause in the data. */
const DISCARD_BYTES_MAX = 16 * 1024 * 1024;
const DISCARD_PAUSE_MS = 1_000;

const refused = new WeakSet<Duplex>();

/** Whether the last response on a connection has been sent, and the server is only draining the request. */
export const isDiscarding = (socket: Duplex): boolean => refused.has(socket);

/**
 * Reads and drops the rest of a refused body. The response must not end before this resolves: a connection that is
 * closed with unread bytes is reset, and the client can lose the response.
 */
export function discardBody(request: IncomingMessage): Promise<void> {
  if (!isUnread(request) || request.destroyed) return Promise.resolve(void request.resume());
  refused.add(request.socket);
  let bytes = 0;
  return new Promise((resolve) => {
    function stop(): void {
      clearTimeout(pause);
      request.off("data", count);
      resolve();
    }
    function count(chunk: Uint8Array): void {
      bytes += chunk.length;
      if (bytes > DISCARD_BYTES_MAX) stop();
      else pause.refresh();
    }
    /** If this process has stalled, data may be waiting, and Node runs timers before it reads sockets. */
    function stopIfSilent(): void {
      const before = bytes;
      setImmediate(() => bytes === before && stop());
    }
    const pause = setTimeout(stopIfSilent, DISCARD_PAUSE_MS);
    request.on("data", count).once("end", stop).once("close", stop).resume();
  });
}

/** A copy of the request for Next: the original's body has been read and can't be read again. */
export function withBody(request: IncomingMessage, body: Uint8Array): IncomingMessage {
  const copy = new IncomingMessage(request.socket);
  const { method, url, headers, rawHeaders, httpVersion, httpVersionMajor, httpVersionMinor } = request;
  Object.assign(copy, { method, url, headers, rawHeaders, httpVersion, httpVersionMajor, httpVersionMinor });
  copy.push(body);
  copy.push(null);
  copy.complete = true;
  return copy;
}
