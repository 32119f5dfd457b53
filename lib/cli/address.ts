/** Formats the URLs at which users reach the server. server/listen.ts does the listening. */
import { type Interfaces, isEveryInterface, lanAddresses, originOfAddress } from "@/lib/server/http/reach";

/** The URLs that the server prints once it is ready. */
export function addressLines(hostname: string, port: number, interfaces: Interfaces): readonly string[] {
  const line = (address: string): string => `  ${originOfAddress(address, port)}`;
  if (!isEveryInterface(hostname)) return [line(hostname)];
  const [first, ...others] = lanAddresses(interfaces).map(line);
  if (first === undefined) return [line("localhost")];
  return [
    line("localhost"),
    `${first}  (for phones and other devices on this network)`,
    ...others,
    "  On a network that you do not trust, put a TLS proxy in front of this server, and set TRUST_PROXY=1.",
  ];
}
