/**
 * CORS for the endpoints that a validator in another site's page calls. Each of them refuses a site that `API_ORIGINS` does not
 * list, before it has any effect. Every site may read the response, so that a refused app can name the cause.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { REPORTS_LINKS_HEADER } from "@/lib/network/signaling/links";
import { BY_CODE_HEADER, GENESIS_HEADER, RELEASE_HEADER } from "@/lib/network/signaling/presence";
import { SECURITY_HEADERS } from "@/lib/server/http/policy";
import { endpointAt } from "@/lib/server/routes";

const FOR_VALIDATORS = new Set<string | undefined>(["rooms", "join", "signal", "alive", "events"]);

/** Never a forwarding header, with which a page could pose as the server's own. */
const ALLOWED_HEADERS = ["content-type", GENESIS_HEADER, RELEASE_HEADER, REPORTS_LINKS_HEADER, BY_CODE_HEADER].join();

/** Sets the headers of a response to a page, if the endpoint is one for validators. Returns whether it has. */
export function allowOtherSites({ url = "", headers: { origin } }: IncomingMessage, response: ServerResponse): boolean {
  if (origin === undefined || !FOR_VALIDATORS.has(endpointAt(url.split("?", 1)[0] ?? ""))) return false;
  response.setHeader("access-control-allow-origin", "*").setHeader("access-control-expose-headers", "retry-after");
  return true;
}

export function respondToPreflight(response: ServerResponse): void {
  const allowed = { "access-control-allow-headers": ALLOWED_HEADERS, "access-control-max-age": "86400" };
  response.writeHead(204, { ...SECURITY_HEADERS, ...allowed }).end();
}
