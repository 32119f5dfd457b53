/**
 * The web server process for `npm run chaos -- servers`. It runs the code of `npm start` without the pages, STUN and the
 * gateway, so it needs no build. It ends with its parent process.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { connectDatabase } from "@/extras/postgres/rooms/connect";
import { serveApi } from "@/lib/server/front/api";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { routes, theHub } from "@/lib/server/instance";

const port = process.env.PORT ?? "0";
const complain = (what: string): void => console.error(`port ${port}: ${what}`);

const database = await connectDatabase(process.env.DATABASE_URL ?? "", "00000000", complain);
const server = createServer(FRONT_OPTIONS);
// Trusts X-Forwarded-For, so that each client has its own address, as behind a load balancer.
const receive = createFront(server, { hub: theHub(database), trustsProxy: true })((request, response) =>
  serveApi(routes, request, response),
);
server.on("request", (request, response) => void receive(request, response));
server.listen({ port: Number(port), host: "127.0.0.1", backlog: 4_096 });
await once(server, "listening");

process.on("disconnect", () => process.exit());
console.log(`port ${(server.address() as AddressInfo).port}`);
