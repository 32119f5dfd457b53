/** Finds the web server, gateway or validator that these environment variables describe, and asks for its health. */
import { get, type IncomingMessage } from "node:http";
import { hostname } from "node:os";
import { text } from "node:stream/consumers";
import { err, ok, type Result } from "@/lib/base/result";
import { readSettings } from "@/lib/gateway/settings";
import { isEveryInterface, listenAddress, originOfAddress } from "@/lib/network/http/reach";
import { type Environment, readVariables } from "@/lib/settings/read";
import { SERVER } from "@/lib/settings/variables";
import { readMonitorAddress } from "./validator/monitorAddress";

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
    } catch (fault) {
      const { message, code, cause } = fault as NodeJS.ErrnoException;
      if (code !== "ECONNREFUSED")
        return err(`${url} does not respond: ${cause instanceof Error ? cause.message : message}`);
    }
  }
  return err(`Nothing listens at ${urls.value.join(" or ")}. A validator listens only if METRICS_PORT is set.`);
}

function healthUrls(env: Environment): Result<readonly string[], string> {
  const web = readVariables({ PORT: SERVER.PORT, HOSTNAME: SERVER.HOSTNAME }, env);
  if (!web.ok) return web;
  const gateway = readSettings(env, web.value.PORT + 1);
  if (!gateway.ok) return gateway;
  const validator = readMonitorAddress(env);
  if (!validator.ok) return validator;
  return ok([
    `${originOf({ host: listenAddress(web.value.HOSTNAME, hostname()), port: web.value.PORT })}/api/health`,
    `${originOf(gateway.value)}/api/v1/health`,
    ...(validator.value === null ? [] : [`${originOf(validator.value)}/health`]),
  ]);
}

const originOf = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  originOfAddress(isEveryInterface(host) ? "127.0.0.1" : host, port);

/** Avoids `fetch`, which compiles its HTTP parser in each new process. */
const request = (url: string): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    get(url, { agent: false, signal: AbortSignal.timeout(RESPONSE_MS) }, resolve).on("error", reject);
  });
