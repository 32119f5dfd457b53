/**
 * The clients that submit transactions and read final blocks. The plain client uses node:http with keep-alive, because
 * `fetch` would take CPU time away from the table. The SDK client verifies every block.
 */
import { once } from "node:events";
import { Agent, get, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Client } from "@/extras/sdk/api";
import { type Ledger, NUMBER_BYTES, type Reader } from "./ledger";
import type { Endpoint } from "./table";

/** Sends `count` new transactions and records them in the ledger. Resolves to true if all were accepted. */
export type Submit = (count: number) => Promise<boolean>;

export const STREAM_PATH = "/stream/blocks?bodies=1";

interface BatchResponse {
  readonly results?: readonly { readonly id?: string }[];
}

/** Each call sends one batch, without waiting for the responses to earlier batches. */
export function httpSubmitter({ url, headers }: Endpoint, ledger: Ledger): Submit {
  const agent = new Agent({ keepAlive: true });
  const post = (body: string): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      request(`${url}/transactions/batch`, { method: "POST", headers, agent }, resolve).on("error", reject).end(body);
    });
  return async (count) => {
    const [first, nowMs] = [ledger.sent, performance.now()];
    const transactions = Array.from({ length: count }, () => ({ text: ledger.send(nowMs) }));
    const { results = [] } = await post(JSON.stringify({ transactions }))
      .then(async (response): Promise<BatchResponse> => JSON.parse(await text(response)))
      .catch((): BatchResponse => ({}));
    const before = ledger.refused;
    for (let i = 0; i < count; i++) if (results[i]?.id === undefined) ledger.refuse(first + i);
    return ledger.refused === before;
  };
}

/**
 * Opens the event stream at the next block. Resolves to the function that closes the stream. If the stream breaks, the
 * reader sees no more transactions, so the ledger reports them as lost.
 */
export async function readStream({ url, headers }: Endpoint, reader: Reader, localAddress?: string) {
  const opening = get(url + STREAM_PATH, { headers, agent: false, localAddress }).on("error", () => undefined);
  const response: IncomingMessage = (await once(opening, "response"))[0];
  if (response.statusCode !== 200) throw new Error(`The gateway refused a stream: ${await text(response)}`);
  response.setEncoding("latin1").on("data", createStreamParser(reader));
  return (): void => void opening.destroy();
}

interface StreamedBlock {
  readonly body: readonly { readonly payload: string }[];
}

/** Returns a function that takes the stream's text, in chunks that may end anywhere. */
export function createStreamParser(reader: Reader): (chunk: string) => void {
  let unfinished = "";
  return (chunk) => {
    const nowMs = performance.now();
    // Only the new chunk is searched, because the line of a large block arrives in many chunks.
    const lines = chunk.split("\n");
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? "";
    for (const line of lines) {
      if (!line.startsWith("data: {")) continue;
      const { body }: StreamedBlock = JSON.parse(line.slice("data: ".length));
      for (const { payload } of body) reader(Buffer.from(payload.slice(0, 2 * NUMBER_BYTES), "hex").toString(), nowMs);
    }
  };
}

/** Calls `submit` once for each transaction, and leaves the batching to the SDK. */
export const sdkSubmitter =
  (client: Client, ledger: Ledger): Submit =>
  async (count) => {
    const [first, nowMs] = [ledger.sent, performance.now()];
    const results = await Promise.allSettled(Array.from({ length: count }, () => client.submit(ledger.send(nowMs))));
    for (const [i, { status }] of results.entries()) if (status === "rejected") ledger.refuse(first + i);
    return results.every(({ status }) => status === "fulfilled");
  };

/** Follows the chain from height 1. Resolves after the first block, to the function that stops the watch. */
export function watchVerified(client: Client, reader: Reader): Promise<() => void> {
  return new Promise((resolve, reject) => {
    const stop = client.watchBlocks({
      onBlock({ body }) {
        const nowMs = performance.now();
        for (const { payload } of body) reader(String.fromCharCode(...payload.subarray(0, NUMBER_BYTES)), nowMs);
        resolve(stop);
      },
      onError(error) {
        console.error(`The SDK's watch reported an error: ${error.message}`);
        if (error.retryable) return;
        stop();
        reject(error);
      },
    });
  });
}
