/**
 * The program of apiServer.ts. It has the API and the rate limits of `npm start`. It prints its origin, and exits when its
 * standard input closes.
 */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { ok } from "@/lib/base/result";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { serveApi } from "@/lib/server/front/api";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createHub, sweep } from "@/lib/server/hub";
import { createRoutes } from "@/lib/server/routes";

const hub = createHub({
  now: () => performance.now(),
  dateMs: Date.now,
  random: (bytes) => crypto.getRandomValues(new Uint8Array(bytes)),
  checks: createSignalChecks(crypto.subtle),
  iceServers: ok([]),
});
setInterval(() => sweep(hub), 1_000);

const routes = createRoutes(() => hub);
const server = createServer(FRONT_OPTIONS);
const receive = createFront(server, { hub, trustsProxy: false })((request, response) =>
  serveApi(routes, request, response),
);
server.on("request", (request, response) => void receive(request, response));
server.listen({ port: 0, host: "127.0.0.1" });
await once(server, "listening");

process.stdin.resume().on("end", () => process.exit());
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
