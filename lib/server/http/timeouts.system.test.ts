/** The server and its clients share this thread, so a test decides exactly what the server has read when it stalls. */
import { once } from "node:events";
import { createServer, type RequestListener, type ServerOptions } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { respondToClientError } from "./refusals";
import { FRONT_OPTIONS, STUCK_MS } from "./serverOptions";
import { repeatAfterReading, watchClients } from "./timeouts";

const BRIEF = { headersTimeout: 50, requestTimeout: 100, connectionsCheckingInterval: 10 };
/** Long enough for the check that follows a timeout. */
const CHECKED_MS = 1_300;
const LINE = "POST / HTTP/1.1\r\nhost: table.example\r\nconnection: close\r\n";
const headOf = (bytes: number): string => `${LINE}content-length: ${bytes}\r\n\r\n`;
const respond: RequestListener = (request, response) => request.resume().on("end", () => response.end());

async function open(options: ServerOptions = BRIEF, listener = respond, stuckMs = STUCK_MS, hasLongTimeouts = false) {
  const server = createServer({ ...FRONT_OPTIONS, ...options }, listener).listen(0, "127.0.0.1");
  watchClients(server, respondToClientError, stuckMs, hasLongTimeouts);
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  onTestFinished(() => void server.close().closeAllConnections());
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  const status = text(client).then((response) => response.split(" ")[1]);
  return { server, client, accepted: accepted as Socket, status, timedOut: once(server, "clientError") };
}

/** Blocks the thread in such a way that Node then runs its timers before it reads. */
async function stall(ms: number, before: () => void): Promise<void> {
  await nextTurn();
  before();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

describe("a request does not time out", () => {
  test("if its client was busy between connecting and writing", async () => {
    const { client, status, timedOut } = await open();
    await timedOut;
    await sleep(CHECKED_MS);
    client.write(headOf(0));
    expect(await status).toBe("200");
  });

  test("if the server has left the new connection unread", async () => {
    const { client, accepted, status, timedOut } = await open();
    accepted.pause();
    client.write(headOf(0));
    await timedOut;
    accepted.resume();
    expect(await status).toBe("200");
  });

  test("if the server has stalled while the body arrived", async () => {
    const late: RequestListener = (_, response) => setTimeout(() => response.end(), 2 * CHECKED_MS);
    const { server, client, status, timedOut } = await open(BRIEF, late);
    client.write(headOf(2));
    await once(server, "request");
    await stall(200, () => client.write("{}"));
    await timedOut;
    expect(await status).toBe("200");
  });

  test("if backpressure from the server delays the request's body", async () => {
    const bytes = 1024 * 1024;
    const { client, status } = await open(BRIEF, (...exchange) => setTimeout(respond, 2 * CHECKED_MS, ...exchange));
    client.write(headOf(bytes) + "x".repeat(bytes));
    expect(await status).toBe("200");
  });

  test("if it is a WebSocket upgrade whose last header arrives while the server's event loop is blocked", async () => {
    const { server, client, accepted, status } = await open();
    server.on("upgrade", (_, socket) => setTimeout(() => socket.end("HTTP/1.1 101 \r\n\r\n"), 2 * CHECKED_MS));
    client.write("GET /rpc HTTP/1.1\r\nhost: table.example\r\nconnection: upgrade\r\n");
    while (accepted.bytesRead === 0) await nextTurn();
    await stall(200, () => client.write("upgrade: websocket\r\n\r\n"));
    expect(await status).toBe("101");
  });

  test.each([0, 1024 * 1024])(
    "if a server without a response deadline reads the %i-byte body only after the socket timeout",
    async (bytes) => {
      const late: RequestListener = (request, response) => {
        request.socket.setTimeout(200);
        setTimeout(respond, CHECKED_MS, request, response);
      };
      const { client, status } = await open({}, late, STUCK_MS, true);
      client.write(headOf(bytes) + "x".repeat(bytes));
      expect(await status).toBe("200");
    },
  );

  test("if the server has stalled for longer than the socket timeout", async () => {
    const { client, accepted, status } = await open({});
    await stall(200, () => {
      accepted.setTimeout(100);
      client.write(headOf(0));
    });
    expect(await status).toBe("200");
  });
});

test.each([
  ["headers", `${LINE}x-slow: `],
  ["body", headOf(1_000_000)],
])("a client that is silent and then trickles its %s is refused", async (_, start) => {
  const { client, status, timedOut } = await open();
  await timedOut;
  client.write(start);
  const trickle = setInterval(() => client.writable && client.write("x"), 100);
  onTestFinished(() => clearInterval(trickle));
  expect(await status).toBe("408");
});

test("a connection that stays silent is closed without a response", async () => {
  const { status } = await open(BRIEF, respond, 2_000);
  expect(await status).toBeUndefined();
});

test("after the event loop was blocked, pending socket data is read before timeouts are checked", async () => {
  const { client, accepted } = await open({});
  const seen = await new Promise((resolve) => {
    void stall(100, () => {
      const checks = repeatAfterReading(10, () => resolve(accepted.bytesRead));
      onTestFinished(checks.stop);
      client.write(LINE);
    });
  });
  expect(seen).toBe(LINE.length);
});
