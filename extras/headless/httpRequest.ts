/**
 * One request to the signaling server, with Node's HTTP client. The global `fetch` parses responses in WebAssembly, whose
 * compilation takes each process a third of a CPU second. Only `fetch` follows the proxy variables, so it is used where
 * they may apply. Redirects are left to the caller.
 */
import { Agent as HttpAgent, type IncomingMessage, request as overHttp } from "node:http";
import { Agent as HttpsAgent, request as overHttps } from "node:https";
import { assert } from "@/lib/base/assert";
import { mayNeedProxy } from "@/lib/cli/proxyAgent";

const DEFAULT_HEADERS = { accept: "*/*", "accept-encoding": "identity", "user-agent": "node" };
/** `Response` refuses a body with these statuses. */
const WITHOUT_BODY: readonly number[] = [204, 205, 304];
/** The options of Node's global agents. Under NODE_USE_ENV_PROXY, those would send even loopback requests to the proxy. */
const KEEP_ALIVE = { keepAlive: true, timeout: 5_000 };
const PLAIN = { send: overHttp, agent: new HttpAgent(KEEP_ALIVE) };
const SECURE = { send: overHttps, agent: new HttpsAgent(KEEP_ALIVE) };

/** Rejects as `fetch` does: with the signal's reason, or with a TypeError, which here names its cause. */
export function httpRequest(
  url: URL,
  headers: Headers,
  { method = "GET", body, signal = null }: RequestInit = {},
): Promise<Response> {
  assert(body === undefined || typeof body === "string", "a signaling request has a text body or none");
  const options = { method, headers: { ...DEFAULT_HEADERS, ...Object.fromEntries(headers) } };
  if (mayNeedProxy(url))
    return fetch(url, { ...options, body: body ?? null, signal, redirect: "manual" }).catch((error: Error) => {
      throw signal?.aborted || !(error.cause instanceof Error) ? error : failure(error.cause);
    });
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const fail = (cause: Error): void => reject(failure(cause));
    const { send, agent } = url.protocol === "https:" ? SECURE : PLAIN;
    const request = send(url, { ...options, agent }, (response) => {
      const { statusCode: status = 0, headersDistinct } = response;
      const received = Object.entries(headersDistinct).map(([name, all = []]): [string, string] => [
        name,
        all.join(", "),
      ]);
      const content = WITHOUT_BODY.includes(status) ? null : streamOf(response, signal);
      if (content === null) response.resume();
      try {
        resolve(new Response(content, { status, headers: received }));
      } catch (error) {
        // The status is outside 200 to 599.
        fail(error as Error);
        request.destroy();
      }
    });
    // Node's option `signal` destroys the socket with an error, which is uncaught if the response has just completed.
    const abort = (): void => {
      reject(signal?.reason);
      request.destroy();
    };
    signal?.addEventListener("abort", abort);
    request.on("close", () => signal?.removeEventListener("abort", abort));
    request.on("error", fail).end(body);
  });
}

/** When every address of a host refuses the connection, the error has a code and no message. */
const failure = (cause: NodeJS.ErrnoException): TypeError =>
  new TypeError(`fetch failed: ${cause.message || cause.code}`, { cause });

function streamOf(response: IncomingMessage, signal: RequestInit["signal"]): ReadableStream<Uint8Array> {
  const chunks = response[Symbol.asyncIterator]();
  const stream = new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next().finally(() => signal?.throwIfAborted());
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: () => void response.destroy(),
  });
  // A proxy can ignore Accept-Encoding.
  return response.headers["content-encoding"] === "gzip" ? stream.pipeThrough(new DecompressionStream("gzip")) : stream;
}
