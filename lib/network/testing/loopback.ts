/** Test support: starts and stops a server on loopback. */
import { once } from "node:events";
import type { Server as HttpServer } from "node:http";
import type { AddressInfo, Server } from "node:net";

/** Listens on a port that the system chooses, and returns it. */
export async function listenLocally(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Also ends the open connections. */
export async function closeServer(server: HttpServer): Promise<void> {
  server.close().closeAllConnections();
  await once(server, "close");
}
