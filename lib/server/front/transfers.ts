/** Bounds the memory that the web server holds for slow clients: bodies that are arriving, and moments being sent. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { BODY_BYTES_MAX } from "@/lib/network/signaling/messages";
import { MOMENT_BYTES_MAX } from "@/lib/network/signaling/moment";
import { allowBody, readBody } from "@/lib/server/http/body";
import { createBudget } from "@/lib/server/http/budget";
import { afterEarlierResponses } from "@/lib/server/http/pipelined";
import { respondTooBusy, respondWithRefusal } from "@/lib/server/http/refusals";
import { endpointAt } from "@/lib/server/routes";
import { bodyBytesMax } from "./paths";

export interface Transfers {
  /** The request's body; null if it was refused or the client disconnected. */
  receive(address: string, request: IncomingMessage, response: ServerResponse): Promise<Uint8Array | null>;
  /**
   * Reserves memory for sending a moment until the response closes. Resolves to false if the request was refused or the
   * client disconnected.
   */
  reserveMoment(address: string, request: IncomingMessage, response: ServerResponse): Promise<boolean>;
}

const MIB = 1024 * 1024;
/** One address may upload 64 maximum-size messages at once, or four moments. */
const RECEIVING = { total: 256 * MIB, perClient: 64 * BODY_BYTES_MAX, waitingPerClient: 0 };
/** If a whole lecture hall opens the same moment, its requests queue up. */
const SENDING = { total: 128 * MIB, perClient: 32 * MIB, waitingPerClient: 512 };
const SENDING_WAIT_MS = 20_000;

export const isMomentRead = ({ method, url = "" }: IncomingMessage): boolean =>
  method === "GET" && endpointAt(url.split("?", 1)[0] ?? "") === "moment";

export function createTransfers(): Transfers {
  const receiving = createBudget(RECEIVING);
  const sending = createBudget(SENDING);
  return {
    async receive(address, request, response) {
      const limit = bodyBytesMax(request.url?.split("?", 1)[0] ?? "");
      // Small bodies are charged as large ones, so that no client can keep many open. A chunked body has no length.
      const bytes = Math.max(BODY_BYTES_MAX, Number(request.headers["content-length"] ?? limit));
      const lease = receiving.tryTake(address, bytes);
      if (lease === null) {
        respondTooBusy(request, response);
        return null;
      }
      allowBody(request, response);
      const body = await readBody(request, limit);
      lease.release();
      if (body?.ok) return body.value;
      if (body !== null) respondWithRefusal(request, response, body.error);
      return null;
    },
    async reserveMoment(address, request, response) {
      // Node emits no `close` for a response that still waits behind another one.
      await new Promise<void>((resolve) => afterEarlierResponses(request, response, resolve));
      if (response.destroyed) return false;
      const closed = new AbortController();
      response.once("close", () => closed.abort());
      const lease = await sending.take(address, MOMENT_BYTES_MAX, SENDING_WAIT_MS, closed.signal);
      if (lease === null) respondTooBusy(request, response);
      else if (closed.signal.aborted) lease.release();
      else response.once("close", lease.release);
      return lease !== null && !closed.signal.aborted;
    },
  };
}
