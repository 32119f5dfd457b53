/**
 * This server's own STUN port, which tells tabs their address as seen from outside, so that they can connect across
 * routers and on networks without multicast. It is on by default; setting ICE_SERVERS, even to an empty list, turns it
 * off. A public STUN server would learn the tabs' addresses.
 */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv4, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopback } from "@/lib/base/loopback";
import { err, ok, type Result } from "@/lib/base/result";
import { type BucketSize, createBuckets } from "@/lib/server/http/buckets";
import { addressKey } from "@/lib/server/http/exchange";
import { type Interfaces, isEveryInterface } from "@/lib/server/http/reach";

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

// Responds to STUN Binding requests (RFC 8489) with the sender's address, and ignores everything else. A response has
// at most {@link RESPONSE_BYTES_MAX} bytes, which makes it useless for amplification attacks with a forged sender. The
// socket is in stunSocket.ts.

/** RFC 8489 §5. */
const HEADER_BYTES = 20;
const MAGIC_COOKIE = 0x2112_a442;
const BINDING_REQUEST = 0x0001;
const BINDING_SUCCESS = 0x0101;
const BINDING_ERROR = 0x0111;

const ERROR_CODE = 0x0009;
const UNKNOWN_ATTRIBUTES = 0x000a;
const XOR_MAPPED_ADDRESS = 0x0020;
/** USERNAME, MESSAGE-INTEGRITY, REALM, NONCE and the like: ignored, because this server needs no credentials. */
const IGNORED: readonly number[] = [0x0006, 0x0008, 0x0014, 0x0015, 0x001c, 0x001d, 0x001e];
/** Unknown attributes from this type on may be ignored (§14). */
const OPTIONAL_FROM = 0x8000;

/** Browsers' requests have 20 to 60 bytes. Any network carries this many bytes without fragmentation (§6.1). */
export const REQUEST_BYTES_MAX = 548;
/** Maximum number of unknown attributes listed in an error response. */
const UNKNOWN_MAX = 8;
/** The size of a response to an IPv6 address, and of an error response with eight unknown attributes. */
export const RESPONSE_BYTES_MAX = 48;

/** The sender of a request, as the socket reports it. */
interface Asker {
  /** IPv4, IPv6, or an IPv4-mapped IPv6 address. */
  readonly address: string;
  readonly port: number;
}

/** The response to a datagram; undefined if the datagram is ignored. */
export function respondToStun(request: Uint8Array, { address, port }: Asker): Uint8Array | undefined {
  const unknown = unknownAttributes(request);
  if (unknown === undefined) return undefined;
  const transaction = request.subarray(4, HEADER_BYTES);
  if (unknown.length > 0)
    return message(BINDING_ERROR, transaction, [
      ...attribute(ERROR_CODE, [0, 0, 4, 20]),
      ...attribute(UNKNOWN_ATTRIBUTES, unknown.slice(0, UNKNOWN_MAX).flatMap(u16)),
    ]);
  const bytes = addressBytes(address);
  if (bytes === undefined) return undefined;
  // §14.2: masked, because some routers rewrite everything that looks like an address.
  const masked = bytes.map((byte, at) => byte ^ (transaction[at] ?? 0));
  const family = bytes.length === 4 ? 1 : 2;
  return message(
    BINDING_SUCCESS,
    transaction,
    attribute(XOR_MAPPED_ADDRESS, [0, family, ...u16(port ^ (MAGIC_COOKIE >>> 16)), ...masked]),
  );
}

/** The types of the unknown attributes that must not be ignored; undefined if this is not a Binding request. */
function unknownAttributes(request: Uint8Array): readonly number[] | undefined {
  if (request.length < HEADER_BYTES || request.length > REQUEST_BYTES_MAX) return undefined;
  const view = new DataView(request.buffer, request.byteOffset, request.length);
  const isBinding = view.getUint16(0) === BINDING_REQUEST && view.getUint32(4) === MAGIC_COOKIE;
  if (!isBinding || view.getUint16(2) !== request.length - HEADER_BYTES || request.length % 4 !== 0) return undefined;
  const unknown: number[] = [];
  for (let at = HEADER_BYTES; at < request.length; ) {
    const type = view.getUint16(at);
    at += 4 + padded(view.getUint16(at + 2));
    if (at > request.length) return undefined;
    if (type < OPTIONAL_FROM && !IGNORED.includes(type)) unknown.push(type);
  }
  return unknown;
}

const message = (type: number, transaction: Uint8Array, body: readonly number[]): Uint8Array =>
  Uint8Array.from([...u16(type), ...u16(body.length), ...transaction, ...body]);

const attribute = (type: number, value: readonly number[]): readonly number[] => [
  ...u16(type),
  ...u16(value.length),
  ...value,
  ...Array.from({ length: padded(value.length) - value.length }, () => 0),
];

const u16 = (value: number): readonly [number, number] => [(value >>> 8) & 0xff, value & 0xff];

/** Attributes begin at multiples of four bytes. */
const padded = (length: number): number => Math.ceil(length / 4) * 4;

/** The address in 4 or 16 bytes. An IPv4-mapped IPv6 address counts as IPv4. */
function addressBytes(text: string): readonly number[] | undefined {
  const address = text.replace(/%.*$/, "").replace(/^::ffff:(?=[\d.]+$)/i, "");
  if (isIPv4(address)) return address.split(".").map(Number);
  if (!isIPv6(address) || address.includes(".")) return undefined;
  const [head = [], tail] = address.split("::").map((half) => half.split(":").filter((group) => group !== ""));
  const zeros = Array.from({ length: 8 - head.length - (tail?.length ?? 0) }, () => "0");
  return [...head, ...(tail === undefined ? [] : zeros), ...(tail ?? [])].flatMap((group) =>
    u16(Number.parseInt(group, 16)),
  );
}
