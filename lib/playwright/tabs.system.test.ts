import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { requestJson } from "@/extras/devnet/control";
import { createTable, untilServed } from "./tabs";

test("the requests of the fixture and of a devnet avoid the test's fetch, and ask MSW to pass them", async () => {
  vi.stubGlobal("fetch", () => Promise.reject(new Error("the proxy cannot reach loopback")));
  onTestFinished(() => void vi.unstubAllGlobals());
  const accepted: unknown[] = [];
  const server = createServer(({ url, headers }, response) => {
    accepted.push(headers.accept);
    response.writeHead(url === "/api/rooms" ? 201 : 200, { connection: "close" }).end("{}");
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await createTable(origin);
  await untilServed(origin, "code", {});
  await requestJson(origin);
  expect(accepted).toEqual(Array(3).fill(expect.stringContaining("msw/passthrough")));
});
