/**
 * The addresses under which other devices reach this server. A page that was opened as `localhost` needs them for its
 * links, because on another device `localhost` means that device.
 */
import type { NetworkInterfaceInfo } from "node:os";
import { isLoopback } from "@/lib/base/loopback";

export const EVERY_INTERFACE = "0.0.0.0";

/** Whether an address stands for all interfaces, in IPv4 or IPv6 notation. */
export const isEveryInterface = (address: string): boolean =>
  address === EVERY_INTERFACE || /^(::0?|0(:0){7})$/.test(address);

/** The origin of an address for a link: IPv6 in brackets (RFC 3986 §3.2.2). */
export const originOfAddress = (address: string, port: number | string): string =>
  `http://${address.includes(":") ? `[${address}]` : address}${port === "" ? "" : `:${port}`}`;

export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/**
 * The address to listen on, from the environment variable HOSTNAME. Containers and shells set it to the machine's own
 * name, so that value counts as absent.
 */
export const listenAddress = (text: string | undefined, machineName: string, absent = EVERY_INTERFACE): string =>
  text === undefined || text === "" || text === machineName ? absent : text;

/** Virtual interfaces and VPNs, as Linux, macOS and Windows name them. Devices in the same room cannot reach them. */
const INNER =
  /^(docker|podman|br-|bridge|veth|virbr|lx[cd]br|vmnet|vmware|vboxnet|virtualbox|cni|flannel|u?tun|tap|wg|zt|zerotier|tailscale)|vpn/i;
const WIRELESS = /^(wl|wi-?fi)/i;

/** Phones are on the wireless network. An adapter without a network gives itself a link-local address (RFC 3927). */
const rankOf = (name: string, address: string): number =>
  INNER.test(name) || address.startsWith("169.254.") ? 2 : WIRELESS.test(name) ? 0 : 1;

/** This machine's IPv4 addresses, starting with those that other devices can most likely reach. */
export const lanAddresses = (interfaces: Interfaces): readonly string[] =>
  Object.entries(interfaces)
    .flatMap(([name, addresses]) => (addresses ?? []).map((it) => ({ ...it, rank: rankOf(name, it.address) })))
    .filter(({ family, internal }) => family === "IPv4" && !internal)
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ address }) => address);

/** A request for a page. */
export interface Asked {
  /** The host that the request names, with its port. */
  readonly host: string | null;
  /** The client's address. */
  readonly from: string | null;
}

/**
 * The origins at which other devices can open a page, most likely first. Empty if the server listens only on loopback.
 * Null if the page's own origin also works for other devices, or if the client is on another machine, which must not
 * learn the addresses.
 * @param listening the address that the server listens on
 */
export function originsForOthers(
  { host, from }: Asked,
  listening: string,
  interfaces: Interfaces,
): readonly string[] | null {
  const url = host === null || !URL.canParse(`http://${host}`) ? null : new URL(`http://${host}`);
  if (url === null || !isLoopback(url.hostname) || !isLoopback(from ?? "")) return null;
  if (isLoopback(listening)) return [];
  const addresses = isEveryInterface(listening) ? lanAddresses(interfaces) : [listening];
  // Addresses with a zone (RFC 4007) are not valid in a URL.
  return addresses.map((address) => originOfAddress(address, url.port)).filter((origin) => URL.canParse(origin));
}
