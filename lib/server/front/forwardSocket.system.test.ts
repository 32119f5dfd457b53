import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { CLIENT_HEADER } from "@/lib/server/http/gatewayLink";
import { forwardSocket } from "./forwardSocket";

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test("a WebSocket upgrade proxied to a gateway keeps Authorization and Origin, but not Trailer or a forged client address", async () => {
  const gateway = createServer();
  const place = { host: "127.0.0.1", port: await portOf(gateway), pass: "pass" };
  const front = createServer().on("upgrade", (request, socket, head) =>
    forwardSocket(place, "client", { request, socket, head }),
  );
  const kept = { connection: "upgrade", upgrade: "websocket", authorization: "Bearer key", origin: "https://app.test" };
  const headers = Object.entries({ ...kept, host: "front", trailer: "x", [CLIENT_HEADER]: "forged" });
  const client = connect(await portOf(front), "127.0.0.1").resume();
  client.write(`GET / HTTP/1.1\r\n${headers.map(([name, value]) => `${name}: ${value}\r\n`).join("")}\r\n`);
  const [request, socket] = await once(gateway, "upgrade");
  socket.destroy();
  expect(request.headers).toEqual({ ...kept, host: "front", [CLIENT_HEADER]: "pass client" });
  await once(client, "close");
});
