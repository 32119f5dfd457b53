/** Before a request for a table is answered, the table is opened and brought up to date (lib/gateway/catalog.ts). */
import type { MiddlewareHandler } from "hono";
import type { Tables } from "@/lib/gateway/tables";
import { problem } from "./endpoint";
import { tableParam } from "./parameters";

/** The router's endpoints that ask the table's observer. All others read the archive alone. */
const OF_OBSERVER = /\/(transactions\/[^/]+|live\/[^/]+|stream\/live|evidence)$/;

/** For the path `/tables/:table/*`. */
export const reachTable =
  (tables: Tables): MiddlewareHandler =>
  async ({ req }, next) => {
    // The endpoint itself refuses a malformed name.
    const name = tableParam.safeParse(req.param("table")).data;
    const need = { archive: true, observer: OF_OBSERVER.test(req.path) };
    const refusal = name === undefined ? undefined : await tables.reach(name, need);
    return refusal === undefined ? next() : problem(refusal);
  };
