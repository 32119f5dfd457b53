/** Readers that stall hold a bounded amount of memory, which they lose when another request of theirs needs it. */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { blocksSchema } from "@/extras/gateway/schemas";
import { headOf, type Served, sendRaw, serveOverSockets, WAYS } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { createApp } from "./app";
import { createLimits } from "./limits";
import { createMemory, MEMORY_LIMITS, type MemoryLimits } from "./memory";

/** Room for one list of all blocks, about 1.2 MB, but not for two. */
const SHARE = 2_000_000;
const LIMITS: MemoryLimits = { ...MEMORY_LIMITS, bytes: { total: 4 * SHARE, perClient: SHARE, waitingPerClient: 8 } };
const PATIENT = { timeout: 30_000 };
const [LIST, STREAM] = ["/blocks?count=256&bodies=1", "/stream/blocks?from=1&bodies=1"];

let gateway: TestGateway;
let at: string;
beforeAll(async () => {
  gateway = await startTestGateway({ TRUST_PROXY: "1" });
  at = `/tables/${gateway.table.room}`;
  const transactions = Array.from({ length: 10 }, (_, i) => ({ text: `${i}`.padEnd(60_000) }));
  await gateway.emit("/transactions/batch?wait=final", { transactions });
});
afterAll(() => gateway.close());
afterEach(() => void vi.useRealTimers());

/** Without sockets, whose buffers would take in what a reader leaves. */
function open(memoryLimits: MemoryLimits) {
  const limits = createLimits(gateway.deps.settings, () => 0, createMemory(memoryLimits));
  const app = createApp({ ...gateway.deps, limits });
  const ask = async (client: string, path: string, method = "GET") =>
    app.request(`/api/v1${at}${path}`, { method, headers: { "x-forwarded-for": client } });
  async function stall(client: string, path: string) {
    const reader = (await ask(client, path)).body?.getReader();
    await reader?.read();
    return () => reader?.cancel();
  }
  return { ask, stall, limits, used: () => limits.memory.responses.used };
}

describe.each([LIST, STREAM])("a client that stops reading the response to %s", (path) => {
  test("is refused further large responses while other clients are served, and its memory is freed when it disconnects", async () => {
    const { ask, stall, used } = open({ ...LIMITS, waitMs: 50, stalledMs: 600_000 });
    const leave = await stall("192.0.2.1", path);
    const held = used();
    expect(held).toBeGreaterThan(SHARE / 2);
    expect(await (await ask("192.0.2.1", LIST)).json()).toMatchObject({ code: "busy", retryable: true });
    expect([(await ask("192.0.2.1", "/head")).status, (await ask("192.0.2.1", LIST, "HEAD")).status]).toEqual([
      200, 200,
    ]);
    const { blocks } = blocksSchema.parse(await (await ask("192.0.2.2", LIST)).json());
    expect([blocks.flatMap(({ body }) => body).length, used()]).toEqual([10, held]);
    await leave();
    expect(used()).toBe(0);
  });

  test("has that response aborted when its next request needs the memory", async () => {
    const { ask, stall, used, limits } = open({ ...LIMITS, waitMs: 30_000, stalledMs: 20 });
    await stall("192.0.2.1", path);
    expect(blocksSchema.parse(await (await ask("192.0.2.1", LIST)).json()).next).toBeGreaterThan(1);
    expect([used(), limits.open]).toEqual([0, 0]);
  });
});

test("a burst of read requests does not block the event loop until all are answered", async () => {
  const { ask } = open(LIMITS);
  let answered = 0;
  const reads = Array.from({ length: 40 }, () => ask("192.0.2.1", "/head").finally(() => answered++));
  await Promise.race(reads);
  await new Promise((resolve) => setImmediate(resolve));
  expect(answered).toBeLessThan(20);
  expect(new Set((await Promise.all(reads)).map(({ status }) => status))).toEqual(new Set([200]));
});

test("a live event stream is closed and its memory freed when its client falls too far behind", async () => {
  const { ask, used, limits } = open(LIMITS);
  const event = gateway.network.hosts[0]?.tracer.events.find(({ type }) => type === "final");
  const subscribed = vi.spyOn(gateway.table.observer, "on");
  const response = await ask("192.0.2.1", "/stream/live?types=final,final");
  expect(subscribed).toHaveBeenCalledOnce();
  const happen = (times: number): void => {
    for (let i = 0; i < times; i++) if (event !== undefined) subscribed.mock.lastCall?.[1](event);
  };
  happen(500);
  expect(used()).toBeGreaterThan(0);
  happen(501);
  expect([used(), await response.text(), limits.open]).toEqual([0, "", 0]);
});

describe.each(WAYS)("through the %s", (way) => {
  let served: Served;
  beforeAll(async () => {
    served = await serveOverSockets(gateway, LIMITS);
  });
  afterAll(() => served.close());

  test("clients that disconnect with pipelined requests outstanding leave no reserved memory and no open stream", async () => {
    const requests = [LIST, LIST, LIST, STREAM, STREAM].map((path) => headOf(`GET ${at}${path}`));
    const sockets = [requests.slice(3), requests.slice(3), requests].map((some) =>
      sendRaw(served.ports[way], some.join("")),
    );
    await expect.poll(() => served.openStreams() >= 2, PATIENT).toBe(true);
    for (const socket of sockets) socket.destroy();
    const { responses, builds } = served.memory;
    await expect.poll(() => [responses.used, builds.used, served.openStreams()], PATIENT).toEqual([0, 0, 0]);
  });
});

test("a stream that starts at a far future height gets keep-alive pings while lower blocks keep arriving", async () => {
  const reader = (await open(LIMITS).ask("192.0.2.1", "/stream/blocks?from=999999")).body?.getReader();
  const [block] = (await gateway.table.observer.ask({ type: "blocks", from: 1 })).blocks;
  if (!block?.body) throw new Error("the table has no block");
  gateway.network.stop();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const next = reader?.read();
  for (let second = 0; second <= 15; second++) {
    await vi.advanceTimersByTimeAsync(1_000);
    gateway.table.grown.emit({ ...block, body: block.body });
  }
  expect(new TextDecoder().decode((await next)?.value)).toBe("event: ping\ndata: \n\n");
  await reader?.cancel();
});
