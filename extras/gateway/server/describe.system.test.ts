/**
 * The OpenAPI document as a generated client reads it: requests are built from the document alone, and each real
 * response must have a status, a content type and a body that the document lists.
 */
import { z } from "@hono/zod-openapi";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { readEvents } from "@/lib/network/signaling/eventStream";

type Content = Readonly<Record<string, { readonly schema: object }>>;
interface Operation {
  readonly operationId: string;
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema: { default?: unknown } }[];
  readonly requestBody?: { readonly required?: boolean; readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
  readonly security: readonly object[];
}
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: object; readonly securitySchemes: object };
}
type Values = Readonly<Record<string, string | number>>;

const KEY = "0123456789abcdef";
const WITH_KEY = { authorization: `Bearer ${KEY}` };

let gateway: TestGateway;
let document: Document;
let operations: readonly (Operation & { readonly path: string })[];
/** A value for each required parameter. */
let values: Values;
beforeAll(async () => {
  gateway = await startTestGateway({ API_KEYS: `app=${KEY}`, API_WRITE: "keys" });
  document = await (await gateway.ask("/openapi.json")).json();
  operations = Object.entries(document.paths).flatMap(([path, item]) =>
    Object.values(item).map((operation) => ({ ...operation, path })),
  );
  const table = gateway.table.room;
  const submitted = await gateway.ask(`/tables/${table}/transactions?wait=final`, { text: "one" }, WITH_KEY);
  const { id, height } = await submitted.json();
  values = { table, id, height, first: 1, second: height, namespace: 0, types: "final" };
});
afterAll(() => gateway.close());

/** Stricter than the document, which allows for later fields: a field that it does not name is a fault here. */
function check(schema: object, value: unknown): void {
  const text = JSON.stringify({ ...schema, $defs: document.components.schemas });
  const closed = JSON.parse(text.replaceAll("#/components/schemas/", "#/$defs/"), (_name, part) =>
    part?.type === "object" && part.properties ? { additionalProperties: false, ...part } : part,
  );
  expect(z.fromJSONSchema(closed).safeParse(value).error?.issues).toBeUndefined();
}

/** Resolves to the status, once the response has been checked against the document. */
async function call(id: string, given: Values = {}, body?: unknown, headers: Record<string, string> = WITH_KEY) {
  const operation = operations.find(({ operationId }) => operationId === id);
  if (operation === undefined) throw new Error(`no operation ${id}`);
  const query = new URLSearchParams();
  let { path } = operation;
  for (const { name, in: place, required, schema } of operation.parameters ?? []) {
    const value = given[name] ?? (required ? values[name] : schema.default);
    if (place === "path") path = path.replace(`{${name}}`, String(value));
    else if (value !== undefined) query.set(name, String(value));
  }
  const response = await gateway.ask(`${path}?${query}`, body, headers);
  const listed = operation.responses[response.status];
  expect(listed, `${id} lists ${response.status}`).toBeDefined();
  const type = response.headers.get("content-type")?.split(";")[0];
  if (type === undefined) expect(listed?.content).toBeUndefined();
  else if (type === "text/event-stream" && response.body !== null) {
    expect(listed?.content).toHaveProperty([type]);
    for await (const { data } of readEvents(response.body)) {
      check({ $ref: `#/components/schemas/S${id.slice(1)}Event` }, JSON.parse(data));
      break;
    }
  } else check(listed?.content?.[type]?.schema ?? expect.fail(`${id} lists ${type}`), await response.json());
  return response.status;
}

test("every OpenAPI operation has a unique ID and named schemas, and says whether it needs an API key", () => {
  expect(new Set(operations.map(({ operationId }) => operationId ?? "")).size).toBe(operations.length);
  expect(Object.keys(document.components.securitySchemes)).toEqual(["bearer", "apiKey"]);
  for (const { operationId, requestBody, responses, security } of operations) {
    expect(operationId).toMatch(/^[a-z][A-Za-z]+$/);
    const json = responses[200]?.content?.["application/json"];
    if (json !== undefined) expect(json.schema, operationId).toHaveProperty("$ref");
    expect(security.some((way) => Object.keys(way).length === 0)).toBe(requestBody === undefined);
    if (requestBody !== undefined) expect(requestBody.required).toBe(true);
  }
});

test("read endpoints, called with the OpenAPI document's defaults, return responses that match the document", async () => {
  // The validator of this gateway has no session, which the live status is read from.
  const reads = operations.filter(({ requestBody, operationId }) => !requestBody && operationId !== "getLiveStatus");
  for (const { operationId: id } of reads)
    expect([200, ...(id === "getReady" ? [503] : [])], id).toContain(await call(id));
  expect(await call("listBlocks", { bodies: 1 })).toBe(200);
  expect(await call("listBlocks", { from: 999_999 })).toBe(200);
  expect(await call("getBlock", { height: 1 })).toBe(200);
  expect(await call("getTransaction", { id: "0".repeat(64) })).toBe(200);
  expect(await call("streamBlocks", { from: 1, namespace: 7 })).toBe(200);
});

test("responses to submitted transactions match the OpenAPI document", async () => {
  const body = { text: "two" };
  check({ $ref: "#/components/schemas/Submission" }, body);
  expect(await call("submitTransaction", {}, body)).toBe(202);
  expect(await call("submitTransaction", {}, body)).toBe(200);
  expect(await call("submitTransaction", { wait: "final" }, body)).toBe(200);
  expect(await call("submitBatch", { wait: "final" }, { transactions: [body, {}] })).toBe(200);
});

test("the status and body of error responses match the OpenAPI document", async () => {
  expect([
    await call("submitTransaction", {}, {}),
    await call("submitBatch", {}, {}, {}),
    await call("getHealth", {}, undefined, { origin: "https://other.example" }),
    await call("getReady", { table: "ZZZZZZZZ" }),
    await call("getBlock", { height: 999_999 }),
    await call("submitTransaction", {}, "x".repeat(700_000)),
    await call("submitBatch", {}, {}, { ...WITH_KEY, "content-encoding": "br" }),
    await call("getLiveStatus"),
  ]).toEqual([400, 401, 403, 404, 409, 413, 415, 503]);
});
