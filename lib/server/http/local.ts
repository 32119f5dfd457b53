/**
 * Keeps web sites away from a port on loopback. A browser on this machine can reach that port, and a site can point its own name
 * at loopback (DNS rebinding). These checks grant no rights, because the visitors of a proxy pass them too.
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP, type Server } from "node:net";
import { isLoopback } from "@/lib/base/loopback";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { logRefusedSite } from "./refusedSites";

interface Head {
  readonly headers: IncomingHttpHeaders;
}

const EXTENSIONS = ["chrome-extension:", "moz-extension:", "safari-web-extension:"];

/**
 * Whether the origin is a browser extension, such as a wallet, or a page from the user's own machine, such as a dapp under
 * development. No web site can send such an origin, so a site still cannot reach a private gateway through its visitors.
 */
export function isUsersOwn(origin: string): boolean {
  if (!URL.canParse(origin)) return false;
  const { protocol, hostname } = new URL(origin);
  return EXTENSIONS.includes(protocol) || (/^https?:$/.test(protocol) && isLoopback(hostname));
}

export const DECLARE_PROXY = "Behind a proxy, set TRUST_PROXY=1";

/**
 * How a container of Docker, Podman, Rancher Desktop, Lima or minikube reaches its host. No web site has such a name, because
 * `.internal` is not in the public DNS.
 */
const CONTAINER_HOST = /^(host|gateway)\.[\w-]+\.internal$/;

/**
 * Returns the check of a server that listens on loopback: it refuses every Host that a web site could own.
 * @param remedy the sentence that names the setting which would allow the request
 * @param ownName what the operator has told the server to listen on, which can be a name for a loopback address
 */
export function createHostCheck(
  server: Server,
  remedy: string,
  ownName?: string,
): (request: Head) => Refusal | undefined {
  let isOnLoopback = false;
  function note(): void {
    const address = server.address();
    isOnLoopback = typeof address === "object" && isLoopback(address?.address ?? "");
  }
  note();
  server.on("listening", note);
  return ({ headers: { host } }) => {
    // Browsers always send the header, but the health checks of some load balancers do not.
    if (!isOnLoopback || host === undefined) return undefined;
    const name = hostnameOf(host);
    if (name === ownName?.toLowerCase() || CONTAINER_HOST.test(name)) return undefined;
    if (isLoopback(name) || isIP(name.replace(/^\[|\]$/g, "")) !== 0) return undefined;
    const want = "want localhost or an IP address, because this port is only for its own machine";
    const detail = `got the Host ${host.slice(0, 100)}, ${want}. ${remedy}`;
    logRefusedSite(`Refused a request: ${detail}.`);
    return refuse("foreign-origin", detail);
  };
}

const hostnameOf = (host = ""): string => host.replace(/:\d*$/, "").toLowerCase();
