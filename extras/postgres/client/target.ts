/**
 * What DATABASE_URL means: the hosts to try, how to encrypt, and the options for the driver. The keywords are libpq's
 * (https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-PARAMKEYWORDS). dial.ts connects to the result.
 */

import { readFileSync } from "node:fs";
import { unescape as percentDecoded } from "node:querystring";
import type { ClientConfig } from "pg";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { AUTH_METHODS, type Authentication } from "./authentication";

export interface Target {
  /** In the order in which they are tried. */
  readonly hosts: readonly Host[];
  readonly tls: Tls;
  readonly authentication: Authentication;
  /** False if a read-only host may serve reads while no host accepts writes. */
  readonly needsWritable: boolean;
  /** Per host; undefined for the default. */
  readonly connectMs: number | undefined;
  /** The driver takes what is missing here from PGUSER, PGPASSWORD, PGDATABASE, PGOPTIONS and ~/.pgpass. */
  readonly session: ClientConfig;
  /** A sentence for the log about each setting that has no effect. */
  readonly warnings: readonly string[];
}

export interface Host {
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly address: string;
  /** The name in the server's certificate. */
  readonly name: string;
  readonly port: number;
}

const SSL_MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"] as const;
const TLS_VERSIONS = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"] as const;

export interface Tls {
  readonly mode: (typeof SSL_MODES)[number];
  readonly isDirect: boolean;
  readonly minVersion: (typeof TLS_VERSIONS)[number] | undefined;
  readonly maxVersion: (typeof TLS_VERSIONS)[number] | undefined;
  /** Paths by keyword. They are read for each new pool, so a renewed certificate needs no restart. */
  readonly files: Readonly<Record<"sslrootcert" | "sslcert" | "sslkey" | "sslcrl", string | undefined>>;
  readonly passphrase: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Setting = (keyword: string) => string | undefined;

/** The target, or a sentence that says what to change. No sentence contains the password. */
export function readTarget(url: string, env: Environment): Result<Target, string> {
  const keywords = readKeywords(url);
  if (!keywords.ok) return keywords;
  const setting: Setting = (keyword) =>
    keywords.value.get(keyword) ||
    (FROM_ENVIRONMENT.includes(keyword) &&
      env[`PG${VARIABLES[keyword] ?? keyword.toUpperCase().replaceAll("_", "")}`]) ||
    undefined;
  if (setting("service") !== undefined)
    return err("got service in DATABASE_URL, want the host, user and dbname of that service written out");
  const hosts = readHosts(setting);
  if (!hosts.ok) return hosts;
  const tls = readTls(setting);
  if (!tls.ok) return tls;
  const authentication = readAuthentication(setting);
  if (!authentication.ok) return authentication;
  const unenforced = unenforcedIn(keywords.value, setting);
  if (unenforced !== undefined) return err(unenforced);
  const attributes = setting("target_session_attrs") ?? "any";
  if (!["any", "prefer-standby", "read-write", "primary"].includes(attributes))
    return err("got a target_session_attrs in DATABASE_URL that excludes writing, want read-write, primary or any");
  const connectSeconds = Number(setting("connect_timeout") ?? 0);
  if (!Number.isInteger(connectSeconds) || connectSeconds > CONNECT_SECONDS_MAX)
    return err(`got an invalid connect_timeout in DATABASE_URL, want whole seconds up to ${CONNECT_SECONDS_MAX}`);
  return ok({
    hosts: hosts.value,
    tls: tls.value,
    authentication: authentication.value,
    needsWritable: attributes === "read-write" || attributes === "primary",
    connectMs: connectSeconds > 0 ? 1_000 * connectSeconds : undefined,
    session: sessionOf(setting, env),
    warnings: warningsOf(keywords.value),
  });
}

const CONNECT_SECONDS_MAX = 86_400;
const PORT_MAX = 65_535;
const words = (text: string): readonly string[] => text.split(/\s+/);

/**
 * Keywords that default to an environment variable: `PG` plus the upper-case keyword without underscores, or plus its
 * {@link VARIABLES} entry.
 */
const FROM_ENVIRONMENT = words(`host hostaddr port sslmode sslrootcert sslcert sslkey sslcrl sslnegotiation
  connect_timeout target_session_attrs channel_binding require_auth requiressl ssl_min_protocol_version
  ssl_max_protocol_version gssencmode sslcertmode sslsni sslcrldir requirepeer`);
const VARIABLES: Readonly<Record<string, string>> = { connect_timeout: "CONNECT_TIMEOUT" };

/** Without a host node-postgres uses localhost, and libpq a socket in one of these directories. */
const LOCAL = ["localhost", "/var/run/postgresql", ...(process.platform === "darwin" ? ["/tmp"] : [])];

function readHosts(setting: Setting): Result<readonly Host[], string> {
  const listOf = (keyword: string): readonly string[] => setting(keyword)?.split(",") ?? [];
  const [names, addresses, ports] = [listOf("host"), listOf("hostaddr"), listOf("port")];
  const count = Math.max(1, names.length, addresses.length);
  if (names.length > 0 && addresses.length > 0 && names.length !== addresses.length)
    return err(`got ${names.length} host and ${addresses.length} hostaddr values in DATABASE_URL, want equally many`);
  if (ports.length > 1 && ports.length !== count)
    return err(`got ${ports.length} ports for ${count} hosts in DATABASE_URL, want one port, or one for each host`);
  const hosts = Array.from({ length: count }, (_, at) => {
    const port = Number(ports[ports.length === 1 ? 0 : at] || 5432);
    const address = addresses[at] || names[at];
    return (address ? [address] : LOCAL).map((each) => ({ address: each, name: names[at] || each, port }));
  }).flat();
  if (hosts.some(({ port }) => !Number.isInteger(port) || port < 1 || port > PORT_MAX))
    return err(`got an invalid port in DATABASE_URL, want a number from 1 to ${PORT_MAX}`);
  if (hosts.some(({ address }) => address.startsWith("@")))
    return err("got an abstract Unix socket in DATABASE_URL, want the directory of a socket file, or a host");
  return ok(hosts);
}

function readTls(setting: Setting): Result<Tls, string> {
  const given = setting("sslmode") ?? impliedMode(setting);
  // `no-verify` is node-postgres's name for `require`.
  const mode = given === "no-verify" ? "require" : SSL_MODES.find((each) => each === given);
  if (mode === undefined) return err(`got an unknown sslmode in DATABASE_URL, want one of ${SSL_MODES.join(", ")}`);
  if (setting("sslrootcert") === "system" && mode !== "verify-full")
    return err(`got sslrootcert=system with sslmode=${mode} in DATABASE_URL, want sslmode=verify-full`);
  const isDirect = setting("sslnegotiation") === "direct";
  if (isDirect && SSL_MODES.indexOf(mode) < SSL_MODES.indexOf("require"))
    return err(`got sslnegotiation=direct with sslmode=${mode} in DATABASE_URL, want sslmode=require or stricter`);
  const [minVersion, maxVersion] = [readVersion(setting, "min"), readVersion(setting, "max")];
  if (!minVersion.ok) return minVersion;
  if (!maxVersion.ok) return maxVersion;
  const files = {
    sslrootcert: setting("sslrootcert"),
    sslcert: setting("sslcert"),
    sslkey: setting("sslkey"),
    sslcrl: setting("sslcrl"),
  };
  const versions = { minVersion: minVersion.value, maxVersion: maxVersion.value };
  return ok({ mode, isDirect, ...versions, files, passphrase: setting("sslpassword") });
}

function readVersion(setting: Setting, end: "min" | "max"): Result<Tls["minVersion"], string> {
  const given = setting(`ssl_${end}_protocol_version`);
  const version = TLS_VERSIONS.find((each) => each.toLowerCase() === given?.toLowerCase());
  if (given === undefined || version !== undefined) return ok(version);
  return err(`got an unknown ssl_${end}_protocol_version in DATABASE_URL, want one of ${TLS_VERSIONS.join(", ")}`);
}

/** If sslmode is absent but another setting implies TLS, the connection never falls back to plain text. */
function impliedMode(setting: Setting): string {
  if (setting("sslrootcert") === "system") return "verify-full";
  const ssl = setting("ssl") ?? (setting("requiressl") === "0" ? undefined : setting("requiressl"));
  if (ssl !== undefined) return ssl === "0" || ssl === "false" ? "disable" : "require";
  return setting("sslrootcert") || setting("sslcert") || setting("sslnegotiation") === "direct" ? "require" : "prefer";
}

function readAuthentication(setting: Setting): Result<Authentication, string> {
  const binding = setting("channel_binding") ?? "disable";
  if (!["disable", "prefer", "require"].includes(binding))
    return err("got an unknown channel_binding in DATABASE_URL, want disable, prefer or require");
  const listed = setting("require_auth")?.split(",") ?? [];
  const isNegated = listed.every((entry) => entry.startsWith("!"));
  const names = listed.map((entry) => (isNegated ? entry.slice(1) : entry));
  if (!names.every((name) => AUTH_METHODS.some((method) => method === name)))
    return err(
      `got an invalid require_auth in DATABASE_URL, want a list of ${AUTH_METHODS.join(", ")}, with ! before all or none of them`,
    );
  const methods = AUTH_METHODS.filter((method) => names.includes(method) !== isNegated);
  return ok({ methods, needsBinding: binding === "require" });
}

/** Security settings that the driver lacks, each with the values that demand nothing. */
const UNSUPPORTED: Readonly<Record<string, readonly string[]>> = {
  gssencmode: ["disable", "prefer"],
  sslcertmode: ["allow"],
  sslsni: ["1"],
  sslcrldir: [],
  requirepeer: [],
};

/** Ignoring a security setting would give less protection than was asked for. That includes a misspelled one. */
function unenforcedIn(keywords: Keywords, setting: Setting): string | undefined {
  const advice = "remove it, and use sslmode=verify-full to verify the server";
  for (const [name, harmless] of Object.entries(UNSUPPORTED)) {
    const value = setting(name);
    if (value !== undefined && !harmless.includes(value))
      return `${name} in DATABASE_URL or PG${name.toUpperCase()} cannot be enforced: ${advice}`;
  }
  const unknown = [...keywords.keys()].find(
    (name) => /^(ssl|tls|require|channel)/i.test(name) && !KNOWN.includes(name),
  );
  return unknown && `${shownName(keywords, unknown)} in DATABASE_URL is an unknown security setting: ${advice}`;
}

/** node-postgres takes these from a URL and sends them to the server. */
const SESSION_TIMEOUTS = ["statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout"];

const sessionOf = (setting: Setting, { PGPASSFILE, PGPASSWORD }: Environment): ClientConfig => ({
  user: setting("user"),
  password: setting("password") ?? (PGPASSFILE && !PGPASSWORD ? passwordFromFile(PGPASSFILE) : undefined),
  database: setting("dbname"),
  options: setting("options"),
  application_name: setting("application_name"),
  fallback_application_name: setting("fallback_application_name") ?? "roundtable",
  enableChannelBinding: ["prefer", "require"].includes(setting("channel_binding") ?? ""),
  ...Object.fromEntries(SESSION_TIMEOUTS.map((name) => [name, Number(setting(name)) || undefined])),
});

/**
 * Keywords that cause no warning: those read above, and those that are safe to ignore (the pool has its own timeouts).
 */
const KNOWN = [
  ...FROM_ENVIRONMENT,
  ...SESSION_TIMEOUTS,
  ...words(`user password dbname options application_name fallback_application_name ssl sslpassword keepalives
    keepalives_idle keepalives_interval keepalives_count tcp_user_timeout client_encoding load_balance_hosts
    sslcompression uselibpqcompat`),
];

const warningsOf = (keywords: Keywords): readonly string[] =>
  [...keywords.keys()].flatMap((name) => {
    if (name === "passfile") return "DATABASE_URL: passfile is ignored. Set the variable PGPASSFILE instead.";
    return KNOWN.includes(name) ? [] : `DATABASE_URL: ${shownName(keywords, name)} is not supported and is ignored.`;
  });

/** A name that follows the password is not shown: it may be the rest of a password that lacks quoting or encoding. */
function shownName(keywords: Keywords, name: string): string {
  const names = [...keywords.keys()];
  const at = names.indexOf(name);
  return names.slice(0, at).includes("password") ? `setting number ${at + 1}` : name;
}

// Reads the file that PGPASSFILE names (https://www.postgresql.org/docs/current/libpq-pgpass.html). The driver would
// ignore that file unless only its owner can read it, which is not how systemd and Kubernetes mount a secret.

const FIELD = String.raw`((?:[^:\\]|\\.)*)`;
const ENTRY = new RegExp(`^${Array(4).fill(FIELD).join(":")}:(.+)`);

/** The driver's option `password`. The driver calls it for each connection, so a rotated secret needs no restart. */
export function passwordFromFile(path: string): () => string {
  return ({ host, port, database, user }: ClientConfig = {}) => {
    const wanted = [host, String(port), database, user];
    for (const line of textOfFile(readFileSync(path)).split(/\r\n?|\n/)) {
      const [, ...fields] = ENTRY.exec(line) ?? [];
      const values = fields.map((field) => field.replace(/\\([:\\])/g, "$1"));
      if (values[4] && wanted.every((value, at) => fields[at] === "*" || values[at] === value)) return values[4];
    }
    throw new Error(`the password file ${path} has no entry for ${wanted.join(":")}`);
  };
}

/** libpq's keywords and their values, in the order given. `host` and `port` are comma-separated lists. */
type Keywords = ReadonlyMap<string, string>;

/**
 * The syntax of DATABASE_URL: a connection URI or a keyword=value string as libpq reads them
 * (https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING), or one of node-postgres's two forms for
 * a Unix socket. node-postgres's own parser reads neither several hosts nor keywords. target.ts interprets the result.
 * Errors never quote the text, because any part of a malformed value may belong to the password.
 */
function readKeywords(given: string): Result<Keywords, string> {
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
