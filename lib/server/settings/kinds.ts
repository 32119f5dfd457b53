/**
 * The kinds of value that a variable can have, each with its usual spellings. The command `health` uses them without the
 * schemas, because it runs all the time in a container, and loading the schemas would add half to its cost.
 */
import { LOOPBACK_ORIGINS } from "@/lib/base/loopback";
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";

export const PORT_MAX = 65_535;
export const PORT_DEFAULT = 3000;
export const LOOPBACK = "127.0.0.1";
const KEY_CHARS_MIN = 16;

/** cmd.exe and `docker run --env-file` leave spaces and quotes in a value. */
export const unquoted = (given = ""): string => given.trim().replace(/^(["'])(.*)\1$/s, "$2");

/** For a Service named `gateway`, Kubernetes sets `GATEWAY_PORT=tcp://10.0.0.7:3001` in every pod of the namespace. */
export const isServiceLink = (name: string, given = ""): boolean =>
  name.endsWith("_PORT") && /^(tcp|udp|sctp):\/\/\S+:\d+$/.test(given);

/** Warns of shell syntax that has stayed in a path. The path is used all the same, because it may already hold data. */
export function pathWarnings(name: string, path = ""): readonly string[] {
  const left = SHELL_SYNTAX.find(([pattern]) => pattern.test(path))?.[1];
  return left === undefined ? [] : [`${name} has ${left}, which is taken as part of the path.`];
}

const SHELL_SYNTAX = [
  [/^~([\\/]|$)/, "a ~ that no shell has expanded"],
  [/^(%\w+%|\$\{?[\w:]+\}?)([\\/]|$)/, "a variable that no shell has expanded"],
  // Windows passes "C:\my data\" on with its last quote.
  [/^'|"/, "a quotation mark"],
  [/^\s|\s$/, "a space at its start or end"],
] as const;

/** An IPv6 address may have the brackets that it has in a URL. */
export const host = (text: string): Result<string, string> => ok(withoutBrackets(text));
/** `[]` stays, because Node.js listens on all interfaces if the address is empty. */
export const withoutBrackets = (text: string): string => text.replace(/^\[(.+)\]$/, "$1");

export function onOrOff(text: string): Result<boolean, string> {
  if (/^(1|true|yes|on)$/i.test(text)) return ok(true);
  return /^(0|false|no|off)$/i.test(text) ? ok(false) : err("want 0 (off) or 1 (on)");
}

export const integer =
  (min: number, max = Number.POSITIVE_INFINITY) =>
  (text: string): Result<number, string> => {
    // 3.000 can mean three or three thousand.
    const value = numberIn(text) ?? (/^\d{1,3}\.\d{3}$/.test(text) ? Number.NaN : Number(text));
    if (Number.isInteger(value) && value >= min && value <= max) return ok(value);
    return err(`want an integer ${Number.isFinite(max) ? `from ${min} to ${max}` : `of at least ${min}`}`);
  };

export function secondsOrForever(text: string): Result<number, string> {
  const seconds = text.toLowerCase() === "forever" ? ok(Number.POSITIVE_INFINITY) : integer(0)(text);
  return seconds.ok ? seconds : err(`${seconds.error}, or "forever"`);
}

export const oneOf =
  <const T extends string>(words: readonly T[], synonyms: Readonly<Record<string, string>> = {}) =>
  (text: string): Result<T, string> => {
    const lower = text.toLowerCase();
    const word = words.find((known) => known === (synonyms[lower] ?? lower));
    return word === undefined ? err(`want one of ${words.join(", ")}`) : ok(word);
  };

/** The URL may hold a provider's key. */
export const l1Url = (text: string): Result<string, string> =>
  URL.canParse(text) && /^https?:/i.test(text)
    ? ok(text)
    : err("L1_URL must be a URL that begins with http:// or https://");

const partsOf = (list: string): string[] =>
  list
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");

/** `name=secret,…`. A fault names no secret: it ends up in logs. */
export function apiKeys(list: string): Result<ReadonlyMap<string, string>, string> {
  const keys = new Map<string, string>();
  for (const [at, part] of partsOf(list).entries()) {
    const [, name, secret] = /^([\w.-]{1,40})=(\S+)$/.exec(part) ?? [];
    if (name === undefined || secret === undefined)
      return err(`entry ${at + 1} of API_KEYS does not have the form name=secret`);
    if (secret.length < KEY_CHARS_MIN)
      return err(`got a secret of ${secret.length} characters for ${name} in API_KEYS, want at least ${KEY_CHARS_MIN}`);
    if (keys.has(secret))
      return err(`${keys.get(secret)} and ${name} have the same secret in API_KEYS; each needs its own`);
    keys.set(secret, name);
  }
  return ok(keys);
}

export function origins(list: string): Result<readonly string[] | "*", string> {
  const parts = partsOf(list);
  if (parts.includes("*")) return parts.length === 1 ? ok("*") : err("want either * or a list of origins");
  const named = parts.filter((part) => part !== LOOPBACK_ORIGINS);
  const wrong = named.find((part) => !URL.canParse(part) || new URL(part).href !== `${new URL(part).origin}/`);
  if (wrong !== undefined) return err(`got ${wrong} in API_ORIGINS, want an origin such as https://app.example.org`);
  return ok(parts.map((part) => (part === LOOPBACK_ORIGINS ? part : new URL(part).origin)));
}

/** As in curl, a value without a scheme is an HTTP proxy. The proxy always resolves the names, so socks5h is socks5, as is socks. */
export function proxyUrl(text: string): Result<URL, string> {
  const whole = text.includes("://") ? text.replace(/^socks(5h)?:/i, "socks5:") : `http://${text}`;
  const url = URL.canParse(whole) ? new URL(whole) : null;
  return url?.hostname && /^(https?|socks5):$/.test(url.protocol) && /^\/?$/.test(url.pathname + url.search + url.hash)
    ? ok(url)
    : err(
        "want a proxy's URL without a path, such as http://proxy.example.org:3128, with any password percent-encoded",
      );
}
