/**
 * The endpoints that accept transactions: their paths, parameters, bodies and responses. submitting.ts serves them
 * directly on Node's request and response, so they are only described to the router (app.ts).
 */
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import type { TableArchive } from "@/extras/gateway/archive/archive";
import { type ApiRefusal, problemOf } from "@/extras/gateway/problems";
import { receiptOf } from "@/extras/gateway/receipt";
import { BATCH_MAX, batchResponseSchema, submissionSchema, submittedSchema } from "@/extras/gateway/schemas";
import type { Submitted } from "@/extras/gateway/tableSubmit";
import { present } from "@/lib/base/assert";
import { decoded } from "@/lib/base/pasted";
import { remember } from "@/lib/base/recent";
import type { Result } from "@/lib/base/result";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { describeEndpoint } from "./describe";
import { BASE_PATH, jsonReply, problemReply, type Reply } from "./endpoint";
import { batchCost } from "./limits";
import { inTurn, type Reader } from "./memory";
import { namespaceParam, parametersIn, tableParam, wholeParam } from "./parameters";
import { batchIn, type Entries, transactionIn } from "./uploads";

const KIB = 1024;
/** The largest transaction of any table, 256 KiB, in hexadecimal and with the rest of its JSON. */
export const BODY_BYTES_MAX = 640 * KIB;
export const BATCH_BYTES_MAX = 4 * KIB * KIB;
/** From the end of the body to the response. With the wait for memory it stays below 30 s, where many proxies give up. */
export const WAIT_MS_MAX = 20_000;

const waiting = {
  wait: z.enum(["final"], "want final").optional().openapi({
    description: "Set to `final` to delay the response until the transactions are final or `waitMs` has passed.",
  }),
  waitMs: wholeParam(1, WAIT_MS_MAX)
    .optional()
    .openapi({
      description: `How long to wait for room in the mempool and for finality, in milliseconds, 1 to ${WAIT_MS_MAX}. Default: ${WAIT_MS_MAX}.`,
    }),
};
const oneParameters = z.strictObject({
  table: tableParam,
  namespace: namespaceParam.optional().describe("The namespace for an `application/octet-stream` body. Default: 0."),
  salt: submissionSchema.shape.salt.describe(
    "The salt for an `application/octet-stream` body, as hexadecimal bytes. Default: empty.",
  ),
  ...waiting,
});
const batchParameters = z.strictObject({ table: tableParam, ...waiting });

export type Asked = z.output<typeof oneParameters>;

export function describeSubmitRoutes(app: OpenAPIHono): void {
  describeEndpoint(app, {
    id: "submitTransaction",
    method: "post",
    path: "/tables/{table}/transactions",
    what: "Submits one transaction. The gateway responds once the transaction is stored on its disk.",
    takes: oneParameters.shape,
    body: {
      "application/json": { schema: submissionSchema },
      "application/octet-stream": { schema: z.string().openapi({ format: "binary" }) },
    },
    response: submittedSchema,
    statuses: {
      200: "The same transaction was accepted before. With `wait=final`: the transaction is final.",
      202: "The transaction is accepted. With `wait=final`: it is still pending.",
    },
  });
  describeEndpoint(app, {
    id: "submitBatch",
    method: "post",
    path: "/tables/{table}/transactions/batch",
    what: "Submits up to 1,000 transactions. The gateway accepts them in order and returns one result for each.",
    takes: batchParameters.shape,
    body: {
      "application/json": {
        schema: z.object({ transactions: z.array(submissionSchema).min(1).max(BATCH_MAX) }).openapi("Batch"),
      },
    },
    response: batchResponseSchema,
  });
}

/** Has a `type` only if the client asked to wait. */
type Accepted = Submitted & ({ readonly type?: "pending" } | ({ readonly type: "final" } & TxPlace));
export type Results = readonly Result<Accepted, ApiRefusal>[];

export interface SubmitRoute {
  /** Below {@link BASE_PATH}, as the router and the metrics write it. */
  readonly path: string;
  readonly parameters: z.ZodType<Asked>;
  readonly bytesMax: number;
  parse(body: Uint8Array, contentType: string | undefined, asked: Asked): Entries;
  /** What this many transactions cost against the rate limit, in addition to the request itself. */
  cost(count: number): number;
  /** @param untilMs when the request's `waitMs` is over, by `performance.now()` */
  reply(results: Results, archive: TableArchive, reader: () => Reader, untilMs: number): Reply | Promise<Reply>;
}

const ONE: SubmitRoute = {
  path: "/tables/:table/transactions",
  parameters: oneParameters,
  bytesMax: BODY_BYTES_MAX,
  parse: transactionIn,
  cost: () => 0,
  reply: replyToOne,
};

const BATCH: SubmitRoute = {
  path: "/tables/:table/transactions/batch",
  parameters: batchParameters,
  bytesMax: BATCH_BYTES_MAX,
  parse: batchIn,
  cost: batchCost,
  reply: (results) => jsonReply({ results: results.map((each) => (each.ok ? each.value : problemOf(each.error))) }),
};

export const SUBMIT_PATHS = [ONE.path, BATCH.path];

async function replyToOne(
  [first]: Results,
  archive: TableArchive,
  readerOf: () => Reader,
  untilMs: number,
): Promise<Reply> {
  const result = present(first, "the result of the transaction");
  if (!result.ok) return problemReply(result.error);
  const { id, duplicate, type } = result.value;
  if (type === undefined) return jsonReply(result.value, duplicate ? 200 : 202);
  const pending = jsonReply({ id, duplicate, type: "pending" }, 202);
  if (type !== "final") return pending;
  const reader = readerOf();
  // The client must learn in time that its transaction is accepted, however long the queue is.
  const withinMs = Math.max(0, untilMs - performance.now()) + reader.memory.waitMs;
  const built = await inTurn(reader, () => receiptOf(archive, id), withinMs).catch(() => null);
  // A transaction is called final only together with its proof. Without one it is still accepted.
  return built?.ok && built.value.ok ? jsonReply({ ...result.value, receipt: built.value.value }) : pending;
}

/** What the URL of a POST asks for. */
export interface Target {
  readonly route: SubmitRoute;
  readonly asked: Result<Asked, ApiRefusal>;
}

/** The router answers 400 unless the host and the path are unambiguous, so submissions need the same. */
const HOST = /^[^\s/\\?#@]+$/;
const AMBIGUOUS_PATH = /^[^?]*(\\|\/(%2e(\.|%2e)?|\.%2e)([/?#]|$))/i;
/** A client sends the same URL again and again, so the latest ones are kept in their parsed form. */
const KEPT = { urlsMax: 256, charsMax: 256 };
const targets = new Map<string, Target>();

/** Null if the URL is not that of an endpoint that accepts transactions. */
export function targetOf(url: string, host = ""): Target | null {
  const isPath = url.startsWith("/");
  if (!(isPath ? HOST.test(host) : /^https?:\/\//.test(url))) return null;
  const known = targets.get(url);
  if (known !== undefined) return known;
  const absolute = isPath ? `http://gateway${url}` : url;
  if (!URL.canParse(absolute) || AMBIGUOUS_PATH.test(url)) return null;
  const { pathname, searchParams } = new URL(absolute);
  // Split first, because an encoded slash separates nothing.
  const given = pathname.split("/").map(decoded);
  const route = [ONE, BATCH].find(({ path }) => matches(given, `${BASE_PATH}${path}`.split("/")));
  if (route === undefined) return null;
  const table = given[`${BASE_PATH}${route.path}`.split("/").indexOf(":table")] ?? "";
  const target = { route, asked: parametersIn(route.parameters, { table }, searchParams) };
  if (url.length <= KEPT.charsMax) remember(targets, url, target, KEPT.urlsMax);
  return target;
}

const matches = (given: readonly string[], wanted: readonly string[]): boolean =>
  given.length === wanted.length &&
  wanted.every((part, at) => (part === ":table" ? given[at] !== "" : given[at] === part));
