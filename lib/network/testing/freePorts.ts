/**
 * Test support: ports for programs that listen later, that restart, or that must be found absent. Such a port is unused for
 * seconds, so tests in other processes must not choose it meanwhile. A process therefore reserves a block of ports by
 * listening on the block's first port until it exits, and returns each of the other ports once.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";

/**
 * Below the ranges from which systems assign ports. A port of those ranges can go to any other test that listens on port 0
 * or connects, as soon as it is free.
 */
const BLOCKS = { from: 20_000, count: 399, ports: 32 };

const reserved: number[] = [];

/** Different ports that are free on loopback, and that no other call returns while this process runs. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = await nextReserved();
    const server = await listenIfFree(port);
    if (server === null) continue;
    await once(server.close(), "close");
    ports.push(port);
  }
  return ports;
}

async function nextReserved(): Promise<number> {
  for (;;) {
    const port = reserved.pop();
    if (port !== undefined) return port;
    const first = BLOCKS.from + BLOCKS.ports * randomInt(BLOCKS.count);
    if ((await listenIfFree(first))?.unref()) for (let at = 1; at < BLOCKS.ports; at++) reserved.push(first + at);
  }
}

function listenIfFree(port: number): Promise<Server | null> {
  const server = createServer().listen(port, "127.0.0.1");
  return once(server, "listening").then(
    () => server,
    (error: NodeJS.ErrnoException) => {
      // Windows gives EACCES for the ports that it has reserved.
      if (error.code !== "EADDRINUSE" && error.code !== "EACCES") throw error;
      return null;
    },
  );
}
