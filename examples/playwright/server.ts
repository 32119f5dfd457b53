/** The shop's backend: its command line, its page and its HTTP API. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { RoundtableError } from "roundtable/sdk";
import { startReplica } from "./replica.js";
import { parseCommand } from "./shop.js";

/** Enough for the longest command. */
const BODY_BYTES_MAX = 1024;
/** Below the timeouts of common proxies. A request that has waited this long gets 503, and the client retries. */
const WAIT_MS = 20_000;
/** A read waits this long for a lost gateway, and then gets 503 instead of stale state. */
const READ_WAIT_MS = 2_000;

const { values } = parseArgs({
  options: {
    link: { type: "string" },
    namespace: { type: "string", default: "42" },
    file: { type: "string" },
    port: { type: "string", default: "8080" },
  },
});
if (values.link === undefined) throw new Error("Pass the table's link as --link.");

const page = readFileSync(new URL("shop.html", import.meta.url));
const namespace = Number(values.namespace);
const replica = await startReplica(values.link, namespace, values.file ?? defaultFile(values.link, namespace));

const server = createServer((request, response) => {
  const [path = "", query] = (request.url ?? "").split("?");
  if (path === "/") return void response.setHeader("content-type", "text/html").end(page);
  void answer(request, path, new URLSearchParams(query))
    .catch(failure)
    .then(([status, body]) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
    );
});
await once(server.listen(Number(values.port), "127.0.0.1"), "listening");
console.log(`Listening on http://127.0.0.1:${(server.address() as AddressInfo).port}`);

type Answer = readonly [status: number, body: object];

async function answer(request: IncomingMessage, path: string, query: URLSearchParams): Promise<Answer> {
  const signal = AbortSignal.timeout(WAIT_MS);
  switch (`${request.method} ${path}`) {
    case "GET /state": {
      const id = query.get("after");
      if (id !== null) return [200, await replica.stateAfter(id, signal)];
      return [200, await replica.currentState(AbortSignal.timeout(READ_WAIT_MS))];
    }
    case "POST /commands":
      return runCommand(request, signal);
    default:
      return [404, { error: "Not found." }];
  }
}

async function runCommand(request: IncomingMessage, signal: AbortSignal): Promise<Answer> {
  const { "idempotency-key": key, "content-length": length } = request.headers;
  if (!key) return [400, { error: "Send a new Idempotency-Key with each command, and the same key with a retry." }];
  if (!(Number(length) <= BODY_BYTES_MAX))
    return [400, { error: `Send a Content-Length of at most ${BODY_BYTES_MAX}.` }];
  const payload = await buffer(request);
  if (parseCommand(payload) === null) return [400, { error: "Send the type buy or cancel, a seat and a short name." }];
  // Equal payloads with equal salts are one transaction, so a retry is safe at any backend, also after a restart.
  const salt = createHash("sha256").update(String(key)).digest().subarray(0, 16);
  return [200, await replica.stateAfter(await replica.submit(payload, salt, signal), signal)];
}

function failure(error: unknown): Answer {
  if (error instanceof RoundtableError && error.code === "malformed") return [400, { error: error.detail }];
  console.error(String(error));
  return [503, { error: "The result is not known yet. Send the same request again." }];
}

/** Each chain gets its own file, because a restarted devnet has a new chain. Git ignores the folder. */
function defaultFile(link: string, namespace: number): string {
  mkdirSync("shop-data", { recursive: true });
  writeFileSync("shop-data/.gitignore", "*\n");
  const networkId = /#(\w+)/.exec(link)?.[1];
  return `shop-data/${networkId}-${namespace}.json`;
}
