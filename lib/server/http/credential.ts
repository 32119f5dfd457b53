/** Where a request carries its API key. The web server and the gateway must find the same key. */
import type { IncomingHttpHeaders } from "node:http";
import { isRpcUrl } from "./gatewayLink";

/** For clients whose `Authorization` header is taken by the password of a proxy. */
export const KEY_HEADER = "x-api-key";

/** The API key as `Bearer …`; undefined without one. Other schemes, such as Basic, are meant for a proxy. */
export function credentialOf(request: {
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
}): string | undefined {
  const { url = "", headers } = request;
  const key = keyInUrl(url) ?? headers[KEY_HEADER];
  if (key !== undefined) return `Bearer ${key}`;
  return /^Bearer\b/i.test(headers.authorization ?? "") ? headers.authorization : undefined;
}

/** A wallet and a browser's WebSocket can set only a URL. Proxies log URLs, so no other endpoint takes a key there. */
function keyInUrl(url: string): string | undefined {
  const at = url.indexOf("?");
  if (at < 0 || !isRpcUrl(url)) return undefined;
  // A key has no spaces, so a plus is a character of a key in base64.
  return new URLSearchParams(url.slice(at).replaceAll("+", "%2B")).get("key") ?? undefined;
}
