/**
 * Refusals that a server sends before any route runs. Programs get a problem document, as from the API routes. A
 * browser that navigates to the URL gets an HTML page.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { headersOf, type Problem, problemOf, type Refusal, refuse } from "@/lib/network/signaling/problem";
import { discardBody, isDiscarding, isUnread } from "./body";
import { DATA_POLICY, SECURITY_HEADERS } from "./policy";

/** Roughly the time that it takes to drain a full queue. */
const BUSY_MS = 2_000;

const HEADERS = {
  ...SECURITY_HEADERS,
  "content-security-policy": DATA_POLICY,
  "content-type": "application/problem+json",
  "cache-control": "no-store",
};

export function respondWithRefusal(request: IncomingMessage, response: ServerResponse, refusal: Refusal): void {
  if (response.headersSent) return;
  const problem = problemOf(refusal);
  // Only browser navigations accept HTML explicitly (RFC 9110 §12.5.1).
  const isPage = request.headers.accept?.includes("text/html") ?? false;
  const text = isPage ? refusalPage(problem) : JSON.stringify(problem);
  const isEarly = isUnread(request);
  response.writeHead(problem.status, {
    ...HEADERS,
    ...headersOf(problem),
    ...(isPage ? PAGE_HEADERS : {}),
    ...(isEarly ? { connection: "close" } : {}),
    "content-length": Buffer.byteLength(text),
  });
  if (!isEarly) return void response.end(text);
  response.write(text);
  void discardBody(request).then(() => response.end());
}

export const respondTooBusy = (request: IncomingMessage, response: ServerResponse): void =>
  respondWithRefusal(
    request,
    response,
    refuse("server-full", "got too many requests at once", { retryAfterMs: BUSY_MS }),
  );

/** For the event `checkExpectation`. Node's own response gives no reason. */
export const respondToExpectation = (request: IncomingMessage, response: ServerResponse): void =>
  respondWithRefusal(
    request,
    response,
    refuse("malformed", "got an unsupported Expect header, want none or 100-continue"),
  );

/** RFC 9112 §3.2. */
export const validateHost = ({ headers, httpVersion }: IncomingMessage): Refusal | undefined =>
  headers.host === undefined && httpVersion !== "1.0" ? refuse("malformed", "the Host header is missing") : undefined;

/** Responds to data that never became a request: invalid HTTP, oversized headers, or a timeout. */
export function respondToClientError(error: NodeJS.ErrnoException, socket: Duplex): void {
  if (error.code === "ECONNRESET" || !socket.writable) return void socket.destroy();
  if (isDiscarding(socket)) return void socket.end();
  const problem = problemOf(
    CLIENT_ERRORS[error.code ?? ""] ?? refuse("malformed", "got data that is not a valid HTTP request"),
  );
  const body = JSON.stringify(problem);
  const headers = { ...HEADERS, "content-length": String(body.length), connection: "close" };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.end(`HTTP/1.1 ${problem.status} Refused\r\n${lines.join("")}\r\n${body}`);
}

const CLIENT_ERRORS: Readonly<Record<string, Refusal>> = {
  HPE_HEADER_OVERFLOW: refuse("headers-too-large", "the request headers exceed the limit of 16 KiB"),
  ERR_HTTP_REQUEST_TIMEOUT: refuse("too-slow", "the request did not arrive completely in time"),
};

/** The page must work without any other file, so its style is here; the colours are those of app/globals.css. */
const STYLE = `
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif; }
body { display: grid; place-content: center; min-height: 100vh; margin: 0; padding: 2rem; box-sizing: border-box;
  text-align: center; color: light-dark(#0b0f14, #f2f5f8); background: light-dark(#fff, #0b0f14); }
h1 { margin: 0; font-size: 1.5rem; }
p { max-width: 32rem; margin: 1rem auto 0; }
a { color: inherit; }
`;

const PAGE_HEADERS = {
  "content-type": "text/html; charset=utf-8",
  "content-security-policy": `${DATA_POLICY}; style-src 'sha256-${createHash("sha256").update(STYLE).digest("base64")}'`,
};

const refusalPage = ({ title, detail, retryable }: Problem): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Roundtable: page unavailable</title>
<style>${STYLE}</style>
<main>
<h1>This page cannot be shown</h1>
<p>${escaped(title)}: ${escaped(detail)}.${retryable ? " Try again in a moment." : ""}</p>
<p><a href="/">To the start page</a></p>
</main>
</html>
`;

/** A detail may quote the request. */
const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
