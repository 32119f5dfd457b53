/** TCP addresses of headless peers: their notation, and which of them a process dials on a peer's word. */
import { BlockList, isIP } from "node:net";

export interface Address {
  /** An IP address without brackets, or a host name. */
  readonly host: string;
  readonly port: number;
}

/** What the operator says about the addresses of a process and of its peers. */
export interface PeerAddresses {
  readonly listen?: Address | undefined;
  /** Announced to peers instead of the addresses at which the process listens. */
  readonly advertise?: readonly Address[] | undefined;
  readonly peers?: readonly Address[] | undefined;
  /** Never load or use WebRTC. */
  readonly isTcpOnly?: boolean;
}

/** Addresses of one peer that are announced and tried. */
export const ADDRESSES_MAX = 8;
/** Lower ports belong to services of the system, which a peer must not make this process dial. */
export const PORT_MIN = 1_024;
const PORT_MAX = 65_535;

const NAME = /^(?=.{1,253}$)\w[\w-]*(\.\w[\w-]*)*\.?$/;
/** The system's resolver would read `127.1` or `0x7f000001` as an IP address. */
const NUMERIC = /(^|\.)(\d+|0x[\da-f]*)\.?$/i;

/** Reads `HOST:PORT`, with an IPv6 address in brackets. */
export function parseAddress(text: string): Address | null {
  const [, bracketed, plain = "", digits] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  const isHost =
    bracketed === undefined ? isIP(plain) === 4 || (NAME.test(plain) && !NUMERIC.test(plain)) : isIP(bracketed) === 6;
  return isHost && port <= PORT_MAX ? { host: bracketed ?? plain, port } : null;
}

export const formatAddress = ({ host, port }: Address): string => `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;

const LOOPBACK = subnets("127.0.0.0/8", "::1/128");
/** Unspecified addresses lead to this machine, and link-local ones to services such as a cloud's metadata. Then multicast. */
const NO_PEER = subnets("0.0.0.0/8", "::/128", "169.254.0.0/16", "fe80::/10", "224.0.0.0/3", "ff00::/8");

export const isLoopback = (host: string): boolean => host.toLowerCase() === "localhost" || isIn(LOOPBACK, host);

/** Whether this is an IP address that a peer can have. No names: a peer must not make this process resolve them. */
export const isPeerHost = (host: string): boolean => isIP(host) !== 0 && !isIn(NO_PEER, host);

/**
 * Whether a process dials an address that a peer has announced.
 * @param isLocal the process dials only loopback addresses; otherwise it dials none of them
 */
export const isDialable = (address: Address | null, isLocal: boolean): address is Address =>
  address !== null && address.port >= PORT_MIN && isPeerHost(address.host) && isLoopback(address.host) === isLocal;

/**
 * The body of a `poke`: a port, then hosts. An address with another port is written in full.
 */
export function announcementOf(addresses: readonly Address[]): string {
  const port = addresses[0]?.port;
  if (port === undefined) return "";
  const words = addresses.slice(0, ADDRESSES_MAX).map((each) => (each.port === port ? each.host : formatAddress(each)));
  return [port, ...words].join(" ");
}

/** The addresses of a peer's announcement that this process dials. */
export function dialableIn(announcement: string, isLocal: boolean): Address[] {
  const [port, ...words] = announcement.split(" ", 1 + ADDRESSES_MAX);
  return words
    .map((word) => parseAddress(word) ?? parseAddress(isIP(word) === 6 ? `[${word}]:${port}` : `${word}:${port}`))
    .filter((address) => isDialable(address, isLocal));
}

function subnets(...ranges: readonly string[]): BlockList {
  const list = new BlockList();
  for (const [host = "", bits] of ranges.map((range) => range.split("/")))
    list.addSubnet(host, Number(bits), host.includes(":") ? "ipv6" : "ipv4");
  return list;
}

/** Also finds an IPv4 address that is written as IPv6, such as `::ffff:127.0.0.1`. */
function isIn(list: BlockList, host: string): boolean {
  return isIP(host) !== 0 && list.check(host, isIP(host) === 6 ? "ipv6" : "ipv4");
}
