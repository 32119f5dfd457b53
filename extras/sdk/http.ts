/**
 * One HTTP exchange with a gateway, through whatever stands before it (RFC 9110). A reverse proxy or CDN may redirect,
 * ask for a password, limit bodies and rates, and answer with pages of its own. Retries are left to transport.ts.
 */
import { BodyOverLimit, boundedText } from "@/lib/base/boundedBody";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { retryAfterOf } from "@/lib/base/retryAfter";
import { RoundtableError } from "@/lib/client/error";
import { notProven } from "@/lib/client/refusals";
import { withWait } from "./retry";
import type { Carrier } from "./socket";

export interface HttpRequest {
  readonly address: string;
  readonly credentials: Readonly<Record<string, string>>;
  readonly accept: string;
  /** JSON, which makes the request a POST. */
  readonly body?: string | undefined;
  readonly signal: AbortSignal;
  /** Takes the place of `fetch`. */
  readonly carrier?: Carrier | undefined;
}

/** Resolves to a response with a status of success. @throws RoundtableError */
export async function exchange(request: HttpRequest): Promise<Response> {
  const first = await reach(request);
  if (first.ok) return first;
  const moved = movedRequest(request, first);
  if (moved === null) throw await errorOf(first, request.address);
  void first.body?.cancel().catch(() => undefined);
  const second = await reach(moved);
  if (second.ok) return second;
  throw await errorOf(second, request.address);
}

async function reach({ address, credentials, accept, body, signal, carrier }: HttpRequest): Promise<Response> {
  const headers = { ...credentials, accept, ...(body === undefined ? {} : { "content-type": "application/json" }) };
  const method = body === undefined ? "GET" : "POST";
  // `fetch` keeps `Authorization` from other origins, but would hand them this header. Such a redirect is an error.
  const redirect = "x-api-key" in credentials ? "manual" : "follow";
  try {
    if (carrier !== undefined) return await carrier(address, signal);
    // `no-store` bypasses the browser's cache, and asks shared caches for a fresh response.
    return await fetch(address, { method, headers, body: body ?? null, signal, redirect, cache: "no-store" });
  } catch (error) {
    throw signal.aborted || isNetworkFailure(error) ? unreachable(address, error) : error;
  }
}

/**
 * The standard's failure is a TypeError, which under Jest is of another realm. Bun and node-fetch add `errno`, and Cloudflare
 * `retryable`. A framework may throw other exceptions from `fetch` and expect them back, as Next.js does to find dynamic pages.
 */
function isNetworkFailure(error: unknown): boolean {
  const { name, errno, retryable } = Object(error);
  return name === "TypeError" || errno !== undefined || retryable === true;
}

/**
 * When `fetch` follows a redirect, it turns a POST into a GET (301, 302, 303) and drops credentials at another origin. If
 * that may have caused the refusal, this returns the request to send to the redirect's target; otherwise null.
 */
function movedRequest(request: HttpRequest, { redirected, url, status }: Response): HttpRequest | null {
  if (!redirected || isTemporary(status)) return null;
  const [from, to] = [new URL(request.address), new URL(url)];
  const isSameRoute = to.pathname.endsWith(from.pathname.slice(from.pathname.lastIndexOf("/api/v1/")));
  if (!isSameRoute || (from.protocol === "https:" && to.protocol !== "https:")) return null;
  const isUpgrade = from.hostname === to.hostname && from.protocol === "http:" && to.protocol === "https:";
  const credentials = isUpgrade || from.origin === to.origin ? request.credentials : {};
  return request.body === undefined && !("authorization" in credentials)
    ? null
    : { ...request, address: url, credentials };
}

const isTemporary = (status: number): boolean =>
  [408, 425, 429].includes(status) || (status >= 500 && status !== 501 && status !== 505);

/** The problem details of errors. Those of `/ready` have further fields. */
export const problems = new WeakMap<RoundtableError, Readonly<Record<string, unknown>>>();

/** The gateway answers with problem details (RFC 9457). Any other error response is judged by its status. */
async function errorOf(response: Response, address: string): Promise<RoundtableError> {
  const { status, headers, url } = response;
  const problem = await jsonOf(response, address).catch(() => null);
  const fields = (problem ?? {}) as Readonly<Record<string, unknown>>;
  const { code, detail, retryable, retryAfterMs, first } = fields;
  const waitMs = typeof retryAfterMs === "number" ? retryAfterMs : retryAfterOf(headers, Date.now());
  const target = headers.get("location") ?? (url === "" || url === address ? null : url);
  const moved = target === null ? "" : `; the server redirects to ${target.slice(0, 200)}`;
  if (typeof code === "string" && typeof retryable === "boolean") {
    const note = code === "unauthorized" || code === "method-not-allowed" ? moved : "";
    const error = new RoundtableError(code, `${typeof detail === "string" ? detail : code}${note}`, retryable);
    if (typeof first === "number" && Number.isSafeInteger(first)) error.first = first;
    problems.set(error, fields);
    return withWait(error, waitMs);
  }
  const [ownCode, want] = meaningOf(status);
  const asked = waitMs === null ? "" : ` (retry after ${Math.ceil(waitMs / 1_000)} s)`;
  const said = `got status ${status} from ${address}${asked}, want ${want}${moved}`;
  return withWait(new RoundtableError(ownCode, said, isTemporary(status)), waitMs);
}

function meaningOf(status: number): readonly [code: string, want: string] {
  // A browser reports a redirect that it has not followed as status 0.
  if (status < 400) return ["unknown-endpoint", "a URL that does not redirect"];
  if (status === 401) return ["unauthorized", "the proxy's password in the URL, as in https://user:password@host"];
  if (status === 403 || status === 407) return ["unauthorized", "the proxy to allow this client"];
  if (status === 413) return ["body-too-large", "the proxy to allow larger request bodies"];
  if (status === 429) return ["rate-limited", "a lower request rate"];
  return [isTemporary(status) ? "unreachable" : "unknown-endpoint", "a response from a Roundtable gateway"];
}

/** Decompressed. A block of the largest kind has 4 MiB of transactions, in hexadecimal, and their ids. */
export const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;

/** The body as JSON. @throws RoundtableError */
export async function jsonOf(response: Response, address: string): Promise<unknown> {
  const text = await boundedText(response.body, RESPONSE_BYTES_MAX).catch((error: unknown) => {
    throw error instanceof BodyOverLimit
      ? notProven(`the response from ${address} exceeds the limit of ${RESPONSE_BYTES_MAX} bytes`)
      : unreachable(address, error);
  });
  try {
    return boundedJson(text, JSON_LIMITS.document);
  } catch (error) {
    if (error instanceof JsonOverLimit) throw notProven(`the response from ${address} is refused: ${error.message}`);
    throw foreign("JSON", response, address);
  }
}

/** The error for a successful response that is not the gateway's, such as a login page or half a response. */
export function foreign(missing: string, { redirected, url }: Response, address: string): RoundtableError {
  const moved = redirected ? `; the server redirects to ${url.slice(0, 200)}` : "";
  const said = `got no ${missing} from ${address}, want a response from a Roundtable gateway${moved}`;
  return new RoundtableError("unreachable", said, true);
}

/** Not every browser can iterate over a stream. */
export async function* chunksOf({ body }: Response, address: string): AsyncGenerator<Uint8Array> {
  const reader = body?.getReader();
  while (reader !== undefined) {
    const { done, value } = await reader.read().catch((error: unknown) => {
      throw unreachable(address, error);
    });
    if (done) return;
    yield value;
  }
}

export function unreachable(address: string, error: unknown): RoundtableError {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  // When every address of a host name refuses the connection, Node's error has a code and no message.
  const why = cause instanceof Error ? cause.message || String("code" in cause ? cause.code : cause) : String(cause);
  return new RoundtableError("unreachable", `got no response from ${address} (${why})`, true);
}
