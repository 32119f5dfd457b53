/** Describes the endpoints in OpenAPI, with what a generator of clients needs: names, statuses, and the ways to send a key. */
import { type OpenAPIHono, type RouteConfig, z } from "@hono/zod-openapi";
import { codesWith } from "@/extras/gateway/problems";
import { problemSchema } from "@/extras/gateway/schemas";
import { toHex } from "@/lib/base/bytes";
import { VERSION } from "@/lib/base/version";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { KEY_HEADER } from "@/lib/server/http/credential";

export interface Description<T extends z.ZodRawShape, A extends z.ZodType> {
  /** The operation ID, which generated clients use as the name of a function. */
  readonly id: string;
  readonly method: "get" | "post";
  /** As OpenAPI writes it: `/tables/{table}/blocks/{height}`. */
  readonly path: string;
  /** One sentence for people. */
  readonly what: string;
  /** Whether the response can contain payloads, so that its description must warn of envelopes. */
  readonly hasPayloads?: boolean;
  /** Parameters; those that the path does not name belong into the query. */
  readonly takes: T;
  /** Request headers that the endpoint reads itself. */
  readonly headers?: z.ZodObject;
  /** Only for a POST: the types of its body. */
  readonly body?: Readonly<Record<string, { readonly schema: z.ZodType }>>;
  /** The schema of the response; for a stream, that of the data of each event. */
  readonly response: A;
  readonly responseType?: "application/json" | "text/event-stream";
  /** What each status below 400 means, if there is another one than 200. */
  readonly statuses?: Readonly<Record<number, string>>;
}

export function describeEndpoint<T extends z.ZodRawShape, A extends z.ZodType>(
  app: OpenAPIHono,
  endpoint: Description<T, A>,
): void {
  const { id, method, path, what, takes, headers, body } = endpoint;
  const isInPath = (name: string): boolean => path.includes(`{${name}}`);
  const pick = (inPath: boolean) =>
    z.object(Object.fromEntries(Object.entries(takes).filter(([name]) => isInPath(name) === inPath)));
  app.openAPIRegistry.registerPath({
    operationId: id,
    method,
    path,
    summary: what,
    ...(endpoint.hasPayloads && { description: ENVELOPE_NOTE }),
    request: {
      params: pick(true),
      query: pick(false),
      ...(headers === undefined ? {} : { headers }),
      ...(body === undefined ? {} : { body: { required: true, content: body } }),
    },
    responses: { ...successesOf(app, endpoint), ...refusalsOf(endpoint) },
  });
}

/** P37, as `isEnvelope` decides it. */
const ENVELOPE_NOTE =
  "A `payload` can be an encrypted envelope, which this endpoint does not open. " +
  `An envelope starts with \`${toHex(ENVELOPE_TAG)}\`, in a namespace below ${ANSWERS_NAMESPACE}, ` +
  "at a height where the table's `sealedMax` is above 0. `roundtable follow` and the SDK open envelopes.";

function successesOf(
  app: OpenAPIHono,
  {
    id,
    response,
    responseType = "application/json",
    statuses = { 200: "Success" },
  }: Description<z.ZodRawShape, z.ZodType>,
): RouteConfig["responses"] {
  if (responseType === "text/event-stream") {
    // OpenAPI 3.1 cannot describe single events, and a generated client would parse the whole stream as one.
    const name = `${id.charAt(0).toUpperCase()}${id.slice(1)}Event`;
    app.openAPIRegistry.register(name, response);
    const description = `Server-sent events. The data of each event, except \`ping\`, is JSON of the schema ${name}.`;
    return { 200: { description, content: { [responseType]: { schema: z.string() } } } };
  }
  const content = { [responseType]: { schema: response } };
  return Object.fromEntries(
    Object.entries(statuses).map(([status, description]) => [status, { description, content }]),
  );
}

function refusalsOf({ takes, body }: Description<z.ZodRawShape, z.ZodType>): RouteConfig["responses"] {
  const statuses = [400, 401, 403, 429, 503];
  if ("table" in takes) statuses.push(404, 409);
  if (body !== undefined) statuses.push(413, 415);
  const content = { "application/problem+json": { schema: problemSchema } };
  const listed = statuses.map((status) => [
    status,
    { description: `Error codes: ${codesWith(status).join(", ")}`, content },
  ]);
  return { ...Object.fromEntries(listed), default: { description: "Any other error", content } };
}

/** The document of all endpoints that are mounted on `app`. */
export function documentOf(app: OpenAPIHono, basePath: string, writesNeedKey: boolean) {
  const { openAPIRegistry: registry } = app;
  const description =
    `A secret from API_KEYS. It raises the rate limit${writesNeedKey ? ", and submitting requires it" : ""}. ` +
    "A table with `readers` requires it for every request, and a table with `submitters` for submitting.";
  registry.registerComponent("securitySchemes", "bearer", { type: "http", scheme: "bearer", description });
  registry.registerComponent("securitySchemes", "apiKey", {
    type: "apiKey",
    in: "header",
    name: KEY_HEADER,
    description,
  });
  const withKey = [{ bearer: [] }, { apiKey: [] }];
  const document = app.getOpenAPI31Document({
    openapi: "3.1.0",
    info: { title: "Roundtable", version: VERSION },
    servers: [{ url: basePath }],
    security: [{}, ...withKey],
  });
  // Some generators send a key only to operations that list the schemes themselves.
  for (const { get, post } of Object.values(document.paths ?? {})) {
    if (get !== undefined) get.security = [{}, ...withKey];
    if (post !== undefined) post.security = writesNeedKey ? withKey : [{}, ...withKey];
  }
  return document;
}
