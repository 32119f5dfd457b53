/**
 * What a loopback connection proves. A proxy's visitors also come from loopback, and so do the pages that a browser on this
 * machine has loaded from other sites, which can point their own name at loopback (DNS rebinding).
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP, type Server } from "node:net";
import { isLoopback } from "@/lib/base/loopback";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { CLIENT_HEADER, forwardedClient } from "./gatewayLink";
import { logRefusedSite } from "./refusedSites";

interface Head {
  readonly httpVersion?: string;
  readonly headers: IncomingHttpHeaders;
  readonly socket?: { readonly remoteAddress?: string | undefined };
}

/** Counts only together with the pass in {@link CLIENT_HEADER}. */
const LOCAL_HEADER = "x-roundtable-local";
const PROXY_HEADER = /^(forwarded|via|x-forwarded-.*|x-real-ip|.*-(client|connecting)-ip)$/;

/**
 * Whether a program or a page of this machine has sent the request, with no sign of a proxy.
 * @param pass the secret that the web server and its gateway share
 */
export function isLocalClient(request: Head, pass: string | null | undefined): boolean {
  const { headers, httpVersion, socket } = request;
  if (headers[CLIENT_HEADER] !== undefined)
    return forwardedClient(headers, pass) !== undefined && headers[LOCAL_HEADER] === "1";
  if (!isLoopback(socket?.remoteAddress ?? "") || !isLoopback(hostnameOf(headers.host))) return false;
  // A bare `proxy_pass` of nginx adds no header and rewrites Host, but it speaks HTTP/1.0.
  if (httpVersion === "1.0" || Object.keys(headers).some((name) => PROXY_HEADER.test(name))) return false;
  return headers.origin === undefined ? headers["sec-fetch-site"] !== "cross-site" : isUsersOwn(headers.origin);
}

/** Notes the result of {@link isLocalClient} for the server's other process. Call this before any header is changed. */
export function markLocal(request: Head, pass: string | null | undefined): void {
  if (isLocalClient(request, pass)) request.headers[LOCAL_HEADER] = "1";
  else delete request.headers[LOCAL_HEADER];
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

/** How a container of Docker, Podman or minikube reaches its host. No web site has such a name, because `.internal` is not in the public DNS. */
const CONTAINER_HOST = /^host\.\w+\.internal$/;

/**
 * Returns the check of a server that listens on loopback: it refuses every Host that a web site could own.
 * @param remedy the sentence for the log that names the setting which would allow the request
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
    const detail = `got the Host ${host.slice(0, 100)}, ${want}`;
    logRefusedSite(`Refused a request: ${detail}. ${remedy}.`);
    return refuse("foreign-origin", detail);
  };
}

const hostnameOf = (host = ""): string => host.replace(/:\d*$/, "").toLowerCase();
