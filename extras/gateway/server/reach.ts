/**
 * Before a request for a table is answered, the table is opened and brought up to date (extras/gateway/catalog.ts), and the
 * client's access is checked (access.ts). Every path below a table passes through here.
 */
import type { MiddlewareHandler } from "hono";
import type { ApiRefusal } from "@/extras/gateway/problems";
import type { Need } from "@/extras/gateway/tables";
import { err, ok, type Result } from "@/lib/base/result";
import { type Access, accessOf } from "./access";
import type { AppDeps } from "./admission";
import { problem } from "./endpoint";
import { headOf, type RequestHead } from "./limits";
import { tableParam } from "./parameters";

declare module "hono" {
  interface ContextVariableMap {
    /** Set for every path below a table. */
    access: Access | undefined;
  }
}

/** Refuses a client that may not read the table. An endpoint that submits must also ask the result. */
export async function reachTable(
  deps: AppDeps,
  request: RequestHead,
  name: string,
  need: Need,
): Promise<Result<Access, ApiRefusal>> {
  const access = accessOf(deps, request, name);
  const refusal = (await deps.tables.reach(name, need)) ?? access.toRead();
  return refusal === undefined ? ok(access) : err(refusal);
}

/** The router's endpoints that ask the table's observer. All others read the archive alone. */
const OF_OBSERVER = /\/(transactions\/[^/]+|live\/[^/]+|stream\/live|evidence)$/;

/** For the path `/tables/:table/*`. */
export const guardTable =
  (deps: AppDeps): MiddlewareHandler =>
  async (context, next) => {
    const { req } = context;
    // The endpoint itself refuses a malformed name.
    const name = tableParam.safeParse(req.param("table")).data;
    if (name === undefined) return next();
    const need = { archive: true, observer: OF_OBSERVER.test(req.path) };
    const access = await reachTable(deps, headOf(context), name, need);
    if (!access.ok) return problem(access.error);
    context.set("access", access.value);
    await next();
    if (!access.value.isPrivate()) return;
    // The table may have got its list while the request waited.
    const refusal = access.value.toRead();
    if (refusal === undefined) return context.res.headers.set("cache-control", "private, no-store, no-transform");
    await context.res.body?.cancel();
    // Otherwise the refusal would inherit the headers of the response that it replaces.
    context.res = undefined;
    context.res = problem(refusal);
  };
