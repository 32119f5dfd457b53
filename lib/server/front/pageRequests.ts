/**
 * Pages and files allow only GET and HEAD. Next would render a page for any method, and respond with 500 for a file.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { refuse } from "@/lib/network/signaling/problem";
import { SECURITY_HEADERS } from "@/lib/server/http/policy";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import { MISSING_ICON } from "./paths";

/** Next responds with 500 where these headers call for 412 or 416. Its files are small, so the whole file is sent. */
const IGNORED = ["range", "if-range", "if-match", "if-unmodified-since"];

/** Returns true if a request for a page or file may proceed to Next. Otherwise this function has responded. */
export function admitPageRequest(request: IncomingMessage, response: ServerResponse): boolean {
  const { method, url = "", headers } = request;
  for (const name of IGNORED) delete headers[name];
  // Next would render a whole page for each of these.
  if (MISSING_ICON.test(url.split("?", 1)[0] ?? "")) {
    response.writeHead(404, { ...SECURITY_HEADERS, "content-length": 0 }).end();
    return false;
  }
  if (method === "GET" || method === "HEAD") return true;
  response.setHeader("allow", "GET, HEAD, OPTIONS");
  if (method === "OPTIONS") response.writeHead(204, SECURITY_HEADERS).end();
  else respondWithRefusal(request, response, refuse("method-not-allowed", `got ${method}, want GET or HEAD`));
  return false;
}
