/** Keeps web sites from reaching a gateway's loopback port under their own name (lib/server/http/local.ts). */
import type { IncomingMessage, Server } from "node:http";
import type { AddressInfo } from "node:net";
import querystring from "node:querystring";
import type { Settings } from "@/extras/gateway/settings";
import type { Refusal } from "@/lib/network/signaling/problem";
import { forwardedClient } from "@/lib/server/http/gatewayLink";
import { createHostCheck, DECLARE_PROXY } from "@/lib/server/http/local";

/** The web server's visitors, and those of a declared proxy, reach the API under a public name. */
export function createGatewayHostCheck(
  server: Server,
  { host, frontPass, trustsProxy }: Pick<Settings, "host" | "frontPass" | "trustsProxy">,
): (request: IncomingMessage) => Refusal | undefined {
  const check = createHostCheck(server, DECLARE_PROXY, host);
  let port: number | undefined;
  server.once("listening", () => {
    ({ port } = server.address() as AddressInfo);
  });
  return (request) => {
    const { headers, socket, url = "" } = request;
    if (forwardedClient(headers, frontPass) !== undefined || (trustsProxy && !mayBeMetrics(url))) return undefined;
    // A connection that the web server has lent has the web server's port.
    if ((socket.localPort ?? port) !== port) return undefined;
    return check(request);
  };
}

/** The router decodes a path and resolves its dot segments, so a prefix says nothing. */
const mayBeMetrics = (url: string): boolean => querystring.unescape(url).includes("metrics");
