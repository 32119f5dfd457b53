/**
 * `fetch` for the requests of a process to the signaling server, which may stand behind a reverse proxy. It sends the
 * proxy's password, follows a redirect without turning a POST into a GET, and observes Retry-After. An error page of the
 * proxy becomes a problem document, which the signaling client retries.
 */

import { Agent as HttpAgent, type IncomingMessage, request as overHttp } from "node:http";
import { Agent as HttpsAgent, request as overHttps } from "node:https";
import { WebSocket } from "ws";
import { assert } from "@/lib/base/assert";
import { retryAfterOf } from "@/lib/base/retryAfter";
import { mayNeedProxy, proxiedSocket } from "@/lib/cli/proxyAgent";
import type { RelaySocket } from "@/lib/network/links/ports";
import { problemOf, refuse } from "@/lib/network/signaling/problem";

export interface ServerFetchOptions {
  /** The server's origin, without a slash at the end. */
  readonly origin: string;
  /** The value of the Authorization header. */
  readonly authorization?: string | undefined;
  /** Called once if the proxy refuses this client before any request has passed: its password or its address is wrong. */
  readonly onRefused?: ((detail: string) => void) | undefined;
}

export type ServerFetch = typeof globalThis.fetch & {
  /** Opens a WebSocket to a path of the same server, with the same password. */
  socket(path: string): RelaySocket;
};

const REDIRECTS_MAX = 5;
const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];
const PERMANENT: readonly number[] = [301, 308];
/** A longer Retry-After is shortened to this. */
const WAIT_MS_MAX = 5 * 60_000;

export function createServerFetch(
  { origin, authorization, onRefused }: ServerFetchOptions,
  nowMs = (): number => performance.now(),
): ServerFetch {
  const given = new URL(origin);
  /** Where the server is, after permanent redirects. */
  let home = given.origin;
  /** A request has passed, or a refusal was reported. */
  let isJudged = false;
  let held: { readonly status: number; readonly detail: string; readonly untilMs: number } | null = null;

  /** The password goes to the given origin, and to the same host by https. */
  const isTrusted = (url: URL): boolean =>
    url.origin === given.origin ||
    (given.protocol === "http:" && url.protocol === "https:" && url.hostname === given.hostname);

  function refused(detail: string): Response {
    if (!isJudged) onRefused?.(detail);
    isJudged = true;
    return problemResponse(503, detail);
  }

  async function request(url: URL, init: RequestInit | undefined, redirects: number): Promise<Response> {
    const headers = new Headers(init?.headers);
    if (authorization !== undefined && isTrusted(url)) headers.set("authorization", authorization);
    const response = await httpRequest(url, headers, init);
    const { status } = response;
    if (response.ok || response.headers.get("content-type")?.startsWith("application/problem+json")) {
      isJudged = true;
      return response;
    }
    await response.body?.cancel().catch(() => undefined);
    const got = `got status ${status} from ${url.origin}`;
    if (REDIRECTS.includes(status)) {
      const target = targetOf(response, url);
      if (target === null || !isSameRequest(url, target) || redirects === REDIRECTS_MAX)
        return refused(
          `${got} with a redirect to ${target?.origin ?? "nowhere"}${target?.pathname ?? ""}; use the server's own URL`,
        );
      if (PERMANENT.includes(status) && url.origin === home) home = target.origin;
      return request(target, init, redirects + 1);
    }
    if (status === 401) return refused(`${got}; put the proxy's credentials in the URL: https://user:password@host`);
    if (status === 403 || status === 407) return refused(`${got}; the proxy denies access to this client`);
    const waitMs = Math.min(retryAfterOf(response.headers, Date.now()) ?? 0, WAIT_MS_MAX);
    const detail = waitMs > 0 ? `${got} with a Retry-After header` : got;
    if (waitMs > 0) held = { status, detail, untilMs: nowMs() + waitMs };
    return problemResponse(status, detail, waitMs);
  }

  function socket(path: string): RelaySocket {
    const url = new URL(`${home}${path}`);
    const headers = authorization !== undefined && isTrusted(url) ? { authorization } : {};
    const proxied = proxiedSocket(url, headers, REDIRECTS_MAX);
    if (proxied !== null) return proxied;
    // `ws` drops the password when a redirect leads to another host, or from https to http.
    return new WebSocket(url, {
      headers,
      perMessageDeflate: false,
      followRedirects: true,
      maxRedirects: REDIRECTS_MAX,
    });
  }

  const fetch: typeof globalThis.fetch = async (input, init) => {
    if (held !== null && nowMs() < held.untilMs)
      return problemResponse(held.status, held.detail, Math.ceil(held.untilMs - nowMs()));
    const { pathname, search } = new URL(input instanceof Request ? input.url : input);
    return request(new URL(`${home}${pathname}${search}`), init, 0);
  };
  return Object.assign(fetch, { socket });
}

function targetOf({ headers }: Response, from: URL): URL | null {
  const location = headers.get("location");
  if (location === null || !URL.canParse(location, from.href)) return null;
  const target = new URL(location, from);
  // Only the operator's password is sent, and an error message must not repeat another.
  [target.username, target.password] = ["", ""];
  return target;
}

/** A redirect to another path leads to a login page or the like. One from https to http is never followed. */
const isSameRequest = (from: URL, to: URL): boolean =>
  to.pathname === from.pathname && (to.protocol === "https:" || to.protocol === from.protocol);

function problemResponse(status: number, detail: string, retryAfterMs = 0): Response {
  const problem = problemOf(refuse(status === 429 ? "rate-limited" : "unreachable", detail, { retryAfterMs }));
  return Response.json(problem, { status: problem.status, headers: { "content-type": "application/problem+json" } });
}

// One request to the signaling server, with Node's HTTP client. The global `fetch` parses responses in WebAssembly, whose
// compilation takes each process a third of a CPU second. Only `fetch` follows the proxy variables, so it is used where
// they may apply. Redirects are left to the caller.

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
