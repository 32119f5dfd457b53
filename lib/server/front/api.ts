/**
 * Serves `/api` directly on Node's request and response objects. Bypassing Next takes a fraction of the CPU time per
 * request and a fraction of the memory per event stream. It calls the function that app/api exports.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { type ApiRequest, textOf } from "@/lib/server/http/exchange";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";
import type { Routes } from "@/lib/server/routes";

export const isForApi = (url: string): boolean => url.startsWith("/api/");

export async function serveApi(routes: Routes, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const reply = await routes(apiRequest(request));
  const text = textOf(reply);
  response.writeHead(reply.status, {
    ...SECURITY_HEADERS,
    "content-security-policy": DATA_POLICY,
    ...Object.fromEntries(reply.headers),
    ...(text === undefined ? {} : { "content-length": Buffer.byteLength(text) }),
  });
  if (text === undefined) await write(reply, response);
  else response.end(text);
}

/** The front has already read the body and removed the untrusted headers. */
function apiRequest(request: IncomingMessage): ApiRequest {
  const { method = "GET", url = "/", headers } = request;
  return {
    method,
    url: new URL(url, `http://${headers.host ?? "table.invalid"}`).href,
    headers: { get: (name) => (headers[name] === undefined ? null : String(headers[name])) },
    body: request.read() as Uint8Array | null,
  };
}

/** Streams the body to the client, respecting backpressure. */
async function write({ body }: Response, response: ServerResponse): Promise<void> {
  if (body === null) return void response.end();
  const reader = body.getReader();
  let wake = (): void => {};
  response.on("drain", () => wake());
  response.once("close", () => {
    wake();
    // Does nothing if the body was read to its end.
    reader.cancel().catch(() => undefined);
  });
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    if (response.destroyed) return;
    if (response.write(part.value)) continue;
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
  response.end();
}
