/** Finds the web server, gateway or validator that these environment variables describe, and asks for its health. */
import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { err, ok, type Result } from "@/lib/base/result";
import { isEveryInterface, originOfAddress } from "@/lib/server/http/reach";
import {
  integer,
  isServiceLink,
  LOOPBACK,
  PORT_DEFAULT,
  PORT_MAX,
  unquoted,
  withoutBrackets,
} from "@/lib/server/settings/kinds";
import type { Environment } from "@/lib/server/settings/read";

/** Shorter than the timeout of the container's health check. */
const RESPONSE_MS = 4_000;
const RESPONSE_CHARS_MAX = 300;

/** The first process that accepts a connection decides. Both outcomes are a sentence. */
export async function checkHealth(env: Environment): Promise<Result<string, string>> {
  const urls = healthUrls(env);
  if (!urls.ok) return urls;
  for (const url of urls.value) {
    try {
      const response = await request(url);
      const { statusCode = 0 } = response;
      const said = `${url} responds with ${statusCode}: ${(await text(response)).slice(0, RESPONSE_CHARS_MAX)}`;
      return statusCode >= 200 && statusCode < 300 ? ok(said) : err(said);
    } catch (error) {
      const { message, code, cause } = error as NodeJS.ErrnoException;
      if (code !== "ECONNREFUSED")
        return err(`${url} does not respond: ${cause instanceof Error ? cause.message : message}`);
    }
  }
  return err(`Nothing listens at ${urls.value.join(" or ")}. A validator listens only if METRICS_PORT is set.`);
}

function healthUrls(env: Environment): Result<readonly string[], string> {
  const ports: Record<string, number> = {};
  for (const name of ["PORT", "GATEWAY_PORT", "METRICS_PORT"].filter((each) => unquoted(env[each]))) {
    if (isServiceLink(name, env[name])) continue;
    const port = integer(0, PORT_MAX)(unquoted(env[name]));
    if (!port.ok) return err(`got ${name} ${env[name]}, ${port.error}`);
    ports[name] = port.value;
  }
  const { PORT = PORT_DEFAULT, GATEWAY_PORT = PORT < PORT_MAX ? PORT + 1 : 0, METRICS_PORT } = ports;
  return ok([
    `${originOf(env.HOSTNAME, PORT)}/api/health`,
    `${originOf(env.GATEWAY_HOST, GATEWAY_PORT)}/api/v1/health`,
    ...(METRICS_PORT === undefined ? [] : [`${originOf(env.METRICS_HOST, METRICS_PORT)}/health`]),
  ]);
}

function originOf(given: string | undefined, port: number): string {
  const host = withoutBrackets(unquoted(given));
  return originOfAddress(host === "" || isEveryInterface(host) ? LOOPBACK : host, port);
}

/** Avoids `fetch`, which compiles its HTTP parser in each new process. */
const request = (url: string): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    get(url, { agent: false, signal: AbortSignal.timeout(RESPONSE_MS) }, resolve).on("error", reject);
  });
