/**
 * Which sites' pages may call the gateway, and the headers that every response has. Pages of the sites that the operator
 * names get CORS headers. Requests from other sites are refused before they have an effect (CSRF).
 */
import type { IncomingHttpHeaders } from "node:http";
import { type ApiRefusal, refuse } from "@/lib/gateway/problems";
import type { Settings } from "@/lib/gateway/settings";
import { KEY_HEADER } from "@/lib/network/server/http/credential";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/network/server/http/policy";

type Origins = Settings["origins"];

const COMMON_HEADERS = {
  ...SECURITY_HEADERS,
  "content-security-policy": DATA_POLICY,
  // Otherwise a cache would give a response without CORS headers to a page of another site.
  vary: "Origin",
};

/** The security and CORS headers of the response to a request with these headers. */
export function siteHeaders(origins: Origins, headers: IncomingHttpHeaders): Readonly<Record<string, string>> {
  const { origin } = headers;
  if (origin === undefined || siteRefusal(origins, headers) !== undefined) return COMMON_HEADERS;
  return {
    ...COMMON_HEADERS,
    "cross-origin-resource-policy": "cross-origin",
    "access-control-expose-headers": "etag,retry-after,www-authenticate",
    ...(isListed(origins, origin) && { "access-control-allow-origin": origin }),
  };
}

/** What the response to a CORS preflight request has in addition to {@link siteHeaders}. */
export const PREFLIGHT_HEADERS = {
  "access-control-allow-methods": "GET,HEAD,POST",
  "access-control-allow-headers": `authorization,cache-control,content-type,if-none-match,last-event-id,${KEY_HEADER}`,
  "access-control-max-age": "86400",
  vary: "Origin, Access-Control-Request-Headers",
};

export function siteRefusal(origins: Origins, headers: IncomingHttpHeaders): ApiRefusal | undefined {
  const { origin } = headers;
  if (origin === undefined || isListed(origins, origin) || isOwn(origin, headers)) return undefined;
  return refuse("foreign-origin", `the origin ${origin.slice(0, 100)} is not listed in the gateway's API_ORIGINS`);
}

const isListed = (origins: Origins, origin: string): boolean => origins === "*" || origins.includes(origin);

/** Whether this server delivered the page. */
const isOwn = (origin: string, headers: IncomingHttpHeaders): boolean =>
  URL.canParse(origin) && new URL(origin).host === (headers["x-forwarded-host"] ?? headers.host);
