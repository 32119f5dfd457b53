import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { createHostCheck, DECLARE_PROXY } from "./local";

test("a port on loopback accepts the name that its operator has told it to listen on", async () => {
  const server = createServer();
  onTestFinished(() => void server.close());
  const check = createHostCheck(server, DECLARE_PROXY, "Workstation");
  await once(server.listen(0, "127.0.0.1"), "listening");
  expect(check({ headers: { host: "workstation:3001" } })).toBeUndefined();
  expect(check({ headers: { host: "workstation.rebound.example:3001" } })).toMatchObject({ code: "foreign-origin" });
});

test("a port on loopback accepts a container's names for its host, and its refusal of another name gives the remedy", async () => {
  const server = createServer();
  onTestFinished(() => void server.close());
  const check = createHostCheck(server, DECLARE_PROXY);
  await once(server.listen(0, "127.0.0.1"), "listening");
  for (const name of ["host.rancher-desktop", "gateway.rancher-desktop", "gateway.docker", "host.lima"])
    expect(check({ headers: { host: `${name}.internal:3000` } }), name).toBeUndefined();
  expect(check({ headers: { host: "host.rancher-desktop.internal.example" } })?.detail).toContain("TRUST_PROXY=1");
});
