/**
 * Test support: a gateway to a made chain, as a `fetch`. Its responses can be changed on their way, as a server that lies
 * would.
 */
import { sleep } from "@/lib/base/sleep";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { type Transaction, txIdOf, validateTransaction } from "@/lib/protocol/chain/transaction";
import { transactionForm } from "@/lib/protocol/lightClient/chainForms";
import type { GrowingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { answerTo, blockJson, blocksOf, inNamespace, type Known, provenBy, type TestResponse } from "./responses";

export interface TestGateway extends Known {
  readonly fetch: typeof globalThis.fetch;
  /** What was accepted. */
  readonly pool: Transaction[];
  head: number | null;
  readonly uncertified: Set<number>;
  /** Called before each response: what it returns is sent in the response's place. */
  change: (path: string, response: TestResponse) => TestResponse;
}

export function createTestGateway(chain: GrowingChain): TestGateway {
  const gateway: TestGateway = {
    chain,
    pool: [],
    head: null,
    uncertified: new Set(),
    change: (_path, response) => response,
    async fetch(input, init) {
      const url = new URL(String(input));
      const path = url.pathname === "/api/v1/ready" ? "ready" : url.pathname.split("/").slice(5).join("/");
      if (path === "stream/blocks") return streamOf(gateway, url.searchParams, init?.signal ?? undefined);
      const response =
        init?.method === "POST"
          ? accept(gateway, JSON.parse(String(init.body)))
          : answerTo(gateway, path, url.searchParams);
      if (path === "transactions" && "code" in response) return Response.json(response, { status: 400 });
      const changed = await gateway.change(path, response);
      return changed instanceof Response ? changed : Response.json(changed);
    },
  };
  return gateway;
}

function accept(gateway: TestGateway, request: TestResponse): TestResponse {
  if (request.transactions !== undefined)
    return { results: request.transactions.map((each: TestResponse) => accept(gateway, each)) };
  const { networkId, params } = gateway.chain.current();
  if (request.payload === "")
    return { code: "malformed", detail: "got an empty payload, want at least 1 byte", retryable: false };
  const tx = transactionForm({ version: 1, ...request }, "", "refused");
  const error = validateTransaction(tx, params);
  if (error !== undefined) return { code: error.code, detail: error.detail, retryable: false };
  const id = txIdOf(networkId, tx);
  const duplicate = gateway.pool.some((other) => txIdOf(networkId, other) === id);
  if (!duplicate) gateway.pool.push(tx);
  return { id, duplicate };
}

/** Gives what there is and what comes. A `Response` in a response's place breaks the connection. */
function streamOf(gateway: TestGateway, query: URLSearchParams, signal: AbortSignal | undefined): Response {
  let next = Number(query.get("from"));
  const namespace = query.get("namespace");
  const events = new ReadableStream<Uint8Array>({
    async pull(controller) {
      while (blocksOf(gateway)[next - 1] === undefined) {
        if (signal?.aborted) return controller.error(signal.reason);
        await sleep(5);
      }
      const block = blocksOf(gateway)[next - 1] as BlockDetail;
      const given = namespace === null ? blockJson(block) : inNamespace(block, Number(namespace));
      const response = await gateway.change("stream/blocks", { ...given, ...provenBy(gateway, next) });
      if (response instanceof Response) return controller.error(new Error("the connection broke"));
      controller.enqueue(new TextEncoder().encode(`: ping\n\nid: ${next}\ndata: ${JSON.stringify(response)}\n\n`));
      next++;
    },
  });
  return new Response(events, { headers: { "content-type": "text/event-stream" } });
}
