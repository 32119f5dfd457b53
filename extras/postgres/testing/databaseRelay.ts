/** A TCP relay on loopback in front of a test's Postgres, which fails as networks and connection poolers do. */
import { connect, createServer, type Socket } from "node:net";
import { listenLocally } from "@/lib/network/testing/loopback";

export interface DatabaseRelay {
  readonly port: number;
  /**
   * `silent`: connections stay open and carry nothing, those made so far for good. `deaf`: notifications are dropped, as
   * by a pooler in transaction mode; this needs connections without TLS.
   */
  set(mode: "open" | "silent" | "deaf"): void;
  close(): void;
}

const NOTIFICATION = "A".charCodeAt(0);

export async function startRelay(to: number): Promise<DatabaseRelay> {
  const clients = new Set<Socket>();
  const silenced = new WeakSet<Socket>();
  let mode: Parameters<DatabaseRelay["set"]>[0] = "open";
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    clients.add(near);
    if (mode === "silent") silenced.add(near);
    const far = connect({ port: to, host: "127.0.0.1", noDelay: true });
    const response = (message: Buffer): void => {
      if (!silenced.has(near) && !(mode === "deaf" && message[0] === NOTIFICATION)) near.write(message);
    };
    near.on("data", (bytes) => silenced.has(near) || far.write(bytes));
    far.on("data", byMessage(response));
    for (const event of ["error", "end", "close"]) near.on(event, () => far.destroy());
    far.on("error", () => undefined).on("close", () => silenced.has(near) || near.end());
  });
  const port = await listenLocally(server);
  return {
    port,
    set(next) {
      mode = next;
      if (next === "silent") for (const client of clients) silenced.add(client);
    },
    close() {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

/** A message of the server is a type byte, and a length of four bytes that counts itself. */
function byMessage(take: (message: Buffer) => void): (bytes: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (bytes) => {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= 5 && rest.length > rest.readUInt32BE(1)) {
      const length = 1 + rest.readUInt32BE(1);
      take(rest.subarray(0, length));
      rest = rest.subarray(length);
    }
  };
}
