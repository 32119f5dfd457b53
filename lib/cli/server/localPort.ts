/**
 * Detects another program that would receive the requests for a server's local links. A successful `listen` does not rule that out:
 * `localhost` has two addresses, and macOS and Windows let a server on all interfaces share its port with a server on one address.
 */
import { once } from "node:events";
import { createServer } from "node:net";
import { isEveryInterface } from "@/lib/server/http/reach";

const LOOPBACK = ["::1", "127.0.0.1"];

/** Call this before listening on `hostname`. A server on a single IP address needs no check, because its links name that address. */
export async function isTakenLocally(hostname: string, port: number): Promise<boolean> {
  if (port === 0) return false;
  const hosts = isEveryInterface(hostname) ? [...LOOPBACK, "::", "0.0.0.0"] : hostname === "localhost" ? LOOPBACK : [];
  for (const host of hosts) if (await isTaken(host, port)) return true;
  return false;
}

async function isTaken(host: string, port: number): Promise<boolean> {
  const probe = createServer((socket) => socket.destroy());
  try {
    await once(probe.listen(port, host), "listening");
    await once(probe.close(), "close");
    return false;
  } catch (failure) {
    // A machine without IPv6 fails with another code.
    return (failure as NodeJS.ErrnoException).code === "EADDRINUSE";
  }
}
