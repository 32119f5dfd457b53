/**
 * The syntax of DATABASE_URL: a connection URI or a keyword=value string as libpq reads them
 * (https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING), or one of node-postgres's two forms for
 * a Unix socket. node-postgres's own parser reads neither several hosts nor keywords. target.ts interprets the result.
 * Errors never quote the text, because any part of a malformed value may belong to the password.
 */
import { unescape as percentDecoded } from "node:querystring";
import { err, ok, type Result } from "@/lib/base/result";

/** libpq's keywords and their values, in the order given. `host` and `port` are comma-separated lists. */
export type Keywords = ReadonlyMap<string, string>;

export function readKeywords(given: string): Result<Keywords, string> {
  const text = given.trim();
  const uri = /^postgres(?:ql)?:\/\/(.*)$/is.exec(text)?.[1];
  if (uri !== undefined) return readUri(uri);
  if (/^socket:/i.test(text) && URL.canParse(text)) return ok(readSocketUrl(new URL(text)));
  if (text.startsWith("/")) {
    const [host = "", dbname = ""] = text.split(" ");
    return ok(new Map(Object.entries({ host, dbname })));
  }
  if (/^\w+\s*=/.test(text)) return readPairs(text);
  return err("got a DATABASE_URL of another kind, want postgres://user:password@host/database or host=… dbname=…");
}

/** A password may contain `@` and `?` without encoding, but not `/`. */
const URI = /^(?:([^/?:]*)(?::([^/@]*(?:@[^/?@]*)*))?@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s;
const HOST = /^(?:\[([^\]]+)\]|([^:[\]]*))(?::(\d*))?$/;
const BAD_HOST =
  "got a DATABASE_URL whose host or port cannot be read, want host:port, an IPv6 address in brackets, and / in a password written as %2F";

function readUri(text: string): Result<Keywords, string> {
  const [, user, password = "", authority = "", dbname = "", query = ""] = URI.exec(text) ?? [];
  // In this case the `/` that ended the authority is an unencoded part of a password.
  if (user === undefined && authority.includes(":") && dbname.includes("@")) return err(BAD_HOST);
  const hosts = authority.split(",").map((host) => HOST.exec(host));
  if (hosts.includes(null)) return err(BAD_HOST);
  const parts = {
    user: user ?? "",
    host: hosts.map((host) => host?.[1] ?? host?.[2]).join(","),
    port: hosts.map((host) => host?.[3] ?? "").join(","),
    dbname,
    password,
  };
  const keywords = new Map<string, string>();
  for (const pair of query.split("&").filter((each) => each !== "")) {
    const [name = "", ...rest] = pair.split("=");
    // URL builders write the spaces between options as `+`. Elsewhere libpq takes a `+` literally.
    const value = name === "options" ? rest.join("=").replaceAll("+", " ") : rest.join("=");
    keywords.set(percentDecoded(name), percentDecoded(value));
  }
  for (const [name, value] of Object.entries(parts)) if (!keywords.has(name)) keywords.set(name, percentDecoded(value));
  return ok(keywords);
}

/** `socket://user:password@/directory?db=name` */
function readSocketUrl({ username, password, pathname, searchParams }: URL): Keywords {
  const { db = "", encoding: _encoding, ...rest } = Object.fromEntries(searchParams);
  const login = { user: percentDecoded(username), password: percentDecoded(password) };
  return new Map(Object.entries({ ...login, ...rest, host: percentDecoded(pathname), dbname: db }));
}

function readPairs(text: string): Result<Keywords, string> {
  const pair = /(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(?!')((?:[^\s\\]|\\.)*))\s*/sy;
  const keywords = new Map<string, string>();
  for (let number = 1; pair.lastIndex < text.length; number++) {
    const [, name, quoted, plain = ""] = pair.exec(text) ?? [];
    if (name === undefined)
      return err(
        `got a DATABASE_URL whose setting number ${number} is not keyword=value, want single quotes around a value with spaces`,
      );
    keywords.set(name, (quoted ?? plain).replace(/\\(.)/gs, "$1"));
  }
  return ok(keywords);
}
