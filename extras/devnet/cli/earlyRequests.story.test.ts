import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { holdEarlyRequests } from "./earlyRequests";
import { SPARED_QUERY } from "./keepFaults";

async function open(waitMsMax = 60_000) {
  const server = createServer(FRONT_OPTIONS, (request, response) => request.pipe(response)).listen(0, "127.0.0.1");
  const early = holdEarlyRequests(server, { heldMax: 1, waitMsMax });
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = async (path: string) => (await fetch(`http://${host}${path}`, { method: "POST", body: "echo" })).text();
  return { early, host, post };
}

test.each([
  ["the devnet is ready", "/", "open", "echo"],
  ["the devnet is ready", "/api/v1/tables", "open", "echo"],
  ["the devnet is ready", "/api/devnet", "open", "echo"],
  ["the L1 is ready", "/api/v1/l1", "openL1", "echo"],
  ["the start is aborted", "/rpc", "close", "ended before it was ready"],
] as const)(
  "while a devnet starts, a request waits until %s (path %s), or is refused if too many are waiting",
  async (_, path, step, want) => {
    const { early, post } = await open();
    const responses = [post(path), post(path)];
    expect(await Promise.race(responses)).toContain("still starting");
    await early[step]();
    expect(await Promise.all(responses)).toContainEqual(expect.stringContaining(want));
  },
);

test("if a devnet starts too slowly, its internal requests are served, and other requests get a still-starting error", async () => {
  const { host, post } = await open(20);
  expect([await post("/api/rooms"), await post(`/rpc${SPARED_QUERY}`)]).toEqual(["echo", "echo"]);
  expect(await post("/")).toContain("still starting");
  await expect(once(new WebSocket(`ws://${host}`), "open")).rejects.toThrow("503");
});
