/**
 * What every endpoint has: a path, the parameters it takes, the form of its response. From the same declaration requests
 * are parsed and the interface is described (describe.ts).
 */
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import type { Context } from "hono";
import { type ApiRefusal, problemOf } from "@/extras/gateway/problems";
import type { Result } from "@/lib/base/result";
import { headersOf } from "@/lib/network/signaling/problem";
import { type Description, describeEndpoint } from "./describe";
import { parametersIn } from "./parameters";

export const BASE_PATH = "/api/v1";

export interface Endpoint<T extends z.ZodRawShape, A extends z.ZodType> extends Description<T, A> {
  readonly run: (asked: z.output<z.ZodObject<T>>, context: Context) => Promise<Response>;
}

export function mount<T extends z.ZodRawShape, A extends z.ZodType>(app: OpenAPIHono, endpoint: Endpoint<T, A>): void {
  const { method, path, takes, run } = endpoint;
  const schema = z.strictObject(takes);
  describeEndpoint(app, endpoint);
  app.on(method.toUpperCase(), path.replaceAll(/\{(\w+)\}/g, ":$1"), async (context) => {
    const asked = parametersIn(schema, context.req.param(), new URL(context.req.url).searchParams);
    return asked.ok ? run(asked.value, context) : problem(asked.error);
  });
}

/** Also for final blocks, because a revival can give a height to another block (P43). */
export const UNCACHED = { "cache-control": "no-store" };

/** A complete response, for the router or for Node's own `ServerResponse`. */
export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

/** With its length, which a response to HEAD or over HTTP/1.0 would otherwise lack. */
export function jsonReply(value: unknown, status = 200, headers: Reply["headers"] = UNCACHED): Reply {
  const text = JSON.stringify(value);
  const length = String(Buffer.byteLength(text));
  return { status, headers: { "content-type": "application/json", "content-length": length, ...headers }, text };
}

export function problemReply(refusal: ApiRefusal): Reply {
  const document = problemOf(refusal);
  return jsonReply(document, document.status, {
    "content-type": "application/problem+json",
    ...UNCACHED,
    ...headersOf(document),
    // RFC 9110 §15.5.2.
    ...(document.status === 401 ? { "www-authenticate": 'Bearer realm="roundtable"' } : {}),
  });
}

const responseOf = ({ status, headers, text }: Reply): Response => new Response(text, { status, headers });

export const json = (value: unknown): Response => responseOf(jsonReply(value));

export const problem = (refusal: ApiRefusal): Response => responseOf(problemReply(refusal));

export const responded = (result: Result<unknown, ApiRefusal>): Response =>
  result.ok ? json(result.value) : problem(result.error);
