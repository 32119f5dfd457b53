/** The doors of the API: whatever comes in, a refusal is a problem document with a stable code, and never a 500. */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { parse } from "@/lib/network/signaling/fields";
import { BODY_BYTES_MAX, type RoomSnapshot } from "@/lib/network/signaling/messages";
import { problemSchema } from "@/lib/network/signaling/problem";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { addressOf, CHARGED_HEADER, receiptOf } from "@/lib/server/http/exchange";
import { ROOMS_MAX } from "@/lib/server/rooms/memoryRooms";
import { ENDPOINT_COST, type Endpoint } from "./costs";
import { createRoutes } from "./routes";
import { NOT_JSON } from "./testing/rawRequests";
import { type Server, START_MS, startServer, streamId } from "./testing/serverFixtures";

let server: Server;
let ada: Person;
beforeAll(async () => {
  ada = await createPerson("Ada");
});
beforeEach(() => {
  server = startServer();
});

/** [status, code] of a problem; the document itself is checked. */
async function problemIn(response: Response): Promise<[number, string]> {
  expect(response.headers.get("content-type")).toBe("application/problem+json");
  const problem = parse(problemSchema, await response.json());
  if (!problem.ok) return expect.fail(problem.error.detail);
  expect(problem.value.status).toBe(response.status);
  expect(problem.value.type).toBe(`urn:roundtable:problem:${problem.value.code}`);
  return [response.status, problem.value.code];
}

describe("POST /api/rooms", () => {
  test("returns a room code, a URL for joining and the secret that allows starting the table", async () => {
    const response = await server.ask("rooms", { name: "Logic 101", seats: 7, preset: "fast" });
    expect(response.status).toBe(201);
    const { code, url, starter } = await response.json();
    expect(code).toMatch(/^[0-9A-HJKMNP-TV-Z]{8}$/);
    expect(url).toBe(`http://table.example/r/${code}`);
    expect(starter).toMatch(/^[0-9a-f]{32}$/);
    const room = await server.tell<RoomSnapshot>("room", undefined, { code });
    expect(room).toMatchObject({ code, name: "Logic 101", seatsMax: 7, phase: "open", params: { roundMs: 1_000 } });
    expect(JSON.stringify(room)).not.toContain(starter);
  });

  test.each([
    ["rt.example:8443", "https", "https://rt.example:8443"],
    ["rt.example, rt.example", "https, https", "https://rt.example"],
    ["evil.example,rt.example", "http,https", "https://rt.example"],
    ["rt.example", "https,http", "http://rt.example"],
    ["rt.example, ", "", "http://table.example"],
  ])("builds the table's URL from the nearest proxy's headers: host %j, scheme %j", async (...said) => {
    const [host, scheme, origin] = said;
    const headers = { "x-forwarded-host": host, "x-forwarded-proto": scheme, origin };
    const { url, code } = await server.tell<{ url: string; code: string }>("rooms", {}, { headers });
    expect(url).toBe(`${origin}/r/${code}`);
  });

  test("overrides the default consensus parameters with those in the request", async () => {
    const { code } = await server.room({
      seats: 2,
      params: { roundMs: 5_000, maxDriftMs: 500 },
      delegation: "whitepaper",
    });
    const { params } = await server.tell<RoomSnapshot>("room", undefined, { code });
    expect(params).toMatchObject({ roundMs: 5_000, clearingMs: 200, maxDriftMs: 500, delegation: "whitepaper" });
  });

  test.each<[string, unknown, string]>([
    [
      "parameters whose waits before a proposal exceed ¾ of the round timeout",
      { params: { clearingMs: 1_400 } },
      "bad-parameter",
    ],
    ["whitepaper delegation for one seat (P4)", { seats: 1, delegation: "whitepaper" }, "bad-parameter"],
    ["a parameter out of range", { params: { roundMs: 1 } }, "malformed"],
    ["a name of 41 characters", { name: "é".repeat(41) }, "malformed"],
  ])("refuses %s", async (_what, body, code) => {
    expect(await problemIn(await server.ask("rooms", body))).toEqual([400, code]);
  });

  test("evicts the room that has been empty longest at the room limit", async () => {
    const first = await server.room();
    await server.join(first.code, streamId(1), await ada.presence(first.code));
    server.pass(1);
    const second = await server.room();
    for (let made = 2; made <= ROOMS_MAX; made++) {
      const headers = { "x-forwarded-for": `10.0.${made >> 8}.${made & 255}` };
      await server.ask("rooms", {}, { headers });
    }
    expect(server.hub.rooms.size).toBe(ROOMS_MAX);
    expect(server.hub.rooms.get(first.code)).toBeDefined();
    expect(server.hub.rooms.get(second.code)).toBeUndefined();
  });
});

const nested = (depth: number, open: string, close: string) => open.repeat(depth) + close.repeat(depth);

/** Bodies that nobody means well with. */
const CORPUS: readonly (readonly [string, string | Uint8Array])[] = [
  ["an empty body", ""],
  ["no JSON", "{"],
  ["null", "null"],
  ["a number", "1"],
  ["a string", '"x"'],
  ["a list", "[]"],
  ["deep lists", nested(30_000, "[", "]")],
  ["deep objects", nested(10_000, '{"a":', "}").replace(":}", ":1}")],
  ["deeply nested messages", `{"stream":"${streamId(1)}","messages":${nested(20_000, "[", "]")}}`],
  ["a huge number", '{"seats":1e999,"stream":1e999,"presence":1e999,"messages":1e999}'],
  ["a long number", `{"seats":${"9".repeat(5_000)}}`],
  ["a __proto__ key", '{"__proto__":{"seats":1},"stream":1}'],
  ["a constructor key", '{"constructor":{"prototype":{"x":1}}}'],
  ["wrong types", '{"seats":"4","name":[],"stream":{},"presence":[],"messages":{"length":1}}'],
  ["a lone surrogate", '{"name":"\\ud800"}'],
  ["invalid UTF-8", new Uint8Array([0x7b, 0x22, 0xff, 0xfe, 0x22, 0x3a, 0x31, 0x7d])],
  ["an overlong UTF-8 spelling", new Uint8Array([0x22, 0xc0, 0xaf, 0x22])],
  ["a byte-order mark alone", new Uint8Array([0xef, 0xbb, 0xbf])],
  ["a body of NUL bytes", new Uint8Array(100)],
  ["many fields", JSON.stringify(Object.fromEntries(Array.from({ length: 4_000 }, (_, i) => [`f${i}`, i])))],
  ["a message of an unknown type", `{"stream":"${streamId(1)}","messages":[{"type":"toString"}]}`],
];

describe.each<Endpoint>(["rooms", "join", "signal"])("POST %s", (endpoint) => {
  test.each(CORPUS)("refuses %s", async (_what, body) => {
    const { code } = await server.room();
    expect(await problemIn(await server.ask(endpoint, body, { code }))).toEqual([400, "malformed"]);
  });

  test.each(NOT_JSON)("refuses JSON with %s", async (_what, body) => {
    const { code } = await server.room();
    expect(await problemIn(await server.ask(endpoint, body, { code }))).toEqual([400, "malformed"]);
  });

  test("refuses a body over 64 KiB, with or without a Content-Length", async () => {
    const body = `"${"x".repeat(BODY_BYTES_MAX)}"`;
    expect(await problemIn(await server.ask(endpoint, body))).toEqual([413, "body-too-large"]);
    const headers = { "content-length": "1e9" };
    expect(await problemIn(await server.ask(endpoint, "{}", { headers }))).toEqual([413, "body-too-large"]);
  });

  test.each(["https://evil.example", "null", "http://table.example:81", "not a url"])(
    "refuses the origin %s",
    async (origin) => {
      expect(await problemIn(await server.ask(endpoint, {}, { headers: { origin } }))).toEqual([403, "foreign-origin"]);
    },
  );
});

test("a same-origin request is accepted", async () => {
  const headers = { origin: "http://table.example" };
  expect((await server.ask("rooms", {}, { headers })).status).toBe(201);
});

describe("every endpoint", () => {
  const others: readonly (readonly [Endpoint, string])[] = [
    ["rooms", "GET"],
    ["room", "POST"],
    ["join", "GET"],
    ["signal", "GET"],
    ["alive", "GET"],
    ["events", "POST"],
    ["health", "POST"],
  ];
  test.each(others)("%s responds to %s with 405 and an Allow header", async (endpoint, method) => {
    const response = await server.ask(endpoint, method === "GET" ? undefined : {});
    expect(response.headers.get("allow")).toBe(method === "GET" ? "POST, OPTIONS" : "GET, HEAD, OPTIONS");
    expect(await problemIn(response)).toEqual([405, "method-not-allowed"]);
  });

  const ask = (method: string, path: string) =>
    createRoutes(() => server.hub)(new Request(`http://table.example${path}`, { method }));

  test.each([
    ["/api/rooms", "POST, OPTIONS"],
    ["/api/rooms/ABCD2345", "GET, HEAD, OPTIONS"],
    ["/api/rooms/ABCD2345/join?x", "POST, OPTIONS"],
    ["/api/rooms/ABCD2345/offers", "GET, POST, HEAD, OPTIONS"],
    ["/api/moments/abc", "GET, HEAD, OPTIONS"],
    ["/api/remotes/abc", "GET, POST, HEAD, OPTIONS"],
  ])("%s lists its methods in the response to OPTIONS", async (path, allow) => {
    const response = await ask("OPTIONS", path);
    expect([response.status, response.headers.get("allow")]).toEqual([204, allow]);
  });

  test.each([
    "/api/else",
    "/api/rooms/",
    "/api/rooms//join",
    "/api/rooms/ABCD2345/else",
    "/api/health/x",
    "/api/remotes",
  ])("%s is no endpoint, whatever the method", async (path) => {
    for (const method of ["GET", "POST", "OPTIONS", "PROPFIND"])
      expect(await problemIn(await ask(method, path))).toEqual([404, "unknown-endpoint"]);
  });

  test("returns 429 to an IP address that has used up its 1,200 rate-limit tokens, until they refill", async () => {
    const headers = { "x-forwarded-for": "203.0.113.7" };
    const ask = () => server.ask("health", undefined, { headers });
    for (let asked = 0; asked < 1_200; asked++) expect((await ask()).status).toBe(200);
    const refused = await ask();
    expect(refused.headers.get("retry-after")).toBe("1");
    expect(await problemIn(refused)).toEqual([429, "rate-limited"]);
    expect((await server.ask("health", undefined, { headers: { "x-forwarded-for": "203.0.113.8" } })).status).toBe(200);
    server.pass(1_000);
    expect((await ask()).status).toBe(200);
  });
});

describe("a request that the HTTP server in front of Next.js has already charged to the rate limit", () => {
  const headers = (tokens: number, pass = server.hub.pass) => ({
    "x-forwarded-for": "203.0.113.7",
    [CHARGED_HEADER]: receiptOf(pass, tokens),
  });
  /** How many rooms the address gets at once. */
  const rooms = async (given: Record<string, string>): Promise<number> => {
    for (let made = 0; made < 130; made++)
      if ((await server.ask("rooms", {}, { headers: given })).status !== 201) return made;
    return 130;
  };

  test("is not charged again by the route", async () => expect(await rooms(headers(ENDPOINT_COST.rooms))).toBe(130));
  test("is charged the rest if the route costs more", async () => expect(await rooms(headers(0))).toBe(120));
  test("is charged in full if the header that says so has a wrong secret", async () =>
    expect(await rooms(headers(ENDPOINT_COST.rooms, "0".repeat(32)))).toBe(120));
});

describe("a room that does not exist", () => {
  test.each(["ZZZZZZZZ", "__proto__", "abcd", "constructor"])(
    "gives 404 unknown-room for the room code %j",
    async (code) => {
      expect(await problemIn(await server.ask("room", undefined, { code }))).toEqual([404, "unknown-room"]);
      const message = { stream: streamId(1), messages: [{ type: "leave", session: ada.session }] };
      expect(await problemIn(await server.ask("signal", message, { code }))).toEqual([404, "unknown-room"]);
    },
  );

  test("can't be joined", async () => {
    const presence = await ada.presence("ZZZZZZZZ", { issuedAtMs: START_MS });
    expect(await problemIn(await server.join("ZZZZZZZZ", streamId(1), presence))).toEqual([404, "unknown-room"]);
  });
});

describe("GET /api/health", () => {
  test("reports the numbers of rooms, streams and sessions", async () => {
    const { code } = await server.room();
    await server.join(code, streamId(1), await ada.presence(code));
    const { boot } = server.hub;
    const counts = { rooms: 1, streams: 1, streamsOpen: 0, sessions: 1 };
    expect(await server.tell("health", undefined)).toEqual({ status: "ok", boot, ...counts });
  });

  test.each([
    ["unwritable", "degraded"],
    ["full", "degraded"],
    ["ok", "ok"],
  ] as const)("reports a gateway's disk that is %s as %s", async (disk, status) => {
    server.hub.gateway = { place: null, knows: () => false, serve: async () => undefined, disk: () => disk };
    expect(await server.tell("health", undefined)).toMatchObject({ status, disk });
  });

  test("returns 503 if ICE_SERVERS is invalid, and so does a join", async () => {
    server = startServer({ iceServers: "stun.example" });
    expect(await problemIn(await server.ask("health"))).toEqual([503, "misconfigured"]);
    const { code } = await server.room();
    const response = await server.join(code, streamId(1), await ada.presence(code));
    expect(await problemIn(response)).toEqual([503, "misconfigured"]);
  });
});

test.each([
  ["203.0.113.7", "203.0.113.7"],
  ["10.0.0.1, 203.0.113.7", "203.0.113.7"],
  ["203.0.113.9, 203.0.113.7:51234", "203.0.113.7"],
  ["::ffff:203.0.113.7", "203.0.113.7"],
  ["[::ffff:203.0.113.7]:51234", "203.0.113.7"],
  ["2001:db8:1:2:3:4:5:6", "2001:db8:1:2"],
  ["2001:db8::6", "2001:db8:0:0"],
  ["[2001:db8::6]", "2001:db8:0:0"],
  ["203.0.113.9, [2001:db8::6]:443", "2001:db8:0:0"],
  ["::1", "0:0:0:0"],
  ["", ""],
])("with X-Forwarded-For %j, the rate limiter takes the client's address to be %j", (header, address) => {
  const request = new Request("http://table.example", { headers: { "x-forwarded-for": header } });
  expect(addressOf(request)).toBe(address);
});
