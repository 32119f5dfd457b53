/** Test support: ports for programs that listen later, that restart, or that must be found absent. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";

/**
 * Below the ranges from which systems assign ports. A port of those ranges can go to any other test that listens on port 0
 * or connects, as soon as it is free.
 */
const RANGE = [20_000, 32_768] as const;

/** Different ports that were free on loopback a moment ago. */
export async function freePorts(count: number): Promise<number[]> {
  const held = new Map<number, Server>();
  while (held.size < count) {
    const port = randomInt(...RANGE);
    const server = createServer().listen(port, "127.0.0.1");
    await once(server, "listening").then(
      () => held.set(port, server),
      (fault: NodeJS.ErrnoException) => {
        // Windows gives EACCES for the ports that it has reserved.
        if (fault.code !== "EADDRINUSE" && fault.code !== "EACCES") throw fault;
      },
    );
  }
  await Promise.all(Array.from(held.values(), (server) => once(server.close(), "close")));
  return [...held.keys()];
}
