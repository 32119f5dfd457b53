/**
 * `fetch` for the requests of a process to the signaling server, which may stand behind a reverse proxy. It sends the
 * proxy's password, follows a redirect without turning a POST into a GET, and observes Retry-After. An error page of the
 * proxy becomes a problem document, which the signaling client retries.
 */

import { WebSocket } from "ws";
import { retryAfterOf } from "@/lib/base/retryAfter";
import { proxiedSocket } from "@/lib/cli/proxyAgent";
import type { RelaySocket } from "@/lib/network/links/ports";
import { problemOf, refuse } from "@/lib/network/signaling/problem";
import { httpRequest } from "./httpRequest";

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
