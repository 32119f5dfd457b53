/** The front over real connections, with our own routes behind it in the place of Next. */
import { once } from "node:events";
import {
  Agent,
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
  request as send,
} from "node:http";
import { connect, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { parse } from "@/lib/network/signaling/fields";
import { problemSchema } from "@/lib/network/signaling/problem";
import { closeServer, listenLocally } from "@/lib/network/testing/loopback";
import { API_BUCKET, ENDPOINT_COST, REFUSAL_BUCKET } from "@/lib/server/costs";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createRoutes, type Routes } from "@/lib/server/routes";
import { RAW_REQUESTS } from "@/lib/server/testing/rawRequests";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { createFront, type FrontDeps, type Handle } from "./front";

interface Running {
  readonly server: Server;
  readonly port: number;
  /** Requests that came through to the routes. */
  readonly passed: readonly string[];
  /** The responses to pages below /held/, which the test has to end. */
  readonly held: readonly ServerResponse[];
  /** Endless responses that were broken off. */
  readonly cutOff: number;
  /** Writes into a connection; what comes back until it is closed. */
  say(bytes: string): Promise<string>;
  open(): Promise<Socket>;
  stop(): Promise<void>;
}

async function startFront(options: ServerOptions = {}, deps: Partial<FrontDeps> = {}): Promise<Running> {
  const { hub } = startServer();
  const routes = createRoutes(() => hub);
  const passed: string[] = [];
  const held: ServerResponse[] = [];
  let cutOff = 0;
  const handle: Handle = async (request, response) => {
    passed.push(`${request.method} ${request.url}`);
    if (request.url === "/endless") {
      await pipeline(endless(), response).catch(() => cutOff++);
      return;
    }
    if (request.url?.startsWith("/held/")) return void held.push(response);
    await answer(request, response, routes);
  };
  const server = createServer({ ...FRONT_OPTIONS, ...options });
  const receive = createFront(server, { hub, trustsProxy: false, ...deps })(handle);
  server.on("request", (request, response) => void receive(request, response));
  const port = await listenLocally(server);
  const open = async (): Promise<Socket> => {
    const socket = connect(port, "127.0.0.1").on("error", () => undefined);
    await once(socket, "connect");
    return socket;
  };
  return {
    server,
    port,
    passed,
    held,
    get cutOff() {
      return cutOff;
    },
    open,
    async say(bytes) {
      const socket = await open();
      socket.write(Buffer.from(bytes, "latin1"));
      return heard(socket);
    },
    async stop() {
      await closeServer(server);
    },
  };
}

function* endless(): Generator<Buffer> {
  for (;;) yield Buffer.alloc(64 * 1_024);
}

/** What Next does: makes a Request, calls the routes, writes the Response. */
async function answer(request: IncomingMessage, response: ServerResponse, routes: Routes): Promise<void> {
  const url = new URL(request.url ?? "/", "http://table.example");
  const { method = "GET" } = request;
  const body = method === "GET" ? null : new Uint8Array(await buffer(request));
  const headers = Object.entries(request.headers).map(([name, value]): [string, string] => [name, String(value)]);
  const said = await routes(new Request(url, { method, headers, body }));
  response.writeHead(said.status, [...said.headers].flat());
  response.end(await said.text());
}

/** Everything until the connection is closed; a kept-alive one is closed when a whole response is here. */
async function heard(socket: Socket): Promise<string> {
  let text = "";
  socket.on("data", (chunk: Buffer) => {
    text += chunk.toString();
    const [head, body] = text.split("\r\n\r\n");
    const length = Number(/content-length: (\d+)/i.exec(head ?? "")?.[1] ?? Number.NaN);
    if ((body?.length ?? 0) >= length || body?.endsWith("\r\n0") || text.endsWith("0\r\n\r\n")) socket.end();
  });
  await closed(socket);
  return text;
}

/** Being cut off is an end like another. */
const closed = (socket: Socket): Promise<void> =>
  new Promise((done) => {
    if (socket.closed) done();
    else socket.once("close", () => done());
  });

/** The code of the problem document in a response, whose status it repeats. */
function codeIn(answered: string): string {
  expect(answered).toMatch(/\r\ncontent-type: application\/problem\+json\r\n/i);
  const problem = parse(problemSchema, JSON.parse(/\{.*\}/s.exec(answered)?.[0] ?? ""));
  if (!problem.ok) return expect.fail(problem.error.detail);
  expect(answered).toMatch(new RegExp(`^HTTP/1\\.1 ${problem.value.status} `));
  return problem.value.code;
}

let front: Running;
beforeEach(async () => {
  front = await startFront();
});
afterEach(() => front.stop());

const HEALTH = "GET /api/health HTTP/1.1\r\nhost: table.example\r\n\r\n";

/** All that the bucket holds, a third of it at a time: more at once would not be let in (front.ts). */
async function spend({ passed }: Running, socket: Socket, headers = ""): Promise<void> {
  const third = API_BUCKET.burst / 3;
  for (const count of [third, 2 * third, 3 * third]) {
    socket.write(HEALTH.replace("\r\n\r\n", `\r\n${headers}\r\n`).repeat(third));
    await expect.poll(() => passed.length, { timeout: 10_000 }).toBe(count);
  }
}

test.each(["h2c", "websocket", "TLS/1.3"])(
  "an offer to upgrade to %s changes no response, with or without a body",
  async (upgrade) => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const offer = { connection: "Upgrade, HTTP2-Settings", upgrade, "content-type": "application/json" };
    async function statusOf(path: string, body?: string, framing = {}) {
      const options = { agent, host: "127.0.0.1", port: front.port, path, method: body ? "POST" : "GET" };
      const [response] = await once(send({ ...options, headers: { ...offer, ...framing } }).end(body), "response");
      return response.resume().statusCode;
    }
    expect(await statusOf("/api/rooms", '{"seats":4}')).toBe(201);
    expect(await statusOf("/api/rooms", '{"seats":4}', { "transfer-encoding": "chunked" })).toBe(201);
    expect(await statusOf("/api/health")).toBe(200);
  },
);

describe("the front server", () => {
  test.each(RAW_REQUESTS)("refuses a raw request ($what), and keeps serving", async ({ bytes, code }) => {
    const answered = await front.say(bytes);
    if (code === null) expect(answered).not.toMatch(/^HTTP\/1\.1 [25]/);
    else expect(codeIn(answered)).toBe(code);
    expect(await front.say(HEALTH)).toMatch(/^HTTP\/1\.1 200 /);
  });

  test("responds to a browser's malformed URL with an HTML page that reflects no markup", async () => {
    const said = await front.say(
      "GET /r/%E0%A4%A?<b> HTTP/1.1\r\nhost: table.example\r\naccept: text/html,*/*;q=0.8\r\n\r\n",
    );
    expect(said).toMatch(/^HTTP\/1\.1 400 .*\r\ncontent-type: text\/html; charset=utf-8\r\n/is);
    expect(said).toContain("<p>The request is invalid: got a URL path");
    expect(said).not.toContain("<b>");
  });

  test("refuses malformed and oversized requests before they reach a route", async () => {
    const early = RAW_REQUESTS.filter(({ code }) => code === "malformed" || code === "body-too-large" || code === null);
    for (const { bytes } of early.filter((raw) => !/events|seats=/.test(raw.bytes))) await front.say(bytes);
    expect(front.passed).toEqual([]);
  });

  test("returns 404 for the icons that browsers request unprompted, without rendering a page", async () => {
    for (const path of ["/favicon.ico?v=2", "/apple-touch-icon.png", "/apple-touch-icon-120x120-precomposed.png"])
      expect(await front.say(`GET ${path} HTTP/1.1\r\nhost: table.example\r\n\r\n`)).toMatch(/^HTTP\/1\.1 404 /);
    expect(front.passed).toEqual([]);
  });

  test("times out incomplete headers and bodies", async () => {
    const slow = await startFront({ headersTimeout: 200, requestTimeout: 400, connectionsCheckingInterval: 50 });
    const half = "POST /api/rooms HTTP/1.1\r\nhost: table.example\r\n";
    expect(codeIn(await slow.say(half))).toBe("too-slow");
    expect(codeIn(await slow.say(`${half}content-length: 9\r\n\r\n{`))).toBe("too-slow");
    expect(slow.passed).toEqual([]);
    await slow.stop();
  });

  test("keeps a connection that idles between requests for longer than the request timeout", async () => {
    const brief = await startFront({ connectionsCheckingInterval: 20 });
    const inIdleMode = await brief.open();
    let answered = "";
    inIdleMode.on("data", (chunk: Buffer) => {
      answered += chunk.toString();
    });
    inIdleMode.write(HEALTH);
    await expect.poll(() => answered).toMatch(/^HTTP\/1\.1 200 /);
    // Only from now on, because on a busy machine the first request can take longer than this.
    brief.server.headersTimeout = 100;
    brief.server.requestTimeout = 200;
    // Comes later, and is cut off meanwhile.
    expect(codeIn(await brief.say("GET / HTTP/1.1\r\n"))).toBe("too-slow");
    inIdleMode.write(HEALTH);
    await expect.poll(() => answered.match(/HTTP\/1\.1 \d+/g)).toEqual(["HTTP/1.1 200", "HTTP/1.1 200"]);
    inIdleMode.destroy();
    await brief.stop();
  });

  test("aborts a response that the client does not read", async () => {
    const strict = await startFront({}, { stuckMs: 200 });
    // The connection's timeout starts with the request, because on a busy machine the request can take longer than that.
    strict.server.once("connection", (accepted) => {
      const { timeout = 0 } = accepted;
      accepted.setTimeout(0);
      strict.server.once("request", () => accepted.setTimeout(timeout));
    });
    const socket = await strict.open();
    socket.pause();
    socket.write("GET /endless HTTP/1.1\r\nhost: table.example\r\n\r\n");
    await expect.poll(() => strict.cutOff).toBe(1);
    socket.destroy();
    await strict.stop();
  });

  test("rate-limits an address, and closes a connection that pipelines requests over the limit", async () => {
    const socket = await front.open();
    let answered = "";
    socket.on("data", (chunk: Buffer) => {
      answered += chunk.toString();
    });
    await spend(front, socket);
    expect(codeIn(await front.say(HEALTH))).toBe("rate-limited");
    socket.write(HEALTH.repeat(2));
    await closed(socket);
    expect(answered.match(/HTTP\/1\.1 \d+ /g)).toEqual(Array(API_BUCKET.burst).fill("HTTP/1.1 200 "));
  });

  test("delays its errors after repeated non-HTTP input, and serves valid requests meanwhile", async () => {
    const noise = RAW_REQUESTS[0]?.bytes ?? "";
    for (let i = 0; i < REFUSAL_BUCKET.burst; i++) expect(codeIn(await front.say(noise))).toBe("malformed");
    const order: string[] = [];
    // The delay cannot run out while the other request is served, however long that takes.
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const late = front.say(noise).then((answered) => order.push(codeIn(answered)));
    await once(front.server, "clientError");
    expect(await front.say(HEALTH)).toMatch(/^HTTP\/1\.1 200 /);
    order.push("served");
    vi.runOnlyPendingTimers();
    await late;
    expect(order).toEqual(["served", "malformed"]);
  });

  test("refuses pages to an address that has sent too many malformed requests", async () => {
    for (let i = 0; i <= REFUSAL_BUCKET.burst; i++) await front.say(RAW_REQUESTS[0]?.bytes ?? "");
    expect(await front.say(HEALTH.replace("/api/health", "/"))).toMatch(/^HTTP\/1\.1 429 /);
    expect(front.passed).toEqual([]);
  });

  test("still serves pages to an address with many reset or unused connections", async () => {
    const hall = await startFront({ headersTimeout: 500, connectionsCheckingInterval: 50 });
    onTestFinished(hall.stop);
    const errors: unknown[] = [];
    hall.server.on("clientError", ({ code }: NodeJS.ErrnoException) => errors.push(code));
    for (let i = 0; i <= REFUSAL_BUCKET.burst; i++) {
      const [socket] = await Promise.all([hall.open(), once(hall.server, "connection")]);
      if (i % 2 === 0) socket.resetAndDestroy();
      else socket.resume();
    }
    await expect.poll(() => errors.length, { timeout: 10_000 }).toBeGreaterThan(REFUSAL_BUCKET.burst);
    expect(errors).toEqual(expect.arrayContaining(["ECONNRESET", "ERR_HTTP_REQUEST_TIMEOUT"]));
    hall.server.headersTimeout = 10_000;
    await hall.say(HEALTH.replace("/api/health", "/"));
    expect(hall.passed).toEqual(["GET /"]);
  });

  test("refuses connections over the per-address limit", async () => {
    const narrow = await startFront({}, { socketsPerAddressMax: 3 });
    const sockets = await Promise.all(Array.from({ length: 3 }, narrow.open));
    expect(await narrow.say(HEALTH)).toBe("");
    sockets[0]?.destroy();
    await expect.poll(() => narrow.say(HEALTH)).toMatch(/^HTTP\/1\.1 200 /);
    for (const socket of sockets) socket.destroy();
    await narrow.stop();
  });
});

describe("when forwarding requests, the front server", () => {
  test("passes a body on, whether it has a Content-Length or is chunked", async () => {
    const head = "POST /api/rooms HTTP/1.1\r\nhost: table.example\r\ncontent-type: application/json\r\n";
    const body = '{"seats":3}';
    for (const sent of [
      `${head}content-length: ${body.length}\r\n\r\n${body}`,
      `${head}transfer-encoding: chunked\r\n\r\n${[...body].map((c) => `1\r\n${c}\r\n`).join("")}0\r\n\r\n`,
    ])
      expect(await front.say(sent)).toMatch(/^HTTP\/1\.1 201 /);
  });

  test("passes one page request at a time, and API and file requests meanwhile", async () => {
    const behind = await startFront({}, { trustsProxy: true });
    const ask = (path: string, address: string) =>
      behind.say(`GET ${path} HTTP/1.1\r\nhost: table.example\r\nx-forwarded-for: ${address}\r\n\r\n`);
    // The first page keeps its place in the queue, however long the other requests take.
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const pages: Promise<string>[] = [];
    for (const n of [1, 2]) {
      pages.push(ask(`/held/${n}`, `203.0.113.${n}`));
      await once(behind.server, "request");
    }
    expect(await ask("/api/health", "203.0.113.1")).toMatch(/^HTTP\/1\.1 200 /);
    await ask("/stream.js", "203.0.113.1");
    expect(behind.passed).toEqual(["GET /held/1", "GET /api/health", "GET /stream.js"]);
    vi.useRealTimers();
    behind.held[0]?.end();
    await expect.poll(() => behind.passed.at(-1)).toBe("GET /held/2");
    await behind.stop();
    await Promise.all(pages);
  });

  test("trusts only the X-Forwarded values that the nearest proxy added", async () => {
    const behind = await startFront({}, { trustsProxy: true });
    const ask = (...headers: readonly string[]) =>
      behind.say(
        `POST /api/rooms HTTP/1.1\r\nhost: 127.0.0.1:3000\r\n${headers.join("\r\n")}\r\ncontent-length: 2\r\n\r\n{}`,
      );
    const told = ["x-forwarded-host: evil.example, table.example", "x-forwarded-proto: http,https"];
    const address = "x-forwarded-for: 198.51.100.1, 203.0.113.7:51234";
    const made = await ask("origin: https://table.example", ...told, address);
    expect(made).toMatch(/^HTTP\/1\.1 201 [\s\S]*"url":"https:\/\/table\.example\/r\//);
    expect(codeIn(await ask("origin: https://evil.example", ...told, address))).toBe("foreign-origin");
    // Each room costs ten tokens: the port is no way to a full bucket, nor is what the caller said of itself.
    for (let n = 2; n < API_BUCKET.burst / ENDPOINT_COST.rooms; n++)
      await ask(...told, `x-forwarded-for: 198.51.100.${n}, 203.0.113.7:${50_000 + n}`);
    expect(codeIn(await ask(...told, "x-forwarded-for: 203.0.113.7"))).toBe("rate-limited");
    await behind.stop();
  });

  test("adds the configured HSTS header only for HTTPS, also on error responses", async () => {
    const behind = await startFront({}, { trustsProxy: true, hsts: "max-age=300" });
    const ask = (proto: string, path: string) =>
      behind.say(`GET ${path} HTTP/1.1\r\nhost: table.example\r\nx-forwarded-proto: ${proto}\r\n\r\n`);
    for (const path of ["/api/health", "/%ff"]) {
      expect(await ask("https", path)).toMatch(/\r\nstrict-transport-security: max-age=300\r\n/i);
      expect(await ask("http", path)).not.toMatch(/strict-transport-security/i);
    }
    await behind.stop();
  });

  test("ignores X-Forwarded-For if no proxy is trusted", async () => {
    const socket = await front.open();
    await spend(front, socket, "x-forwarded-for: 203.0.113.9\r\n");
    expect(codeIn(await front.say(HEALTH))).toBe("rate-limited");
    socket.destroy();
  });
});
