/** The real front and the real gateway process pass connections back and forth, and a client notices nothing. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { headOf } from "@/extras/gateway/testing/sockets";
import { listenLocally } from "@/lib/network/testing/loopback";
import { createFront } from "@/lib/server/front/front";
import { CALLS_BEFORE_LOAN } from "@/lib/server/front/lender";
import { CLIENT_HEADER } from "@/lib/server/http/gatewayLink";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { type GatewayKeeper, keepGateway } from "./keepGateway";

const PATIENCE = { timeout: 60_000, interval: 5 };
const HEALTH = headOf("GET /health");
const PAGE = "GET / HTTP/1.1\r\nhost: table.example\r\n\r\n";
const RPC_TABLE = "AAAAAAAA";
const KEY = "0123456789abcdef";
/** A second loopback address shows whose address the web server sees. macOS has only one. */
const CLIENT = process.platform === "linux" ? "127.0.0.2" : "127.0.0.1";

const folder = mkdtempSync(join(tmpdir(), "roundtable-loans-"));
const web = createServer(FRONT_OPTIONS);
/** The web server's end of each connection, by the client's port. */
const accepted = new Map<number | undefined, Socket>();
let keeper: GatewayKeeper;
let port: number;

interface Client {
  readonly socket: Socket;
  readonly atServer: Socket;
  /** Sends the bytes, and resolves to the next `count` responses. */
  ask(bytes: string, count?: number): Promise<string[]>;
}

async function open(): Promise<Client> {
  const socket = connect({ port, host: "127.0.0.1", localAddress: CLIENT, noDelay: true }).on("error", () => undefined);
  onTestFinished(() => void socket.destroy());
  let received = "";
  socket.setEncoding("latin1").on("data", (text) => {
    received += text;
  });
  await once(socket, "connect");
  const atServer = await vi.waitUntil(() => accepted.get(socket.localPort), PATIENCE);
  accepted.delete(socket.localPort);
  function take(): string | undefined {
    const headBytes = received.indexOf("\r\n\r\n") + 4;
    const bytes = headBytes + Number(/content-length: (\d+)/i.exec(received.slice(0, headBytes))?.[1]);
    if (!(received.length >= bytes)) return undefined;
    const response = received.slice(0, bytes);
    received = received.slice(bytes);
    return response;
  }
  async function ask(bytes: string, count = 1): Promise<string[]> {
    socket.write(bytes);
    const responses: string[] = [];
    while (responses.length < count) responses.push(await vi.waitUntil(take, PATIENCE));
    return responses;
  }
  return { socket, atServer, ask };
}

const statusesOf = (responses: readonly string[]): number[] => responses.map((text) => Number(text.slice(9, 12)));

/** Makes enough calls for a loan, and checks that the web server does not read the next one. */
async function lend(client: Client): Promise<Client> {
  for (let i = 0; i < CALLS_BEFORE_LOAN; i++) await client.ask(HEALTH);
  const { bytesRead } = client.atServer;
  expect(statusesOf(await client.ask(HEALTH))).toEqual([200]);
  expect(client.atServer.bytesRead).toBe(bytesRead);
  return client;
}

const untilReturned = ({ atServer }: Client) => vi.waitUntil(() => !atServer.isPaused(), PATIENCE);

describe.skipIf(process.platform === "win32")("a client's connection to the web server", () => {
  beforeAll(async () => {
    const { hub } = startServer();
    const receive = createFront(web, { hub, trustsProxy: false, rpcTable: RPC_TABLE })(
      async ({ headers }, response) => void response.end(`page for ${headers["x-forwarded-for"]}`),
    );
    web.on("request", (request, response) => void receive(request, response));
    web.on("connection", (socket) => accepted.set(socket.remotePort, socket));
    port = await listenLocally(web);
    const env = { ...process.env, GATEWAY_PORT: "0", DATABASE_URL: "", API_KEYS: `app=${KEY}`, LOG_LEVEL: "warn" };
    const settings = { keys: new Map([[KEY, "app"]]) };
    keeper = keepGateway(`http://127.0.0.1:${port}`, folder, settings, async () => [], { env, output: process.stdout });
    hub.gateway = keeper;
    await vi.waitUntil(() => keeper.place, PATIENCE);
  }, PATIENCE.timeout);

  afterAll(async () => {
    await keeper.end();
    web.closeAllConnections();
    web.close();
    rmSync(folder, { recursive: true, force: true });
  }, PATIENCE.timeout);

  test("is handed to the gateway after repeated API calls, handed back for a page request, and handed over again", async () => {
    const client = await lend(await open());
    expect((await client.ask(PAGE))[0]).toMatch(new RegExp(`page for ${CLIENT}$`));
    await untilReturned(client);
    await lend(client);
  });

  test("is handed to the gateway after repeated calls to a devnet's /rpc, and later calls are still routed to the devnet's table", async () => {
    const client = await open();
    const call =
      "POST /rpc HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: 2\r\n\r\n{}";
    for (let i = 0; i < CALLS_BEFORE_LOAN; i++) await client.ask(call);
    const { bytesRead } = client.atServer;
    expect((await client.ask(call))[0]).toContain(RPC_TABLE);
    expect([client.atServer.bytesRead, client.atServer.isPaused()]).toEqual([bytesRead, true]);
  });

  test("keeps pipelined and half-sent requests intact and in order when handed to the gateway and back", async () => {
    const client = await open();
    const [start, rest] = [HEALTH.slice(0, 20), HEALTH.slice(20)];
    await client.ask(HEALTH + start);
    for (let i = 0; i < 2 * CALLS_BEFORE_LOAN; i++) expect(statusesOf(await client.ask(rest + start))).toEqual([200]);
    await client.ask(rest + PAGE, 2);
    await lend(client);
    const responses = await client.ask(HEALTH + PAGE + headOf("GET /nothing") + start, 3);
    expect([statusesOf(responses), responses[1]]).toEqual([[200, 200, 404], expect.stringContaining("page for")]);
    expect(statusesOf(await client.ask(rest))).toEqual([200]);
    await untilReturned(client);
  });

  test("delivers a large upload that is the first request after the handover to the gateway", async () => {
    const client = await open();
    for (let i = 0; i < CALLS_BEFORE_LOAN; i++) await client.ask(HEALTH);
    const upload = `POST /api/moments HTTP/1.1\r\nhost: a\r\ncontent-length: 200000\r\n\r\n${"x".repeat(200_000)}`;
    expect(statusesOf(await client.ask(upload + HEALTH, 2))).toEqual([200, 200]);
  });

  test.each([
    ["to /metrics", "GET /metrics HTTP/1.1\r\nhost: a\r\n\r\n", "page for"],
    ["to /../../metrics", headOf("GET /../../metrics"), "not normalized"],
    ["with a forged X-Forwarded-For", PAGE.replace("\r\n", "\r\nx-forwarded-for: 192.0.2.1\r\n"), `page for ${CLIENT}`],
    [
      "with a forged internal client header",
      PAGE.replace("\r\n", `\r\n${CLIENT_HEADER}: guess 192.0.2.1\r\n`),
      `page for ${CLIENT}`,
    ],
    ["with an unknown Expect header", headOf("GET /health", { expect: "x" }), "unsupported Expect"],
    ["with an unknown API key", headOf("GET /health", { authorization: "Bearer x" }), "unknown API key"],
  ])(
    "is handed back by the gateway, and gets the usual response, if it sends a request %s",
    async (_what, request, expected) => {
      const [before] = await (await open()).ask(request);
      const client = await lend(await open());
      expect([before, ...(await client.ask(request))]).toEqual(Array(2).fill(expect.stringContaining(expected)));
      await untilReturned(client);
    },
  );

  test.each([{ "user-agent": "Mozilla/5.0" }, { "x-forwarded-for": "192.0.2.1" }])(
    "is not handed to the gateway if a header shows that the client is a browser or proxy: %o",
    async (headers) => {
      const client = await open();
      const request = headOf("GET /health", headers);
      for (let i = 0; i < 2 * CALLS_BEFORE_LOAN; i++) await client.ask(request);
      expect(client.atServer.bytesRead).toBe(2 * CALLS_BEFORE_LOAN * request.length);
    },
  );

  test("still gets responses to HTTP/2 and WebSocket upgrade requests after it is handed to the gateway", async () => {
    const client = await lend(await open());
    const offer = headOf("GET /health", { connection: "upgrade", upgrade: "h2c" });
    const handshake = headOf("GET /tables/7QK4MZ2X/rpc", { connection: "upgrade", upgrade: "websocket" });
    expect(statusesOf([...(await client.ask(offer)), ...(await client.ask(handshake))])).toEqual([200, 404]);
  });

  test.each([
    ["a client without an Origin header", ""],
    ["a client with an Origin header", "origin: http://localhost\r\n"],
  ])(
    "that was handed to the gateway is routed to the devnet's table when %s opens a WebSocket at /rpc",
    async (_what, more) => {
      const handshake = `GET /rpc HTTP/1.1\r\nhost: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n${more}\r\n`;
      // This gateway serves no table, so it refuses the handshake, and names the table that it has looked for.
      expect((await (await lend(await open())).ask(handshake))[0]).toContain(RPC_TABLE);
    },
  );

  test.each([
    ["headers-too-large", headOf("GET /health", { cookie: "a".repeat(20_000) })],
    ["malformed", "not HTTP\r\n\r\n"],
  ])(
    "gets the error '%s' and is closed, if it sends a bad request after a handover to the gateway",
    async (code, request) => {
      const { socket, atServer } = await lend(await open());
      socket.write(request);
      const [[response]] = await Promise.all([once(socket, "data"), once(atServer, "close")]);
      expect(response).toContain(`"code":"${code}"`);
    },
  );

  test("that was handed to the gateway also keeps its socket in the web server's process, until the client disconnects", async () => {
    const { socket, atServer } = await lend(await open());
    expect(atServer.destroyed).toBe(false);
    socket.end();
    await once(atServer, "close");
  });

  test("is closed if the gateway crashes while holding it, and other connections get 503 until the gateway is back", async () => {
    vi.spyOn(console, "error").mockReturnValue();
    const { socket } = await lend(await open());
    const other = await open();
    process.kill(keeper.pid ?? Number.NaN, "SIGKILL");
    await once(socket, "close");
    expect((await other.ask(HEALTH))[0]).toMatch(/^HTTP\/1.1 503.*gateway-down/s);
    await vi.waitUntil(() => keeper.place, PATIENCE);
    await other.ask(PAGE);
    await lend(other);
  });
});
