/**
 * The router of a gateway's HTTP interface, below `/api/v1`: every endpoint except those that accept transactions
 * (submitting.ts, rpcRoute.ts), and the responses where there is no endpoint. Errors are problem documents (extras/gateway/problems.ts).
 */
import { OpenAPIHono } from "@hono/zod-openapi";
import type { Context, Next } from "hono";
import { methodNotAllowed } from "hono/method-not-allowed";
import { routePath } from "hono/route";
import { describeRpcRoute, L1_PATH, RPC_PATH } from "@/extras/gateway/ethereum/rpcRoute";
import { refuse } from "@/extras/gateway/problems";
import { discardBody, isUnread } from "@/lib/server/http/body";
import { type AppDeps, admit, refusalOfError } from "./admission";
import { documentOf } from "./describe";
import { BASE_PATH, json, problem, UNCACHED } from "./endpoint";
import { addFinalRoutes } from "./finalRoutes";
import { headOf } from "./limits";
import { connectionOf } from "./memory";
import { guardTable } from "./reach";
import { addServiceRoutes } from "./serviceRoutes";
import { PREFLIGHT_HEADERS, siteHeaders, siteRefusal } from "./sites";
import { addLiveRoutes, addStreamRoutes } from "./streamRoutes";
import { describeSubmitRoutes, SUBMIT_PATHS } from "./submitRoutes";
import { addTransactionRoutes } from "./transactionRoutes";

export function createApp(deps: AppDeps): OpenAPIHono {
  const { tables, settings, limits, metrics } = deps;
  const api = new OpenAPIHono();
  // First, because a GET would otherwise take `batch` for the ID of a transaction.
  for (const path of [...SUBMIT_PATHS, RPC_PATH, L1_PATH])
    api.use(path, async (context, next) => (context.req.method === "POST" ? next() : otherMethod(context, ["POST"])));
  api.use("/tables/:table/*", guardTable(deps));
  addFinalRoutes(api, tables, limits);
  describeSubmitRoutes(api);
  describeRpcRoute(api);
  addTransactionRoutes(api, tables, limits);
  addStreamRoutes(api, tables, limits);
  addLiveRoutes(api, tables, limits);
  addServiceRoutes(api, deps);
  let document: ReturnType<typeof documentOf> | undefined;
  api.get("/openapi.json", () => {
    document ??= documentOf(api, BASE_PATH, settings.writesNeedKey);
    return json(document);
  });

  const app = new OpenAPIHono();
  app.use(discardUnread);
  app.use(methodNotAllowed({ app, onMethodNotAllowed: otherMethod }));
  // Only on the gateway's own port: the web server hands on what is below /api/v1.
  app.get("/metrics", async (context) =>
    context.body(await metrics.read(), 200, { "content-type": metrics.contentType, ...UNCACHED }),
  );
  app.use((context, next) => guard(deps, context, next));
  app.route(BASE_PATH, api);
  app.notFound(({ req }) => problem(refuse("unknown-endpoint", `no endpoint has the path ${req.path.slice(0, 80)}`)));
  app.onError((error) => problem(refusalOfError(deps, error)));
  return app;
}

/** The response to a method that no endpoint at the path takes. */
function otherMethod(context: Context, methods: readonly string[]): Response {
  const { method } = context.req;
  // The new response inherits the headers of the 404 that it replaces.
  context.res.headers.delete("content-type");
  const response =
    method === "OPTIONS"
      ? new Response(null, { status: 204, headers: UNCACHED })
      : problem(refuse("method-not-allowed", `got ${method}, want ${methods.join(" or ")}`));
  response.headers.set("allow", [...methods, "OPTIONS"].join(", "));
  return response;
}

/** Admits and measures a request. Sets the common headers on Node's response, so that an event stream has them too. */
async function guard(deps: AppDeps, context: Context, next: Next): Promise<void> {
  const fromMs = performance.now();
  const { origins } = deps.settings;
  const request = headOf(context);
  const { method, headers } = request;
  const response = connectionOf(context)?.outgoing;
  for (const [name, value] of Object.entries(siteHeaders(origins, request))) response?.setHeader(name, value);
  if (method === "OPTIONS" && headers.origin !== undefined && siteRefusal(origins, request) === undefined)
    context.res = new Response(null, { status: 204, headers: PREFLIGHT_HEADERS });
  else {
    const caller = admit(deps, request);
    if (caller.ok) await next();
    else context.res = problem(caller.error);
  }
  // A path that no endpoint has is one of countless: it is counted as none.
  const route = context.res.status === 404 ? "none" : routePath(context, -1);
  deps.metrics.responded(route, context.req.method, context.res.status, (performance.now() - fromMs) / 1_000);
}

/** A response that is ready before the body has arrived is sent at once, but closes the connection only afterwards. */
async function discardUnread(context: Context, next: Next): Promise<void> {
  await next();
  const request = connectionOf(context)?.incoming;
  if (request === undefined || !isUnread(request)) return;
  const { res: response } = context;
  response.headers.set("connection", "close");
  const untilDiscarded = new TransformStream({ flush: () => discardBody(request) });
  if (response.body !== null) context.res = new Response(response.body.pipeThrough(untilDiscarded), response);
}
