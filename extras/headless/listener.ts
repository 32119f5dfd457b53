/** The TCP port at which a headless peer accepts links and introductions, and the addresses that it announces for it. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, createServer, isIP, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { codeOf } from "@/lib/base/files/processes";
import { err, ok, type Result } from "@/lib/base/result";
import { type Address, formatAddress, isLoopback, isPeerHost, type PeerAddresses } from "./addresses";

export interface Listener {
  readonly server: Server;
  readonly port: number;
  /** IP addresses only. */
  readonly announced: readonly Address[];
  /** The table is on this machine: of the addresses that peers announce, only loopback addresses are dialled. */
  readonly isLocal: boolean;
}

/**
 * Without `listen`, takes the last port if it is free, and listens on loopback if the server is on loopback. The result
 * is then null if the system allows no listening, and WebRTC remains.
 * @param origin of the server
 */
export async function openListener(
  origin: string,
  { listen, advertise = [], peers = [], isTcpOnly }: PeerAddresses,
  lastPort: number | null,
): Promise<Result<Listener | null, string>> {
  const advertised = await resolveAll(advertise);
  if (!advertised.ok) return advertised;
  const isServerLocal = isLoopback(new URL(origin).hostname.replace(/^\[|\]$/g, ""));
  const host = listen?.host ?? (isServerLocal ? "127.0.0.1" : undefined);
  let bound = await bind(host, listen?.port || (lastPort ?? 0));
  if (!bound.ok && !listen?.port) bound = await bind(host, 0);
  if (!bound.ok && listen === undefined && !isTcpOnly) return ok(null);
  if (!bound.ok) return err(validateListen(listen ?? { host: host ?? "::", port: 0 }, bound.error));
  const server = bound.value;
  const { address, port } = server.address() as AddressInfo;
  const own = hostsOf(address).map((each) => ({ host: each, port }));
  const isLocal = isLoopback(address) && [...advertised.value, ...peers].every((each) => isLoopback(each.host));
  return ok({ server, port, announced: advertise.length > 0 ? advertised.value : own, isLocal });
}

async function bind(host: string | undefined, port: number): Promise<Result<Server, unknown>> {
  const server = createServer({ noDelay: true });
  try {
    await once(server.listen({ host, port }), "listening");
    return ok(server.unref());
  } catch (error) {
    return err(error);
  }
}

/** Peers dial only IP addresses, so this process resolves its own names. */
async function resolveAll(advertise: readonly Address[]): Promise<Result<Address[], string>> {
  const resolved: Address[] = [];
  for (const address of advertise) {
    const found = await lookup(address.host, { all: true }).catch(() => null);
    const hosts = (found ?? []).map((each) => each.address).filter(isPeerHost);
    const cause = found === null ? "the host name does not resolve" : "peers cannot connect to this address";
    if (hosts.length === 0) return err(`Cannot advertise ${formatAddress(address)}: ${cause}. Correct --advertise.`);
    resolved.push(...hosts.map((host) => ({ host, port: address.port })));
  }
  return ok(resolved);
}

/** The addresses at which a socket that is bound to `bound` is reached. */
function hostsOf(bound: string): string[] {
  if (bound !== "::" && bound !== "0.0.0.0") return [bound];
  const known = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const outward = known.flatMap(({ internal, address }) => (!internal && isPeerHost(address) ? [address] : []));
  return outward.filter((address) => bound === "::" || isIP(address) === 4);
}

function validateListen(listen: Address, error: unknown): string {
  const causes: Readonly<Record<string, string>> = {
    EADDRINUSE: `port ${listen.port} is already in use`,
    EADDRNOTAVAIL: `${listen.host} is not an address of this machine`,
    EAFNOSUPPORT: "this machine has no IPv6",
    EACCES: "permission denied",
    ENOTFOUND: "the host name does not resolve",
    EAI_AGAIN: "the host name does not resolve",
  };
  const cause = causes[codeOf(error) ?? ""] ?? String(error);
  return `Cannot listen for peers at ${formatAddress(listen)}: ${cause}. Choose another address with --listen.`;
}
