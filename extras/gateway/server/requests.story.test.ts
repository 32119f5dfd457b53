/** What the gateway takes, what it refuses and why; streams that go on where they broke; who may ask how much. */
import { describe, expect, onTestFinished, test } from "vitest";
import { batchResponseSchema, problemSchema, streamedBlockSchema, submittedSchema } from "@/extras/gateway/schemas";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { readEvents } from "@/lib/network/signaling/eventStream";
import { shareUntilFailure } from "@/lib/network/testing/sharedServer";
import { ADDRESS_RATE } from "./limits";

const KEY = "0123456789abcdef";

let gateway: TestGateway;
let at: string;
async function start(): Promise<void> {
  gateway = await startTestGateway(
    { API_KEYS: `app=${KEY}`, API_ORIGINS: "https://app.example" },
    { maxTxBytes: 4_096 },
  );
  at = `/tables/${gateway.table.room}`;
}
shareUntilFailure(start, () => gateway?.close());

const codeOf = async (response: Response): Promise<readonly [number, string]> => {
  expect(response.headers.get("content-type")).toBe("application/problem+json");
  const { status, code } = problemSchema.parse(await response.json());
  expect(status).toBe(response.status);
  return [status, code];
};

test.each([
  ["nested lists", `${"[".repeat(300_000)}${"]".repeat(300_000)}`, "nested too deeply, want at most 128 levels"],
  ["empty objects", `${"{},".repeat(200_000)}{}`, "too many JSON values, want at most 50000"],
])("a submission of %s is refused with the limit that it exceeds", async (_, items, detail) => {
  for (const path of ["transactions", "transactions/batch"]) {
    const response = await gateway.ask(`${at}/${path}`, `{"transactions":[${items}]}`);
    expect(await response.json()).toMatchObject({ code: "malformed", detail: expect.stringContaining(detail) });
  }
});

describe("a submitted transaction", () => {
  test.each<readonly [string, unknown, unknown, Record<string, string> | undefined]>([
    ["first as text, then as hex", { text: "pay" }, { payload: "706179" }, undefined],
    [
      "first as JSON, then as a raw body",
      { text: "raw", namespace: 9 },
      "raw",
      { "content-type": "application/octet-stream" },
    ],
  ])("is accepted once, and reported as a duplicate when sent again: %s", async (_what, first, second, headers) => {
    const one = await gateway.ask(`${at}/transactions`, first);
    const two = await gateway.ask(`${at}/transactions${headers ? "?namespace=9" : ""}`, second, headers);
    const [a, b] = [submittedSchema.parse(await one.json()), submittedSchema.parse(await two.json())];
    expect([one.status, two.status, a.duplicate, b.duplicate]).toEqual([202, 200, false, true]);
    expect(b.id).toBe(a.id);
  });

  test("takes its salt from the URL only with a raw body", async () => {
    const { id } = await gateway.emit<{ id: string }>("/transactions", { text: "salted", salt: "02" });
    const raw = { "content-type": "application/octet-stream" };
    const ask = async (...given: Parameters<typeof gateway.ask>) => (await gateway.ask(...given)).json();
    expect(await ask(`${at}/transactions?salt=02`, "salted", raw)).toEqual({ id, duplicate: true });
    expect(await ask(`${at}/transactions?salt=2`, "salted", raw)).toMatchObject({ code: "malformed" });
    expect(await ask(`${at}/transactions?salt=02`, { text: "salted" })).toMatchObject({ code: "malformed" });
  });

  test("gets a different ID if its salt or namespace differs", async () => {
    const ids = new Set<string>();
    for (const more of [{}, { salt: "01" }, { namespace: 1 }])
      ids.add((await gateway.emit<{ id: string }>("/transactions", { text: "same", ...more })).id);
    expect(ids.size).toBe(3);
  });

  test("is accepted or refused independently of the other transactions in its batch", async () => {
    const transactions = [{ text: "a" }, { text: "" }, { txt: "b" }, { text: "a" }, { text: "x".repeat(4_097) }];
    const { results } = batchResponseSchema.parse(await gateway.emit("/transactions/batch", { transactions }));
    const told = results.map((result) => ("code" in result ? result.code : result.duplicate));
    expect(told).toEqual([false, "malformed", "malformed", true, "oversize"]);
  });
});

test.each<readonly [string, string, unknown, number, string]>([
  ["an unknown field", "/transactions", { text: "a", nonce: 1 }, 400, "malformed"],
  ["neither text nor payload", "/transactions", {}, 400, "malformed"],
  ["an unpaired UTF-16 surrogate", "/transactions", { text: "\ud83d" }, 400, "malformed"],
  ["a body that is not JSON", "/transactions", "text=a", 400, "malformed"],
  ["a transaction above maxTxBytes", "/transactions", { text: "x".repeat(4_097) }, 413, "oversize"],
  ["a body above the gateway's size limit", "/transactions", "x".repeat(700_000), 413, "body-too-large"],
  [
    "a batch of 1,001 transactions",
    "/transactions/batch",
    { transactions: Array(1_001).fill({ text: "a" }) },
    400,
    "malformed",
  ],
  ["a height that is not yet final", "/blocks/999999", undefined, 409, "not-final"],
  ["height 0", "/blocks/0", undefined, 404, "unknown-height"],
  ["a height that is not a plain integer", "/blocks/1e3", undefined, 400, "malformed"],
  ["a misspelt parameter", "/blocks?form=3", undefined, 400, "malformed"],
  ["a repeated parameter", "/blocks?from=3&from=4", undefined, 400, "malformed"],
  ["heights in the wrong order", "/consistency?first=1&second=0", undefined, 400, "malformed"],
  [
    "the ID of a transaction that is not final",
    `/inclusion?id=${"0".repeat(64)}`,
    undefined,
    404,
    "unknown-transaction",
  ],
  ["an unknown path", "/block", undefined, 404, "unknown-endpoint"],
  ["an unsupported HTTP method", "/head", {}, 405, "method-not-allowed"],
])(
  "a request with %s is refused with a 4xx status and an error code that names the kind of mistake",
  async (_what, path, body, status, code) => {
    const response = await gateway.ask(`${at}${path}`, body);
    expect(await codeOf(response)).toEqual([status, code]);
  },
);

test("an unknown table gets 404 `unknown-table`, while a served table is found even by its lowercase room code", async () => {
  expect(await codeOf(await gateway.ask("/tables/ZZZZZZZZ/head"))).toEqual([404, "unknown-table"]);
  expect((await gateway.ask(`/tables/${gateway.table.room.toLowerCase()}`)).status).toBe(200);
  expect((await gateway.ask("/ready")).status).toBe(503);
});

describe("a stream of blocks", () => {
  async function* events(path: string, headers: Record<string, string> = {}) {
    const response = await gateway.ask(`${at}/stream/blocks${path}`, undefined, headers);
    if (response.body === null || !response.ok) throw new Error(await response.text());
    for await (const { id, data } of readEvents(response.body)) {
      const block = streamedBlockSchema.parse(JSON.parse(data));
      expect(id).toBe(String(block.header.height));
      yield block;
    }
  }

  test("resumes after Last-Event-ID, and then waits for new blocks", async () => {
    const heights: number[] = [];
    for await (const { header } of events("?from=1")) if (heights.push(header.height) === 2) break;
    const last = { "last-event-id": String(heights.at(-1)) };
    const end = (gateway.table.archive?.tip.height ?? 0) + 2;
    for await (const { header, certificate, blockId } of events("?from=1", last)) {
      heights.push(header.height);
      expect(certificate.blockId).toBe(blockId);
      if (header.height === end) break;
    }
    expect(heights).toEqual(Array.from({ length: end }, (_, i) => i + 1));
  });

  test("that is filtered by namespace contains only that namespace's transactions", async () => {
    const { id } = await gateway.emit<{ id: string }>("/transactions", { text: "in five", namespace: 5 });
    for await (const { txIds, body, proof } of events("?from=1&namespace=5")) {
      if (txIds.length === 0) continue;
      expect([txIds, body?.length, proof?.type]).toEqual([[id], 1, "present"]);
      break;
    }
  });

  test("no longer counts toward the limit of open streams once its client disconnects", async () => {
    const { limits } = gateway.deps;
    await expect.poll(() => limits.open).toBe(0);
    for await (const _ of events("?from=1")) {
      expect(limits.open).toBe(1);
      break;
    }
    await expect.poll(() => limits.open).toBe(0);
    const response = await gateway.head(`${at}/stream/blocks`);
    expect([response.status, limits.open]).toEqual([200, 0]);
  });

  test("refuses a malformed Last-Event-ID with 400", async () => {
    const response = await gateway.ask(`${at}/stream/blocks`, undefined, { "last-event-id": "b:1" });
    expect(await codeOf(response)).toEqual([400, "malformed"]);
  });
});

describe("cross-origin requests", () => {
  test("get CORS headers if their origin is in API_ORIGINS", async () => {
    const response = await gateway.ask(`${at}/head`, undefined, { origin: "https://app.example" });
    expect(response.headers.get("access-control-allow-origin")).toBe("https://app.example");
    expect(response.headers.get("cross-origin-resource-policy")).toBe("cross-origin");
    expect((await gateway.ask(`${at}/head`)).headers.get("cross-origin-resource-policy")).toBe("same-origin");
  });

  test("cannot submit a transaction if their origin is not in API_ORIGINS", async () => {
    const headers = { origin: "https://other.example" };
    expect(await codeOf(await gateway.ask(`${at}/transactions`, { text: "a" }, headers))).toEqual([
      403,
      "foreign-origin",
    ]);
  });
});

test("an IP address over its rate limit gets 429 with Retry-After, while a client with an API key is still served", async () => {
  const spend = () => gateway.deps.limits.charge({ address: "127.0.0.1", key: null }, 5);
  const spent = Array.from({ length: ADDRESS_RATE.burst / 5 + 1 }, spend);
  expect([spent[0], spent.at(-1)?.code]).toEqual([undefined, "rate-limited"]);
  let response = await gateway.ask("/health");
  for (let i = 0; i < 5 && response.ok; i++) response = await gateway.ask("/health");
  expect(response.headers.get("retry-after")).toBe("1");
  expect(await codeOf(response)).toEqual([429, "rate-limited"]);
  expect((await gateway.ask("/health", undefined, { authorization: `Bearer ${KEY}` })).status).toBe(200);
  const wrong = await gateway.ask("/health", undefined, { authorization: "Bearer nobody-has-this-key" });
  expect(await codeOf(wrong)).toEqual([401, "unauthorized"]);
});

test("with API_WRITE=keys, submitting requires an API key, but reading does not", async () => {
  const closed = await startTestGateway({ API_KEYS: `app=${KEY}`, API_WRITE: "keys" });
  onTestFinished(closed.close);
  const path = `/tables/${closed.table.room}`;
  expect(await codeOf(await closed.ask(`${path}/transactions`, { text: "a" }))).toEqual([401, "unauthorized"]);
  const submitted = await closed.ask(`${path}/transactions`, { text: "a" }, { authorization: `Bearer ${KEY}` });
  expect([submitted.status, (await closed.ask(path)).status]).toEqual([202, 200]);
});

test("the OpenAPI document lists the endpoints for transactions, the block stream, readiness and limits", async () => {
  const { paths } = (await (
    await gateway.ask("/openapi.json", undefined, { authorization: `Bearer ${KEY}` })
  ).json()) as {
    readonly paths: Readonly<Record<string, object>>;
  };
  expect(Object.keys(paths)).toEqual(
    expect.arrayContaining(["/tables/{table}/transactions", "/tables/{table}/stream/blocks", "/ready", "/limits"]),
  );
});

test("the OpenAPI document gives the envelope's tag at exactly the reads that return payloads", async () => {
  const response = await gateway.ask("/openapi.json", undefined, { authorization: `Bearer ${KEY}` });
  const { paths, components } = await response.json();
  const hasPayload = (part: unknown): boolean =>
    [...JSON.stringify(part).matchAll(/(?:schemas\/|JSON of the schema )(\w+)/g)].some(
      ([, name = ""]) => name === "Transaction" || hasPayload(components.schemas[name]),
    );
  const reads = Object.values<{ get?: { description?: string } }>(paths).flatMap(({ get }) => get ?? []);
  const warning = reads.filter(({ description }) => description?.includes("ff72742f7365616c65642d74782f7631"));
  expect(warning).not.toEqual([]);
  expect(warning).toEqual(reads.filter(hasPayload));
});
