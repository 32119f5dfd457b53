/**
 * Describes each environment variable with which an operator configures a process. Parsing, `--help` and the reference all
 * come from this description. Passphrases and clients' keys are not here: they are not parsed, and only their user reads them.
 */
import * as z from "zod/mini";
import { err, ok, type Result } from "@/lib/base/result";
import { readIceServers } from "@/lib/network/signaling/ice";
import { readHsts } from "@/lib/server/http/hsts";
import {
  apiKeys,
  host,
  integer,
  LOOPBACK,
  l1Url,
  oneOf,
  onOrOff,
  origins,
  PORT_DEFAULT,
  PORT_MAX,
  proxyUrl,
  secondsOrForever,
  unquoted,
} from "./kinds";

export interface Variable {
  readonly what: string;
  /** Parses the variable's text, which is empty if the variable is unset. */
  readonly schema: z.ZodMiniType<unknown, string>;
  /** An error does not repeat the value. */
  readonly isSecret?: boolean;
}

/**
 * A schema for a variable's text. An error that begins with "want" is completed with the name and the value (read.ts).
 * Any other error is a whole sentence, which can leave out a secret.
 * @param absent the value of a variable that is unset or blank
 */
const kind = <T, const D>(read: (text: string) => Result<T, string>, absent: D) =>
  z.pipe(
    z.string(),
    z.transform((given: string, { issues }): T | D => {
      const text = unquoted(given);
      const value = text === "" ? ok(absent) : read(text);
      if (value.ok) return value.value;
      issues.push({ code: "custom", message: value.error, input: given });
      return z.NEVER;
    }),
  );

/** Taken as it is, because spaces and quotes can be part of a file's name. */
const path = z.string();

const port = integer(0, PORT_MAX);
const LEVELS = ["debug", "info", "warn", "error"] as const;

export const LOG = {
  LOG_LEVEL: {
    what: `least severe level that is logged (${LEVELS.join(", ")}; default info)`,
    schema: kind(oneOf(LEVELS, { warning: "warn" }), "info"),
  },
  LOG_FORMAT: {
    what: "text (default), or json for one JSON object per line on standard output",
    schema: kind(oneOf(["text", "json"]), "text"),
  },
} satisfies Variables;

/** Both a web server and a gateway use these. */
const SHARED = {
  TRUST_PROXY: {
    what: "set to 1 behind a proxy that sets X-Forwarded-For to the client's address",
    schema: kind(onOrOff, false),
  },
  L1_URL: {
    what: "JSON-RPC endpoint from which tabs read the Layer 1 (default: a practice L1)",
    schema: kind(l1Url, undefined),
  },
  DATABASE_URL: {
    what: "postgres://… URL; holds the archive, and the tables that several servers share",
    schema: kind((text) => ok(text), undefined),
  },
} satisfies Variables;

export const SERVER = {
  PORT: {
    what: `TCP port to listen on (0 to ${PORT_MAX}; default ${PORT_DEFAULT})`,
    schema: kind(port, PORT_DEFAULT),
  },
  HOSTNAME: { what: "address to listen on (default: all interfaces)", schema: kind(host, undefined) },
  ...SHARED,
  HSTS: {
    what: "value of the Strict-Transport-Security header (default: not sent)",
    schema: kind((text) => readHsts(text.replace(/\s+/g, " ")), null),
  },
  ICE_SERVERS: {
    what: 'STUN and TURN servers as JSON: [{"urls":"turn:…","username":"…","credential":"…"}]',
    schema: kind((text) => {
      const servers = readIceServers(text);
      return servers.ok ? servers : err(servers.error.detail);
    }, undefined),
  },
  STUN_PORT: {
    what: "UDP port of the built-in STUN server, which runs unless ICE_SERVERS is set (default 3478)",
    schema: kind(port, undefined),
  },
  RELAY: {
    what: "set to 0 to stop relaying for peers that have no other path to each other",
    schema: kind(onOrOff, true),
  },
  GATEWAY_DATA: { what: "data folder of the built-in gateway (default .data/gateway/server)", schema: path },
} satisfies Variables;

export const GATEWAY = {
  GATEWAY_PORT: { what: "TCP port to listen on (default PORT + 1, normally 3001)", schema: kind(port, undefined) },
  GATEWAY_HOST: {
    what: "address to listen on (default 127.0.0.1, reachable only from this machine)",
    schema: kind(host, LOOPBACK),
  },
  GATEWAY_KEY_FILE: { what: "the default of --key; also read by the web server's gateway", schema: path },
  GATEWAY_EVM_CHAINS: {
    what: "most Ethereum chains at once, 0 for none (default 4; standalone: no limit)",
    schema: kind(integer(0), undefined),
  },
  GATEWAY_EVM_DISK_MIB: {
    what: "size at which an Ethereum chain stops (default 1024; standalone: no limit)",
    schema: kind(integer(1), undefined),
  },
  GATEWAY_EVM_STATE_SECONDS: {
    what: 'how long old Ethereum states stay readable, or "forever" (default 600)',
    schema: kind(secondsOrForever, undefined),
  },
  GATEWAY_EXPIRE_DAYS: {
    what: "delete a table that has been deserted for this many days (default 0: never)",
    schema: kind(integer(0), 0),
  },
  API_KEYS: {
    what: "API keys as name=secret,…; a request with a key has ten times the rate limit",
    schema: kind(apiKeys, new Map<string, string>()),
  },
  API_WRITE: {
    what: 'set to "keys" to require an API key for submitting (default: no key is required)',
    schema: kind(oneOf(["all", "keys"]), "all"),
  },
  API_ORIGINS: {
    what: "sites whose pages may run validators and call the API, comma-separated, such as https://app.example.org or loopback (any local port), or *",
    schema: kind(origins, []),
  },
  ...SHARED,
} satisfies Variables;

export const MONITOR = {
  METRICS_PORT: {
    what: "TCP port for /metrics, /health and /ready (default: not served)",
    schema: kind(integer(1, PORT_MAX), undefined),
  },
  METRICS_HOST: {
    what: "address for METRICS_PORT (default 127.0.0.1, reachable only from this machine)",
    schema: kind(host, LOOPBACK),
  },
} satisfies Variables;

export const SUPERVISE = {
  ROUNDTABLE_SUPERVISE: {
    what: "set to 0 to run in a single process, without restart after a crash",
    schema: kind(onOrOff, true),
  },
} satisfies Variables;

export const WEBRTC = {
  ROUNDTABLE_WEBRTC: {
    what: "0 has the effect of --no-webrtc; also read by the web server's gateway",
    schema: kind(onOrOff, true),
  },
} satisfies Variables;

export const VOLUME = {
  ROUNDTABLE_REQUIRE_VOLUME: {
    what: "1 refuses to store data outside a mounted volume (default 0; in the image 1)",
    schema: kind(onOrOff, false),
  },
} satisfies Variables;

/** Every command reads these, also in lower case (lib/cli/proxy.ts). */
export const PROXY = {
  HTTP_PROXY: {
    what: "proxy for http URLs, such as `http://user:password@proxy.example.org:3128` (default: none)",
    schema: kind(proxyUrl, undefined),
    isSecret: true,
  },
  HTTPS_PROXY: {
    what: "proxy for https URLs (default: `HTTP_PROXY`)",
    schema: kind(proxyUrl, undefined),
    isSecret: true,
  },
  NO_PROXY: {
    what: "hosts to reach directly, comma-separated, such as `gateway,.example.org,10.0.0.7:3001`, or `*` for all",
    schema: kind((text) => ok(text), ""),
  },
} satisfies Variables;

export const FILES = {
  ROUNDTABLE_ENV_FILES: { what: "set to 0 to ignore a checkout's .env files", schema: kind(onOrOff, true) },
} satisfies Variables;

export type Variables = Readonly<Record<string, Variable>>;
