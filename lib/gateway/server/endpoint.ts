/**
 * What every endpoint has: a path, the parameters it takes, the form of its answer. From the same declaration requests
 * are parsed and the interface is described (describe.ts).
 */
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import type { Context } from "hono";
import type { Result } from "@/lib/base/result";
import { type ApiRefusal, problemOf, refuse } from "@/lib/gateway/problems";
import { headersOf } from "@/lib/network/signaling/problem";
import { type Description, describeEndpoint } from "./describe";
import { parse } from "./parameters";

export interface Endpoint<T extends z.ZodRawShape, A extends z.ZodType> extends Description<T, A> {
  readonly run: (asked: z.output<z.ZodObject<T>>, context: Context) => Promise<Response>;
}

export function mount<T extends z.ZodRawShape, A extends z.ZodType>(app: OpenAPIHono, endpoint: Endpoint<T, A>): void {
  const { method, path, takes, run } = endpoint;
  const schema = z.strictObject(takes);
  describeEndpoint(app, endpoint);
  app.on(method.toUpperCase(), path.replaceAll(/\{(\w+)\}/g, ":$1"), async (context) => {
    const query = new URL(context.req.url).searchParams;
    const given = { ...Object.fromEntries(query), ...context.req.param() };
    const twice = [...query.keys()].find((name) => query.getAll(name).length > 1 || name in context.req.param());
    if (twice !== undefined) return problem(refuse("malformed", `got ${twice.slice(0, 40)} twice, want it once`));
    const asked = parse(schema, given, "");
    return asked.ok ? run(asked.value, context) : problem(asked.error);
  });
}

export const UNCACHED = { "cache-control": "no-store" };

/** With its length, which a response to HEAD or over HTTP/1.0 would otherwise lack. */
export function json(value: unknown, status = 200, headers: Readonly<Record<string, string>> = UNCACHED): Response {
  const text = JSON.stringify(value);
  const length = String(Buffer.byteLength(text));
  return new Response(text, {
    status,
    headers: { "content-type": "application/json", "content-length": length, ...headers },
  });
}

export function problem(refusal: ApiRefusal): Response {
  const document = problemOf(refusal);
  return json(document, document.status, {
    "content-type": "application/problem+json",
    ...UNCACHED,
    ...headersOf(document),
    // RFC 9110 §15.5.2.
    ...(document.status === 401 ? { "www-authenticate": 'Bearer realm="roundtable"' } : {}),
  });
}

export const answered = (result: Result<unknown, ApiRefusal>): Response =>
  result.ok ? json(result.value) : problem(result.error);
