/**
 * This server's own STUN port, which tells tabs their address as seen from outside, so that they can connect across
 * routers and on networks without multicast. It is on by default; setting ICE_SERVERS, even to an empty list, turns it
 * off.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { isLoopback } from "@/lib/base/loopback";
import { err, ok, type Result } from "@/lib/base/result";
import { type BucketSize, createBuckets } from "@/lib/server/http/buckets";
import { addressKey } from "@/lib/server/http/exchange";
import { type Interfaces, isEveryInterface } from "@/lib/server/http/reach";
import { respondToStun } from "./stun";

/** The port registered for STUN. */
export const STUN_PORT_DEFAULT = 3478;
const PORT_MAX = 65_535;

/**
 * Enough for sixty tabs with fifteen links each behind one address: a tab sends a request for each new link, and one
 * every ten seconds while the link is up.
 */
const ASKER_BUCKET: BucketSize = { burst: 4_000, perSecond: 400, keysMax: 10_000 };
/** For all addresses together, because senders can be forged: at most 240 KB of responses a second. */
const TOTAL_BUCKET: BucketSize = { burst: 10_000, perSecond: 5_000, keysMax: 1 };

/** Where the STUN server listens. */
export interface StunPlace {
  /** An address of this machine, or 0.0.0.0 for all. */
  readonly address: string;
  readonly port: number;
}

/** The machine's addresses, and how often they are read again. */
export interface Addresses {
  readonly interfaces: () => Interfaces;
  readonly scanMs: number;
}

/** Browsers retry an unanswered request for longer than the scan interval, so a new address only delays a link. */
const MACHINE: Addresses = { interfaces: networkInterfaces, scanMs: 1_000 };

/**
 * Listens on the web server's address. A proxy does not forward UDP, so if the web server is on loopback behind a
 * proxy, this listens on all interfaces.
 * @returns on failure, a message for the operator
 */
export async function listenStun(
  port: number,
  hostname: string,
  trustsProxy: boolean,
  addresses = MACHINE,
): Promise<Result<StunPlace, string>> {
  const isOpen = isEveryInterface(hostname) || (trustsProxy && isLoopback(hostname));
  const listen = createListener();
  try {
    if (isOpen) return ok({ address: "0.0.0.0", port: await listenOnEach(listen, port, addresses) });
    return ok({ address: hostname, port: (await listen(port, hostname)).address().port });
  } catch (failure) {
    return err(failureLine(failure as NodeJS.ErrnoException, port));
  }
}

type Listen = (port: number, address: string) => Promise<Socket>;

/**
 * Keeps one socket on each address of the machine. A response must come from the address that the request was sent to
 * (RFC 8489 §6.3.1.2), or the client's router drops it. A wildcard socket cannot ensure that, because Node does not report
 * a datagram's destination.
 * @returns the port
 * @throws Error if the port is taken on one of the addresses, or cannot be bound on any
 */
async function listenOnEach(listen: Listen, wanted: number, { interfaces, scanMs }: Addresses): Promise<number> {
  const sockets = new Map<string, Socket>();
  let port = wanted;
  /** Resolves to the failures. The next scan tries again: a new IPv6 address cannot be bound in its first second. */
  async function scan(): Promise<readonly NodeJS.ErrnoException[]> {
    const present = addressesOf(interfaces());
    const failures: NodeJS.ErrnoException[] = [];
    for (const [address, socket] of sockets) {
      if (present.includes(address)) continue;
      sockets.delete(address);
      socket.close();
    }
    for (const address of present) {
      if (sockets.has(address)) continue;
      try {
        const socket = await listen(port, address);
        sockets.set(address, socket);
        port = socket.address().port;
      } catch (failure) {
        failures.push(failure as NodeJS.ErrnoException);
      }
    }
    return failures;
  }
  const failures = await scan();
  const taken = wanted === 0 ? undefined : failures.find(({ code }) => code === "EADDRINUSE");
  if (taken !== undefined || sockets.size === 0) {
    for (const socket of sockets.values()) socket.close();
    throw taken ?? failures[0] ?? new Error("this machine has no address");
  }
  // If the system fails to list its interfaces, the sockets stay as they are.
  const scanLater = (): void => void setTimeout(() => scan().then(scanLater, scanLater), scanMs).unref();
  scanLater();
  return port;
}

/** A link-local IPv6 address is bound with its zone (RFC 4007 §11): the interface's name, on Windows its number. */
const addressesOf = (interfaces: Interfaces): readonly string[] =>
  Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, scopeid }) =>
      scopeid ? `${address}%${process.platform === "win32" ? scopeid : name}` : address,
    ),
  );

/** All sockets of one listener share its rate limits. */
function createListener(): Listen {
  const askers = createBuckets(ASKER_BUCKET);
  const total = createBuckets(TOTAL_BUCKET);
  return async (port, address) => {
    const socket = await bind(port, address);
    socket.on("message", (request, asker) => {
      const nowMs = performance.now();
      const isDue = askers.take(addressKey(asker.address), 1, nowMs) === 0 && total.take("", 1, nowMs) === 0;
      // `send` throws for port 0, which a forged datagram can name as its source.
      const response = isDue && asker.port !== 0 ? respondToStun(request, asker) : undefined;
      // Send errors are ignored: clients repeat unanswered requests.
      if (response !== undefined) socket.send(response, asker.port, asker.address, () => undefined);
    });
    // Network errors are temporary. `unref`: the socket must not keep a stopping process alive.
    socket.on("error", () => undefined);
    return socket.unref();
  };
}

async function bind(port: number, address: string): Promise<Socket> {
  const socket = createSocket({ type: address.includes(":") ? "udp6" : "udp4" });
  try {
    socket.bind(port, address);
    await once(socket, "listening");
    return socket;
  } catch (failure) {
    socket.close();
    throw failure;
  }
}

const failureLine = ({ code, message }: NodeJS.ErrnoException, port: number): string =>
  `No STUN: UDP port ${port} ${code === "EADDRINUSE" ? "is already in use" : `cannot be opened (${message})`}. Tabs on different networks will need the relay. Choose another port: STUN_PORT=${port < PORT_MAX ? port + 1 : STUN_PORT_DEFAULT}`;
