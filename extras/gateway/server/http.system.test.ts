/** What proxies, caches and HTTP libraries rely on (RFC 9110, 9111, 9112), at the gateway and through the web server. */
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { headOf, type Served, sendRaw, serveOverSockets, WAYS } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { BATCH_BYTES_MAX, BODY_BYTES_MAX } from "./submitRoutes";

const KEY = "0123456789abcdef";
const SITE = "https://app.example";
const BASIC = `Basic ${btoa("ada:lemons")}`;

let gateway: TestGateway;
let served: Served;
let at: string;
let block: string;
beforeAll(async () => {
  gateway = await startTestGateway({ API_KEYS: `app=${KEY}`, API_ORIGINS: SITE });
  served = await serveOverSockets(gateway);
  at = `/tables/${gateway.table.room}`;
  block = `/tables/${gateway.network.table.networkId}/blocks/1`;
  await gateway.emit("/transactions?wait=final", { text: "first" });
});
afterAll(async () => {
  served.close();
  await gateway.close();
});

const statusesIn = (responses: string): readonly number[] =>
  Array.from(responses.matchAll(/HTTP\/1\.1 (\d+) /g), ([, status]) => Number(status));

describe.each(WAYS)("the %s", (way) => {
  const ask = (path: string, init: RequestInit = {}) =>
    fetch(`http://127.0.0.1:${served.ports[way]}/api/v1${path}`, init);
  const headersOf = async (path: string, headers: Record<string, string> = {}) =>
    Object.fromEntries((await ask(path, { headers })).headers);
  const exchange = (bytes: string): Promise<string> => text(sendRaw(served.ports[way], bytes));
  const CLOSE = { connection: "close" };

  test.each([
    ["", "the Host header is missing"],
    ["host: table.example\r\nexpect: more\r\n", "unsupported Expect header"],
  ])("refuses the headers %j with a problem document", async (headers, detail) => {
    const response = await exchange(`GET /api/v1/health HTTP/1.1\r\n${headers}connection: close\r\n\r\n`);
    expect(statusesIn(response)).toEqual([400]);
    expect(response).toContain(detail);
  });

  test("refuses a body that is too large, and serves the next client", async () => {
    for (let turn = 0; turn < 5; turn++) {
      const large = await ask(`${at}/transactions`, { method: "POST", body: "x".repeat(BODY_BYTES_MAX + 1) });
      const small = await ask(`${at}/transactions`, { method: "POST", body: `{"text":"${way} ${turn}"}` });
      expect([large.status, (await large.json()).code, small.status]).toEqual([413, "body-too-large", 202]);
    }
  });

  test.each(["content-length", "chunks"])(
    "delivers its 413 response to a client that sends a whole oversized body before reading (framing: %s)",
    async (framing) => {
      const body = "x".repeat(2 * BATCH_BYTES_MAX);
      const line = `POST ${at}/transactions/batch`;
      const socket = sendRaw(
        served.ports[way],
        framing === "chunks"
          ? `${headOf(line, { "transfer-encoding": "chunked", ...CLOSE })}${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`
          : headOf(line, { "content-length": body.length, ...CLOSE }) + body,
      );
      await once(socket, "drain");
      expect(await text(socket)).toMatch(/^HTTP\/1.1 413 .*"body-too-large"/is);
    },
  );

  test("sends 100 Continue only if the announced body is within the size limit", async () => {
    const body = `{"text":"expected by the ${way}"}`;
    const expecting = (length: number) =>
      headOf(`POST ${at}/transactions`, { expect: "100-continue", "content-length": length, ...CLOSE });
    expect(statusesIn(await exchange(expecting(BODY_BYTES_MAX + 1)))).toEqual([413]);
    const socket = sendRaw(served.ports[way], expecting(body.length));
    await once(socket, "readable");
    socket.write(body);
    expect(statusesIn(await text(socket))).toEqual([100, 202]);
  });

  test.each([
    ["transactions", "application/octet-stream"],
    ["transactions", "application/json"],
    ["transactions/batch", "application/json"],
  ])("refuses a gzip-encoded body at /%s with the content type %s", async (path, type) => {
    const headers = { "content-type": type, "content-encoding": "gzip" };
    const response = await ask(`${at}/${path}`, { method: "POST", headers, body: gzipSync('{"text":"packed"}') });
    expect([response.status, response.headers.get("accept-encoding")]).toEqual([415, "identity"]);
  });

  test("refuses a request with `Transfer-Encoding: gzip, chunked`", async () => {
    const headers = { "content-type": "application/octet-stream", "transfer-encoding": "gzip, chunked", ...CLOSE };
    const request = `${headOf(`POST ${at}/transactions`, headers)}2\r\nab\r\n0\r\n\r\n`;
    expect(statusesIn(await exchange(request))).toEqual([400]);
  });

  test("accepts a Content-Type with parameters, and `Content-Encoding: identity`", async () => {
    const submit = async (type: string, body: string) => {
      const headers = { "content-type": type, "content-encoding": "identity" };
      return (await (await ask(`${at}/transactions`, { method: "POST", headers, body })).json()).id;
    };
    const id = await submit("application/json; charset=UTF-8", '{"text":"grüße"}');
    expect(id).toHaveLength(64);
    expect(await submit("Application/Octet-Stream; charset=binary", "grüße")).toBe(id);
  });

  test("ignores a proxy's Basic credentials, still checks X-API-Key, and answers an unknown key with a Bearer challenge", async () => {
    const statusWith = async (headers: Record<string, string>) => (await ask(`${at}/head`, { headers })).status;
    expect(await statusWith({ authorization: BASIC })).toBe(200);
    expect(await statusWith({ authorization: BASIC, "x-api-key": KEY })).toBe(200);
    expect(await statusWith({ authorization: BASIC, "x-api-key": "unknown" })).toBe(401);
    expect((await headersOf("/health", { authorization: "Bearer unknown" }))["www-authenticate"]).toMatch(/^Bearer /);
  });

  test("marks responses and errors as no-store", async () => {
    const moving = ["", "/head", "/blocks", "/headers", "/blocks/1", "/seats", `/transactions/${"0".repeat(64)}`];
    const errors = [`${block}000000`, "/nothing", "/tables/ZZZZZZZZ"];
    for (const path of [...moving.map((each) => at + each), ...errors, "/health", "/ready"])
      expect((await headersOf(path))["cache-control"], path).toBe("no-store");
    expect(await headersOf(block)).toMatchObject({ "cache-control": "no-store", vary: "Origin" });
    expect(await headersOf(block, { origin: SITE })).toMatchObject({ vary: "Origin" });
  });

  test("answers HEAD with the Content-Length of GET, and sends an Allow header for OPTIONS and unsupported methods", async () => {
    const head = await ask(block, { method: "HEAD" });
    expect(Number(head.headers.get("content-length"))).toBe((await (await ask(block)).text()).length);
    const allowed = async (method: string, path: string) => {
      const { status, headers } = await ask(path, { method });
      return [status, headers.get("allow"), headers.get("content-type")];
    };
    expect(await allowed("OPTIONS", `${at}/transactions`)).toEqual([204, "POST, OPTIONS", null]);
    expect(await allowed("PUT", `${at}/head`)).toEqual([405, "GET, HEAD, OPTIONS", "application/problem+json"]);
    for (const method of ["GET", "PUT"])
      expect(await allowed(method, `${at}/transactions/batch`)).toEqual([
        405,
        "POST, OPTIONS",
        "application/problem+json",
      ]);
    const refused = await ask(`${at}/head`, { method: "DELETE", headers: { origin: SITE } });
    expect([refused.headers.get("access-control-allow-origin"), (await refused.json()).status]).toEqual([SITE, 405]);
  });

  test("accepts a CORS preflight request and a submission from an origin in API_ORIGINS", async () => {
    const headers = { origin: SITE };
    const preflight = await ask(`${at}/transactions`, { method: "OPTIONS", headers });
    const submitted = await ask(`${at}/transactions`, { method: "POST", headers, body: `{"text":"site, ${way}"}` });
    expect([preflight.status, submitted.status]).toEqual([204, 202]);
    expect(preflight.headers.get("access-control-allow-methods")).toContain("POST");
    for (const response of [preflight, submitted])
      expect(Object.fromEntries(response.headers)).toMatchObject({
        "access-control-allow-origin": SITE,
        "x-content-type-options": "nosniff",
        vary: response === preflight ? "Origin, Access-Control-Request-Headers" : "Origin",
      });
  });

  test("sends a program's submission none of the headers for browsers", async () => {
    const { status, headers } = await ask(`${at}/transactions`, { method: "POST", body: `{"text":"program, ${way}"}` });
    expect([status, headers.get("cache-control"), headers.get("permissions-policy")]).toEqual([202, "no-store", null]);
  });

  test("sends Retry-After with a 503", async () => {
    expect((await headersOf(`/ready?table=${gateway.table.room}`))["retry-after"]).toBe("1");
  });

  test("answers OPTIONS, which is HAProxy's default check, with 503 while it is not ready", async () => {
    const statusOf = async (path: string, headers = {}) => (await ask(path, { method: "OPTIONS", headers })).status;
    const unready = `/ready?table=${gateway.table.room}`;
    expect(await statusOf(unready)).toBe(503);
    expect(await statusOf(unready, { origin: SITE })).toBe(204);
  });

  test("answers HTTP/1.0 requests without chunked encoding", async () => {
    const response = await exchange(headOf(`GET ${at}/head`, {}, "1.0"));
    expect(JSON.parse(response.split("\r\n\r\n")[1] ?? "")).toHaveProperty("certificate");
    const stream = sendRaw(served.ports[way], headOf(`GET ${at}/stream/blocks?from=1`, {}, "1.0"));
    let seen = "";
    for await (const chunk of stream) {
      seen += chunk;
      if (seen.includes("data: ")) break;
    }
    expect(seen).toMatch(/x-accel-buffering: no.*\r\n\r\nid: 1\ndata: /is);
  });

  test("does not execute a request that is smuggled in the body of a GET", async () => {
    const body = `{"text":"hidden from the ${way}"}`;
    const inner = headOf(`POST ${at}/transactions`, { "content-length": body.length }) + body;
    const head = headOf("GET /health", { "transfer-encoding": "chunked", ...CLOSE });
    await exchange(`${head}${inner.length.toString(16)}\r\n${inner}\r\n0\r\n\r\n`);
    expect(await (await ask(`${at}/transactions`, { method: "POST", body })).json()).toMatchObject({
      duplicate: false,
    });
  });

  test("accepts pipelined submissions in their order", async () => {
    const bodies = [`{"text":"long, ${way}"}`.padEnd(600_000), `{"text":"short, ${way}"}`];
    const requests = bodies.map(
      (body, i) =>
        headOf(`POST ${at}/transactions?wait=final`, { "content-length": body.length, ...(i ? CLOSE : {}) }) + body,
    );
    const places = (await exchange(requests.join(""))).matchAll(/"final","height":\d+,"index":(\d+)/g);
    const [first, second] = Array.from(places, ([, index]) => Number(index));
    expect(second).toBe(Number(first) + 1);
  });
});

test("the web server strips the headers listed in the Connection header, and accepts an absolute URL as the request target", async () => {
  const port = served.ports["web server"];
  const named = headOf("GET /health", { connection: "close, x-api-key", "x-api-key": "unknown" });
  const absolute = headOf("GET /health", { connection: "close" }).replace("/api", "http://table.example/api");
  for (const request of [named, absolute]) expect(statusesIn(await text(sendRaw(port, request)))).toEqual([200]);
});

test.each<readonly [string, number, string]>([
  ["/%61pi/v1/%74ables/CODE/%74ransactions", 202, "a.example"],
  ["http://table.example/api/v1/tables/CODE/x/../transactions", 202, "a.example"],
  ["/api/v1/tables/CODE/transactions/", 404, "a.example"],
  ["/api/v1/tables/CODE/transactions%2Fbatch", 404, "a.example"],
  ["/api/v1/tables/CODE/%2574ransactions", 404, "a.example"],
  ["/api/v1/tables/CODE/x/%2e%2e/transactions", 400, "a.example"],
  ["/api/v1/tables/CODE\\transactions", 400, "a.example"],
  ["ftp://table.example/api/v1/tables/CODE/transactions", 400, "a.example"],
  ["/api/v1/tables/CODE/transactions", 400, "a/b"],
])(
  "an unusual URL or Host header is normalized or refused: POST %s gets %i with the Host %s",
  async (url, status, host) => {
    const body = JSON.stringify({ text: url });
    const line = `POST ${url.replace("CODE", gateway.table.room.toLowerCase())} HTTP/1.1`;
    const head = `${line}\r\nhost: ${host}\r\nconnection: close\r\ncontent-length: ${body.length}\r\n\r\n`;
    expect(statusesIn(await text(sendRaw(served.ports.gateway, head + body)))).toEqual([status]);
  },
);
