/** The endpoints about the gateway itself, and what its observers know that nothing proves. */
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import { diskState } from "@/extras/gateway/disk";
import {
  BATCH_MAX,
  evidenceSchema,
  healthSchema,
  LIST_MAX,
  limitsSchema,
  poolSchema,
  readySchema,
} from "@/extras/gateway/schemas";
import type { GatewayTable } from "@/extras/gateway/table";
import { refusalOf, unobservedRefusal } from "@/extras/gateway/tableRefusals";
import { readyRefusal, type Tables, tableNamed } from "@/extras/gateway/tables";
import { healthOf } from "@/extras/postgres/client/health";
import { err, ok } from "@/lib/base/result";
import { VERSION } from "@/lib/base/version";
import { toJson } from "@/lib/protocol/lightClient/json";
import { withDisk } from "@/lib/server/http/diskHealth";
import type { AppDeps } from "./admission";
import { json, mount, problem, responded } from "./endpoint";
import { ADDRESS_RATE, KEY_FACTOR, type Limits, STREAMS_MAX, STREAMS_PER_ADDRESS_MAX } from "./limits";
import { MEMORY_LIMITS } from "./memory";
import { parametersIn, tableParam } from "./parameters";
import { boundedRead } from "./responses";
import { BATCH_BYTES_MAX, BODY_BYTES_MAX, WAIT_MS_MAX } from "./submitRoutes";

const LIMITS = {
  requestsPerSecond: ADDRESS_RATE.perSecond,
  requestsAtOnce: ADDRESS_RATE.burst,
  keyFactor: KEY_FACTOR,
  bodyBytes: BODY_BYTES_MAX,
  batchBytes: BATCH_BYTES_MAX,
  batchTransactions: BATCH_MAX,
  listBlocks: LIST_MAX,
  streamsPerAddress: STREAMS_PER_ADDRESS_MAX,
  streams: STREAMS_MAX,
  waitMs: WAIT_MS_MAX,
  memoryBytesPerClient: MEMORY_LIMITS.bytes.perClient,
  memoryBytes: MEMORY_LIMITS.bytes.total,
};

const readyParameters = z.strictObject({
  table: tableParam.optional().openapi({ description: "Check the gateway's jobs for this table." }),
});

export function addServiceRoutes(app: OpenAPIHono, { tables, limits, folder }: AppDeps): void {
  mount(app, {
    id: "getHealth",
    method: "get",
    path: "/health",
    what: "Liveness check. Responds with 200 while the gateway is running, and reports the state of its database and disk.",
    takes: {},
    response: healthSchema,
    async run() {
      const health = withDisk(healthOf(tables.database), diskState(folder, tables.all()));
      return json({ ...health, version: VERSION, tables: tables.all().length });
    },
  });
  // HAProxy checks with OPTIONS unless it is given another method, and takes the usual 204 for "ready".
  app.use("/ready", async ({ req }, next) => {
    if (req.method !== "OPTIONS") return next();
    const asked = parametersIn(readyParameters, {}, new URL(req.url).searchParams);
    const refusal = asked.ok ? await readyRefusal(tables, asked.value.table) : asked.error;
    return refusal === undefined ? next() : problem(refusal);
  });
  mount(app, {
    id: "getReady",
    method: "get",
    path: "/ready",
    takes: readyParameters.shape,
    response: readySchema,
    what: "Readiness check. Responds with 200 if the gateway does all of its jobs, and with 503 otherwise.",
    async run({ table }) {
      const refusal = await readyRefusal(tables, table);
      return responded(refusal === undefined ? ok({ ready: true }) : err(refusal));
    },
  });
  mount(app, {
    id: "getLimits",
    method: "get",
    path: "/limits",
    what: "Returns the gateway's rate and size limits.",
    takes: {},
    response: limitsSchema,
    run: async () => json(LIMITS),
  });
  addObserverRoutes(app, tables, limits);
}

function addObserverRoutes(app: OpenAPIHono, tables: Tables, limits: Limits): void {
  const observed = (
    id: string,
    path: string,
    what: string,
    response: z.ZodType,
    read: (table: GatewayTable) => unknown,
  ): void =>
    mount(app, {
      id,
      method: "get",
      path: `/tables/{table}${path}`,
      what,
      takes: { table: tableParam },
      response,
      async run({ table }, context) {
        const found = tableNamed(tables, table);
        if (!found.ok) return responded(found);
        const unobserved = unobservedRefusal(found.value);
        if (unobserved !== undefined) return responded(err(unobserved));
        try {
          const respond = async () => json(toJson(await read(found.value)));
          // The live state is small, and must not wait behind reads of an archive that does not respond.
          return await (path.startsWith("/live/") ? respond() : boundedRead(context, limits, respond));
        } catch (error) {
          return responded(err(refusalOf(error)));
        }
      },
    });
  observed(
    "getLiveStatus",
    "/live/status",
    "Returns the status of the gateway's observer, in the format of `window.roundtable.status()`.",
    z.looseObject({}).openapi("LiveStatus"),
    ({ observer }) => observer.status(),
  );
  observed(
    "getLivePool",
    "/live/pool",
    "Returns the number of transactions in the gateway's mempool.",
    poolSchema,
    ({ observer }) => {
      const { waiting, own } = observer.view().pool;
      return { waiting, own };
    },
  );
  observed(
    "listEvidence",
    "/evidence",
    "Lists evidence of equivocation: pairs of conflicting messages that one validator signed.",
    evidenceSchema,
    async ({ observer }) => {
      const { evidence } = await observer.ask({ type: "evidence" });
      return { evidence };
    },
  );
}
