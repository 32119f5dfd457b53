import { once } from "node:events";
import { get } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { assert } from "@/lib/base/assert";
import { freePorts } from "@/lib/network/testing/freePorts";
import { serveMonitor } from "./monitorServer";

test.each([
  ["localhost", 200],
  ["127.0.0.1:9100", 200],
  ["host.docker.internal:9100", 200],
  ["host.containers.internal:9100", 200],
  ["host.docker.internal.rebound.example", 403],
  ["rebound.example", 403],
  ["localhost.rebound.example", 403],
])("on loopback, the metrics port answers the Host %s with %i", async (host, status) => {
  const [port = 0] = await freePorts(1);
  const metrics = { contentType: "text/plain", read: async () => "" };
  const server = await serveMonitor({ host: "127.0.0.1", port }, metrics, () => null);
  assert(server.ok, "the port is free");
  onTestFinished(() => server.value.close());
  const [response] = await once(get(`${server.value.url}/metrics`, { headers: { host } }), "response");
  expect(response.statusCode).toBe(status);
});
