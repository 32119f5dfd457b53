/** Test support: the gateway to a made chain (extras/sdk/testing) on a port, for commands that run as processes. */
import { createServer } from "node:http";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { ReadableStream } from "node:stream/web";
import { listenLocally } from "@/lib/network/testing/loopback";
import type { TestGateway } from "./gateway";

export async function serveGateway(gateway: TestGateway): Promise<{ readonly url: string; stop(): void }> {
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    const init = { method: request.method ?? "GET", signal: gone.signal, ...(body === "" ? {} : { body }) };
    const reply = await gateway.fetch(`http://x${request.url}`, init);
    response.writeHead(reply.status, Object.fromEntries(reply.headers));
    // Whoever follows a stream leaves it in the middle.
    await pipeline(Readable.fromWeb(reply.body as ReadableStream), response).catch(() => undefined);
  });
  const port = await listenLocally(server);
  const stop = (): void => {
    server.close();
    server.closeAllConnections();
  };
  return { url: `http://127.0.0.1:${port}`, stop };
}

/** The standard error without the notices of a slow server, which a busy test machine may or may not cause. */
export const withoutWaits = (err: string): string =>
  err.replace(/^(Waiting for .*|The server is responding again\.)\n/gm, "");
