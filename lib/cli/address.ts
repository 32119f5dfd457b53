/**
 * Reads the server's port, and formats the URLs at which users reach the server. server/listen.ts does the listening.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { type Interfaces, isEveryInterface, lanAddresses, originOfAddress } from "@/lib/network/http/reach";

const PORT_DEFAULT = 3000;
const PORT_MAX = 65_535;

/** Reads the environment variable PORT. Default: 3000. With 0, the system chooses a port. */
export function parsePort(text: string | undefined): Result<number, string> {
  if (text === undefined || text === "") return ok(PORT_DEFAULT);
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  return port <= PORT_MAX ? ok(port) : err(`PORT: got ${JSON.stringify(text)}, want an integer from 0 to ${PORT_MAX}`);
}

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
