/**
 * Helpers for reading requests (client address, origin, JSON body) and building responses (JSON, event streams, and
 * problem documents as in RFC 9457). No request can make these functions throw. The schemas in lib/network/signaling
 * validate the content.
 */

import type { IncomingHttpHeaders } from "node:http";
import { BodyOverLimit, boundedBytes } from "@/lib/base/boundedBody";
import { err, ok, type Result } from "@/lib/base/result";
import { BODY_BYTES_MAX } from "@/lib/network/signaling/messages";
import { problemOf, type Refusal, refuse } from "@/lib/network/signaling/problem";
import { BROKEN_OFF, jsonIn, tooLarge } from "./body";
import { forwardedClient } from "./gatewayLink";
import { isListed, type Origins } from "./origins";
import { logRefusedSite } from "./refusedSites";

/**
 * The parts of a Request that the routes use. front/api.ts builds only these, because constructing a full Request takes
 * longer than most handlers.
 */
export interface ApiRequest extends Pick<Request, "method" | "url"> {
  readonly headers: Pick<Headers, "get">;
  /** A byte array if the body has already been read. */
  readonly body: Request["body"] | Uint8Array;
}

/** Parses the body as JSON. A body that is too large or not UTF-8 is refused before parsing. */
export async function readJson(request: ApiRequest): Promise<Result<unknown, Refusal>> {
  const bytes = await readBytes(request, BODY_BYTES_MAX);
  return bytes.ok ? jsonIn(bytes.value) : bytes;
}

/** Reads the body, and refuses it as soon as it exceeds the limit. @param limit maximum size in bytes */
export async function readBytes(request: ApiRequest, limit: number): Promise<Result<Uint8Array, Refusal>> {
  if (Number(request.headers.get("content-length") ?? 0) > limit) return err(tooLarge(limit));
  if (request.body instanceof Uint8Array) return request.body.length > limit ? err(tooLarge(limit)) : ok(request.body);
  return boundedBytes(request.body, limit).then(ok, (error: unknown) =>
    err(error instanceof BodyOverLimit ? tooLarge(limit) : BROKEN_OFF),
  );
}

/**
 * Refuses requests from pages of other sites, which could act on behalf of their visitors (CSRF). A browser's
 * Sec-Fetch-Site (https://www.w3.org/TR/fetch-metadata/) decides, because it stays true when a tunnel rewrites Host or
 * Origin. Browsers omit it over plain http, and Chromium also in WebSocket handshakes. Origin then decides. Programs send
 * neither header and are accepted.
 */
export function validateOrigin(request: Pick<ApiRequest, "url" | "headers">): Refusal | undefined {
  const origin = request.headers.get("origin");
  const site = request.headers.get("sec-fetch-site") ?? "none";
  if (site === "same-origin") return undefined;
  const isOurs = origin === null || isOriginOf(request, origin);
  if (isOurs && site === "none") return undefined;
  const who = isOurs ? `a page of another site (${site.slice(0, 20)})` : origin.slice(0, 100);
  // The host differs, but the browser reports no cross-site request. A proxy may have rewritten the host.
  const advice = site === "none" ? `. ${PROXY_WORDS}` : "";
  return refuse("foreign-origin", `got a request from ${who}, want ${originOf(request)}${advice}`);
}

/** {@link validateOrigin} for the headers of Node's request. */
export const validateOriginIn = (headers: IncomingHttpHeaders): Refusal | undefined =>
  validateOrigin(requestWith(headers));

/** The URL only stands in for a missing or invalid Host header. */
export const requestWith = (headers: IncomingHttpHeaders): Pick<ApiRequest, "url" | "headers"> => ({
  url: "http://table.invalid/",
  headers: { get: (name) => headers[name]?.toString() ?? null },
});

/**
 * {@link validateOrigin} for the signaling API. Logs the refusal of another site's page.
 * @param origins the sites that may call the endpoint too; absent if only the server's own pages may
 */
export function refuseOtherSites(request: Pick<ApiRequest, "url" | "headers">, origins?: Origins): Refusal | undefined {
  const error = validateOrigin(request);
  const origin = request.headers.get("origin");
  if (error === undefined || origin === null) return error;
  if (origins !== undefined && isListed(origins, origin)) return undefined;
  const remedy =
    origins === undefined
      ? "Only this server's own pages may call it"
      : `To allow that site, add ${origin.slice(0, 100)} to API_ORIGINS`;
  logRefusedSite(`Refused a request from ${origin.slice(0, 100)} to the signaling API. ${remedy}. ${PROXY_WORDS}.`);
  return { ...error, detail: `${error.detail}. ${remedy}` };
}

/**
 * Whether the origin names the public host, or the Host header, to which a tunnel may have rewritten both. A page of another
 * site can set neither header: X-Forwarded-Host needs a CORS preflight, and none grants it.
 */
function isOriginOf(request: Pick<ApiRequest, "url" | "headers">, origin: string): boolean {
  // The strings are usually identical for this server's pages, and parsing URLs is slower.
  if (origin === saidOrigin(request)) return true;
  const host = hostOf(origin);
  return host === new URL(originOf(request)).host || host === request.headers.get("host");
}

const PROXY_WORDS = "Behind a proxy, have the proxy keep the Host header or set X-Forwarded-Host";

/** This server's origin as the client sees it, taken from the proxy's headers. Without a proxy, Next sets them. */
export function originOf(request: Pick<ApiRequest, "url" | "headers">): string {
  const said = saidOrigin(request);
  return hostOf(said) === undefined ? new URL(request.url).origin : said;
}

/** The origin according to the request's headers. It may not be a valid URL. */
function saidOrigin({ url, headers }: Pick<ApiRequest, "url" | "headers">): string {
  const host = nearestOf(headers.get("x-forwarded-host")) ?? headers.get("host") ?? new URL(url).host;
  return `${nearestOf(headers.get("x-forwarded-proto")) === "https" ? "https" : "http"}://${host}`;
}

function hostOf(origin: string): string | undefined {
  try {
    return new URL(origin).host;
  } catch {
    return undefined;
  }
}

/**
 * The last element of a header to which each proxy appends one. Only this one was written by our own proxy; the client
 * can forge the others.
 */
export const nearestOf = (list: string | null): string | undefined =>
  list?.slice(list.lastIndexOf(",") + 1).trim() || undefined;

/** Header in which the front of the server (front.ts) notes the API tokens that it has charged for a request. */
export const CHARGED_HEADER = "x-roundtable-charged";

/** @param pass the secret `hub.pass`, which keeps clients from forging the header */
export const receiptOf = (pass: string, tokens: number): string => `${pass}:${tokens}`;

/** Tokens that the front has charged for this request; 0 if the request did not pass through it. */
export function paidFor(request: ApiRequest, pass: string): number {
  const [given, tokens] = request.headers.get(CHARGED_HEADER)?.split(":") ?? [];
  return given === pass ? Number(tokens) : 0;
}

/** The Forwarded header (RFC 7239 §6.2) that the front sets if a proxy has not credibly named the client. */
export const UNKNOWN_CLIENT = "for=unknown";

/** Whether the request's address is that of a proxy. A tunnel's visitors come from loopback, but are not local users. */
export const isHiddenByProxy = ({ headers }: Pick<ApiRequest, "headers">): boolean =>
  headers.get("forwarded") === UNKNOWN_CLIENT;

/**
 * The client's address: as a trusted proxy names it, else as the server's other process names it, else that of the connection.
 * @param pass the secret that the web server and its gateway share
 */
export function clientAddress(
  {
    headers,
    socket,
  }: { readonly headers: IncomingHttpHeaders; readonly socket?: { readonly remoteAddress?: string | undefined } },
  trustsProxy: boolean,
  pass: string | null | undefined,
): string {
  const proxied = trustsProxy ? nearestOf(String(headers["x-forwarded-for"] ?? "")) : undefined;
  return proxied ?? forwardedClient(headers, pass) ?? socket?.remoteAddress ?? "";
}

/** The rate-limit key of the client's address. Without a proxy, the front sets this header itself. */
export const addressOf = (request: ApiRequest): string => addressKey(request.headers.get("x-forwarded-for") ?? "");

/** Matches the first 64 bits of an IPv6 address if `::` omits none of their groups, which is the common case. */
const HALF_IPV6 = /^(?:[\da-f]{1,4}:){3}[\da-f]{1,4}(?=:)/i;

/**
 * The key by which an address is rate-limited. One customer has 2⁶⁴ IPv6 addresses, so only the /64 prefix counts. The
 * port that some proxies add is removed, because it differs between connections.
 */
export function addressKey(forwarded: string): string {
  const said = nearestOf(forwarded) ?? "";
  const half = HALF_IPV6.exec(said)?.[0];
  if (half !== undefined) return half;
  const [, ipv6, ipv4] = /^\[([^\]]*)\](?::\d+)?$|^(\d+(?:\.\d+){3}):\d+$/.exec(said) ?? [];
  const address = (ipv6 ?? ipv4 ?? said).slice(0, 45);
  const mapped = /^::ffff:([\d.]+)$/i.exec(address)?.[1];
  if (mapped !== undefined || !address.includes(":")) return mapped ?? address;
  const [head = "", tail] = address.split("::");
  const groups = head.split(":").filter((group) => group !== "");
  const missing = tail === undefined ? 0 : 8 - groups.length - tail.split(":").length;
  return [...groups, ...Array.from({ length: Math.max(0, missing) }, () => "0")].slice(0, 4).join(":");
}

export const jsonResponse = (value: unknown, status = 200): Response =>
  textResponse(JSON.stringify(value), { status, headers: { "content-type": "application/json", ...UNCACHED } });

export function problemResponse(refusal: Refusal, headers: Readonly<Record<string, string>> = {}): Response {
  const problem = problemOf(refusal);
  const retryAfter = refusal.retryAfterMs === undefined ? {} : { "retry-after": seconds(refusal.retryAfterMs) };
  return textResponse(JSON.stringify(problem), {
    status: problem.status,
    headers: { "content-type": "application/problem+json", ...UNCACHED, ...retryAfter, ...headers },
  });
}

const texts = new WeakMap<Response, string>();

function textResponse(text: string, init: ResponseInit): Response {
  const response = new Response(text, init);
  texts.set(response, text);
  return response;
}

/** The body of a text response. For a small response, reading it as a stream would take longer than everything else. */
export const textOf = (response: Response): string | undefined => texts.get(response);

/**
 * A JSON response whose value is not known yet. The headers and a space are sent immediately, because other requests
 * from the same address wait in the queue until then (front.ts).
 */
export function laterResponse(value: Promise<unknown>): Response {
  const encoder = new TextEncoder();
  let isGone = false;
  const body = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(encoder.encode(" "));
      const text = JSON.stringify(await value);
      if (isGone) return;
      controller.enqueue(encoder.encode(text));
      controller.close();
    },
    cancel() {
      isGone = true;
    },
  });
  return new Response(body, {
    headers: { "content-type": "application/json", "cache-control": "no-store, no-transform" },
  });
}

/** An encrypted body that only the requesting page can read. A browser must not interpret it as another type. */
export const bytesResponse = (bytes: Uint8Array<ArrayBuffer>): Response =>
  new Response(bytes, { headers: { "content-type": "application/octet-stream", ...UNCACHED } });

export const eventResponse = (events: ReadableStream<Uint8Array>): Response =>
  new Response(events, {
    headers: {
      "content-type": "text/event-stream; charset=utf-8",
      // Compressing or buffering proxies would hold events back.
      "cache-control": "no-cache, no-transform",
      "x-accel-buffering": "no",
    },
  });

const UNCACHED = { "cache-control": "no-store" };

const seconds = (ms: number): string => String(Math.ceil(ms / 1_000));
