/** A table's socket, as the SDK uses it in a browser, and as a client that breaks its rules does. */
import { once } from "node:events";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { type Served, serveOverSockets, WAYS } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { createClient } from "@/extras/sdk/client";
import { decodePiece, END } from "@/lib/base/socketReads";

const KEY = "a-key-of-this-test-0123456789";
const PATIENT = { timeout: 30_000 };
const { fetch } = globalThis;

let gateway: TestGateway;
let served: Served;
beforeAll(async () => {
  gateway = await startTestGateway({ API_KEYS: `shop=${KEY}` });
  served = await serveOverSockets(gateway);
});
afterAll(async () => {
  served.close();
  await gateway.close();
});

let fetched: string[];
let page: EventTarget;
beforeEach(() => {
  [fetched, page] = [[], new EventTarget()];
  vi.stubGlobal("location", { origin: "http://127.0.0.1" });
  vi.stubGlobal("WebSocket", WebSocket);
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => fetched.push(url) && fetch(url, init));
});
afterEach(() => {
  page.dispatchEvent(new Event("pagehide"));
  vi.unstubAllGlobals();
});

const clientAt = (port: number) =>
  createClient({ url: `http://127.0.0.1:${port}`, table: gateway.table.room, key: KEY });

/** Watches, pays, and resolves when both the receipt and the watch have the payment. */
async function watchAndPay(port: number, text: string, between = async (): Promise<void> => undefined): Promise<void> {
  const client = clientAt(port);
  const seen: string[] = [];
  const stop = client.watchBlocks({ from: 1, onBlock: ({ txIds }) => void seen.push(...txIds) });
  await between();
  const { id } = await client.submit(text);
  expect((await client.waitForReceipt({ id })).txId).toBe(id);
  await expect.poll(() => seen.filter((each) => each === id), PATIENT).toEqual([id]);
  stop();
}

const untilStreams = (count: number) => expect.poll(served.openStreams, PATIENT).toBe(count);

test.each(WAYS)(
  "through the %s, a browser's watch and wait hold no HTTP request, and a stopped watch frees its stream",
  async (way) => {
    await watchAndPay(served.ports[way], `pay over the ${way}`, () => untilStreams(1));
    expect(fetched.filter((url) => /stream\/|wait=/.test(url))).toEqual([]);
    await untilStreams(0);
  },
);

test("a watch goes on after its page was hidden for Back", async () => {
  await watchAndPay(served.ports.gateway, "pay after Back", async () => {
    await untilStreams(1);
    page.dispatchEvent(new Event("pagehide"));
  });
});

test("a browser that cannot open the socket polls, and holds no HTTP request either", async () => {
  vi.stubGlobal(
    "WebSocket",
    class extends WebSocket {
      constructor(url: string) {
        super(url.replace(/socket$/, "refused"));
        this.on("error", () => undefined);
      }
    },
  );
  await watchAndPay(served.ports["web server"], "pay without a socket");
  expect(fetched.filter((url) => /stream\/|wait=/.test(url))).toEqual([]);
});

function connect(headers = {}): WebSocket {
  const socket = new WebSocket(`ws://127.0.0.1:${served.ports.gateway}/api/v1/tables/${gateway.table.room}/socket`, {
    headers,
  });
  socket.binaryType = "arraybuffer";
  onTestFinished(() => socket.terminate());
  return socket;
}

test("each request's key is checked, and a response ends with its own piece", async () => {
  const socket = connect();
  const statuses: number[] = [];
  socket.on("message", (data) => statuses.push(decodePiece(data as ArrayBuffer).status));
  await once(socket, "open");
  socket.send(JSON.stringify({ id: 1, path: `transactions/${"ab".repeat(32)}`, key: "wrong" }));
  await expect.poll(() => statuses, PATIENT).toEqual([401, END]);
});

test("a page of an unlisted site gets no socket", async () => {
  const [error] = await once(connect({ origin: "https://other.example" }), "error");
  expect(error.message).toContain("403");
});

test.each(["{", '{"id":1,"path":"../other/head"}', '{"id":-1}'])("the message %s closes the socket", async (text) => {
  const socket = connect();
  await once(socket, "open");
  socket.send(text);
  expect((await once(socket, "close"))[0]).toBe(1008);
});

test("a socket with more than 512 open requests is closed", async () => {
  const socket = connect({ "x-forwarded-for": "192.0.2.1" });
  await once(socket, "open");
  const path = `transactions/${"ab".repeat(32)}?wait=final`;
  for (let id = 0; id <= 512; id++) socket.send(JSON.stringify({ id, path }));
  expect((await once(socket, "close"))[0]).toBe(1008);
});
