/** A gateway that stops answers what it has taken, and names the transactions that are not final. */
import { once } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import type { HeadlessEvent } from "@/extras/headless/events";
import { decodePiece, END } from "@/lib/base/socketReads";
import { listen } from "./server/server";
import { stopServing } from "./stopping";
import { startTestGateway } from "./testing/testGateway";

async function setUp() {
  const gateway = await startTestGateway();
  onTestFinished(gateway.close);
  const { deps, table } = gateway;
  const server = await listen({ ...deps, settings: { ...deps.settings, host: "127.0.0.1", port: 0 } });
  const told: HeadlessEvent[] = [];
  const tables = { ...deps.tables, close: table.close };
  const url = `${server.url}/tables/${table.room}`;
  return {
    network: gateway.network,
    table,
    builds: deps.limits.memory.builds,
    told,
    url,
    submit: (text: string) =>
      fetch(`${url}/transactions?wait=final`, { method: "POST", body: JSON.stringify({ text }) }),
    accepted: () => new Promise((resolve) => table.submissions.add(resolve)),
    stop: () =>
      stopServing({ server, memory: deps.limits.memory, tables, emit: (_room, event) => told.push(event) }, 3_000),
  };
}

test("a submission that is open at the stop gets its receipt, and streams end cleanly", async () => {
  const { url, told, submit, accepted, stop } = await setUp();
  const streams = await Promise.all(["blocks", "live"].map((name) => fetch(`${url}/stream/${name}`)));
  const read = Promise.all(streams.map((stream) => stream.text()));
  const open = submit("pay 1");
  await accepted();
  await stop();
  const result = await (await open).json();
  expect(result).toMatchObject({ type: "final", receipt: expect.anything() });
  expect((await read)[0]).toContain(result.id);
  expect(told).toEqual([]);
});

test("a transaction that does not become final is answered as pending and named, and new ones are told to retry", async () => {
  const { network, told, submit, accepted, stop } = await setUp();
  for (const other of [1, 2, 3]) network.cut(0, other);
  const open = submit("pay 1");
  await accepted();
  const stopped = stop();
  const late = await submit("pay 2");
  expect([late.status, late.headers.get("connection")]).toEqual([503, "close"]);
  expect(await late.json()).toMatchObject({ code: "not-ready", retryable: true });
  await stopped;
  const { id, type } = await (await open).json();
  expect(type).toBe("pending");
  expect(told).toEqual([{ event: "warning", code: "pending", detail: expect.stringContaining(id) }]);
});

test("a request that waits for a transaction is answered with the transaction's state", async () => {
  const { table, url, stop } = await setUp();
  const id = "0".repeat(64);
  const add = vi.spyOn(table.waiters, "add");
  const held = fetch(`${url}/transactions/${id}?wait=final`);
  await vi.waitUntil(() => add.mock.calls.length > 0, 10_000);
  await stop();
  expect(await (await held).json()).toEqual({ id, type: "unknown" });
});

test("on a table's socket, a held request is answered, a stream ends, and the socket closes with 1012", async () => {
  const { table, url, stop } = await setUp();
  const add = vi.spyOn(table.waiters, "add");
  const socket = new WebSocket(`${url.replace("http", "ws")}/socket`);
  socket.binaryType = "arraybuffer";
  const statuses: number[][] = [[], []];
  socket.on("message", (data) => {
    const { id, status } = decodePiece(data as ArrayBuffer);
    statuses[id]?.push(status);
  });
  await once(socket, "open");
  for (const [id, path] of ["stream/blocks", `transactions/${"0".repeat(64)}?wait=final`].entries())
    socket.send(JSON.stringify({ id, path }));
  await vi.waitUntil(() => add.mock.calls.length > 0, 10_000);
  const [[code]] = await Promise.all([once(socket, "close"), stop()]);
  expect([code, ...statuses.map((each) => each.slice(-2))]).toEqual([1012, [200, END], [200, END]]);
});

test("requests that still wait for their turn are answered: a submission as pending, and a read with a 503", async () => {
  const { builds, url, submit, stop } = await setUp();
  builds.tryTake("another client", 1)?.resize(100);
  const take = vi.spyOn(builds, "take");
  const open = [submit("pay 1"), fetch(`${url}/head`)];
  await vi.waitUntil(() => take.mock.calls.length === 2, 10_000);
  await stop();
  expect(await Promise.all(open.map(async (response) => (await response).json()))).toMatchObject([
    { type: "pending" },
    { code: "not-ready", detail: expect.stringContaining("stopping") },
  ]);
});
