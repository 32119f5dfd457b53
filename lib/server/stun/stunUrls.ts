/**
 * The URLs of this server's STUN port for one page: under the name by which the page was opened, and under this
 * machine's addresses on the page's own network. The latter are needed because for WebRTC browsers resolve names by DNS
 * only, not by hosts files, search domains or multicast DNS.
 */
import { BlockList, isIPv4 } from "node:net";
import type { NetworkInterfaceInfo } from "node:os";
import { isLoopback } from "@/lib/base/loopback";
import { addressKey } from "@/lib/server/http/exchange";
import { type Asked, type Interfaces, isEveryInterface, lanAddresses } from "@/lib/server/http/reach";
import type { StunPlace } from "./stunSocket";

/** Browsers query every URL for each new link. */
const URLS_MAX = 3;
/** Hosts that browsers accept in a STUN URL. With an invalid one they make no connection at all. */
const HOST_FORM = /^([\w.-]{1,180}|\[[\da-f:]+\])$/i;

export function stunUrls(
  { host, from }: Asked,
  { address, port }: StunPlace,
  interfaces: Interfaces,
): readonly string[] {
  const opened = host !== null && URL.canParse(`http://${host}`) ? new URL(`http://${host}`).hostname : "localhost";
  const isOurs = (own: string): boolean => isEveryInterface(address) || own === address;
  const near = isLoopback(from ?? "") ? lanAddresses(interfaces) : sharedWith(from ?? "", interfaces);
  const hosts = [...(isLoopback(opened) || !HOST_FORM.test(opened) ? [] : [opened]), ...near.filter(isOurs).map(inUrl)];
  // Without a network, only tabs on this machine can connect.
  const alone = isEveryInterface(address) ? "127.0.0.1" : inUrl(address);
  return [...new Set(hosts.length === 0 ? [alone] : hosts)].slice(0, URLS_MAX).map((name) => `stun:${name}:${port}`);
}

/** This machine's addresses on networks that it shares with the client; no others are disclosed. */
const sharedWith = (from: string, interfaces: Interfaces): readonly string[] =>
  Object.values(interfaces)
    .flatMap((addresses) => addresses ?? [])
    .filter((own) => !own.internal && isNear(own, from))
    .map(({ address }) => address);

function isNear({ address, cidr }: NetworkInterfaceInfo, from: string): boolean {
  if (!isIPv4(address)) return !/^fe80/i.test(address) && addressKey(address) === from;
  if (!isIPv4(from) || cidr === null) return false;
  const network = new BlockList();
  network.addSubnet(address, Number(cidr.split("/")[1]));
  return network.check(from);
}

const inUrl = (address: string): string => (address.includes(":") ? `[${address}]` : address);
