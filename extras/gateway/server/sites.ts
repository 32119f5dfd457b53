/**
 * Which sites' pages may call the gateway, and the headers that a response to a browser has. Pages of the sites that the operator
 * names get CORS headers. Requests from other sites are refused before they have an effect (CSRF).
 */

import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { KEY_HEADER } from "@/lib/server/http/credential";
import { validateOriginIn } from "@/lib/server/http/exchange";
import { isRpcUrl } from "@/lib/server/http/gatewayLink";
import { isUsersOwn } from "@/lib/server/http/local";
import { isListed, type Origins } from "@/lib/server/http/origins";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";
import type { RequestHead } from "./limits";

const COMMON_HEADERS = {
  ...SECURITY_HEADERS,
  "content-security-policy": DATA_POLICY,
  // Otherwise a cache would give a response without CORS headers to a page of another site.
  vary: "Origin",
};

/** The security and CORS headers of the response to this request. */
export function siteHeaders(origins: Origins, request: RequestHead): Readonly<Record<string, string>> {
  const { origin } = request.headers;
  if (origin === undefined || siteRefusal(origins, request) !== undefined) return COMMON_HEADERS;
  return {
    ...COMMON_HEADERS,
    "cross-origin-resource-policy": "cross-origin",
    "access-control-expose-headers": "retry-after,www-authenticate",
    ...(isAllowed(origins, origin, request.url) && { "access-control-allow-origin": origin }),
  };
}

/** What the response to a CORS preflight request has in addition to {@link siteHeaders}. */
export const PREFLIGHT_HEADERS = {
  "access-control-allow-methods": "GET,HEAD,POST",
  "access-control-allow-headers": `authorization,cache-control,content-type,if-none-match,last-event-id,${KEY_HEADER}`,
  "access-control-max-age": "86400",
  vary: "Origin, Access-Control-Request-Headers",
};

export function siteRefusal(origins: Origins, { headers, url }: RequestHead): ApiRefusal | undefined {
  const { origin } = headers;
  if (origin === undefined || isAllowed(origins, origin, url) || validateOriginIn(headers) === undefined)
    return undefined;
  return refuse("foreign-origin", `the origin ${origin.slice(0, 100)} is not listed in the gateway's API_ORIGINS`);
}

/** For a devnet's faults, which its page does not request. Beyond loopback, a site can pose as that page by DNS rebinding. */
export const mayCauseFaults = (origins: Origins, { headers: { origin }, url }: RequestHead): boolean =>
  origin === undefined || isAllowed(origins, origin, url);

const isAllowed = (origins: Origins, origin: string, url = ""): boolean =>
  isListed(origins, origin) || (isRpcUrl(url) && isUsersOwn(origin));
