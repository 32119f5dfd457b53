/** What an outage of a devnet does to requests and connections. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { createListeners } from "@/lib/base/listeners";
import { CLIENT_HEADER } from "@/lib/server/http/gatewayLink";
import type { Outage } from "./faults";

export type Outages = ReturnType<typeof createOutages>;

export const OUTAGE_DETAIL = "the devnet simulates an outage; roundtable_heal ends it";

export const outageRefusal = (outage: Outage): ApiRefusal =>
  refuse(outage === 429 ? "rate-limited" : "not-ready", OUTAGE_DETAIL, { retryAfterMs: 1_000 });

export function createOutages(sparedQuery: string, report: (error: unknown) => void) {
  const changes = createListeners(report);
  const spared = new WeakSet<IncomingMessage>();
  let outage: Outage | undefined;

  /** Only submissions lose their responses. An app that could not read its nonce would never pay. */
  const current = (isSubmission = false) => (outage === "lose-response" && !isSubmission ? undefined : outage);

  return {
    current,
    onChange: changes.add,
    set(next: Outage | undefined): void {
      if (next === outage) return;
      outage = next;
      changes.emit();
    },
    /** Recognizes the devnet's own requests, and removes their query. */
    identify(request: IncomingMessage): void {
      if (!request.url?.endsWith(sparedQuery)) return;
      request.url = request.url.slice(0, -sparedQuery.length);
      spared.add(request);
    },
    /**
     * Returns null if the request is to be served as usual. The next outage then closes it, if it is still open.
     * Otherwise resolves to the refusal, which reaches the client only if the outage is a status.
     * @param perform carries out a submission without responding; absent for other requests
     */
    strike(
      request: IncomingMessage,
      response: ServerResponse,
      perform?: () => Promise<unknown>,
    ): Promise<ApiRefusal> | null {
      if (spared.has(request) || response.destroyed) return null;
      if (typeof outage === "number") return Promise.resolve(outageRefusal(outage));
      const drop = () => hangUp(request, response);
      response.once("close", changes.add(drop));
      if (outage === undefined || current(perform !== undefined) === undefined) return null;
      const refusal = outageRefusal(outage);
      if (outage === "lose-response" && perform !== undefined) perform().then(drop, drop);
      else if (outage !== "hang") drop();
      return new Promise((resolve) => response.once("close", () => resolve(refusal)));
    },
  };
}

/**
 * Closes the client's connection. The web server responds with 503 for a gateway that sends nothing, but closes the
 * connection if a response breaks off. It passes on the head only if that has no length. A browser needs this head, because
 * it would repeat a request that got no byte, without telling the page.
 */
function hangUp({ headers, socket }: IncomingMessage, response: ServerResponse): void {
  if (response.headersSent || headers[CLIENT_HEADER] === undefined || !socket.writable) return void socket.destroy();
  const framing = headers["user-agent"]?.startsWith("Mozilla/") ? "transfer-encoding: chunked" : "content-length: 1";
  socket.end(`HTTP/1.1 200 OK\r\n${framing}\r\n\r\n`, () => socket.destroy());
}
