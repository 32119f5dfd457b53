/** Where requests go and which credentials they carry. */

import { isUrl, loginOf, withoutPassword } from "@/lib/base/address";
import { addressIn } from "@/lib/base/pasted";
import { malformed } from "@/lib/client/refusals";

export interface Server {
  /** With its path prefix, without credentials and without a slash at the end. */
  readonly url: string;
  /** Request headers with the reverse proxy's password and the gateway's key. */
  readonly credentials: Readonly<Record<string, string>>;
  /** For a browser's WebSocket, which can set no headers: the URL has the proxy's password. */
  readonly socketUrl: string;
  readonly key: string | undefined;
}

/**
 * @param url the server's address or the link of a table there
 * @throws RoundtableError `malformed`
 */
export function serverOf(url: string, key?: string): Server {
  const written = addressIn(String(url));
  const address = isUrl(written) ? new URL(written) : null;
  if (address === null || !/^https?:$/.test(address.protocol))
    throw malformed(`got url ${withoutPassword(String(url)).slice(0, 80)}, want http://… or https://…`);
  const prefix = address.pathname.replace(/\/r\/(?!(.*\/)?r\/).*|\/+$/i, "");
  const { protocol, username, password, host } = address;
  const login = username === "" && password === "" ? "" : `${username}:${password}@`;
  const trimmed = key === undefined ? undefined : String(key).trim();
  return {
    url: `${address.origin}${prefix}`,
    credentials: credentialsOf(address, trimmed),
    socketUrl: `${protocol.replace("http", "ws")}//${login}${host}${prefix}`,
    key: trimmed,
  };
}

function credentialsOf({ username, password }: URL, key: string | undefined): Server["credentials"] {
  // `fetch` would refuse such a key with a message that repeats it.
  if (key !== undefined && /[^\x20-\x7e\xa0-\xff]/.test(key))
    throw malformed("got a key with a line break or another character that HTTP headers cannot carry");
  if (username === "" && password === "") return key === undefined ? {} : { authorization: `Bearer ${key}` };
  return {
    authorization: `Basic ${btoa(loginOf({ username, password }))}`,
    ...(key === undefined ? {} : { "x-api-key": key }),
  };
}
