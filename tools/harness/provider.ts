/** A hosted JSON-RPC provider in front of a node on loopback, with the limits that providers document. A seed draws its faults. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

import { type Hex, keccak256, numberToHex } from "viem";
import { chance, integer, randomStream } from "@/extras/simulator/world/random";

export interface ProviderErrors {
  readonly seed: number;
  /** The share of the requests that reach a node which is one to three blocks behind. */
  readonly lagging: number;
  /** The most blocks in `eth_getLogs`. */
  readonly logBlocks: number;
  /** After this many requests, the provider refuses all others for the rest of its day. Then the next day begins. */
  readonly quota: { readonly requests: number; readonly restMs: number };
  /** The share of the transactions that the provider accepts, and then forgets. */
  readonly dropping: number;
}

interface Request {
  readonly method: string;
  readonly params: unknown[];
}

interface Answer {
  readonly status?: number;
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string };
}

/** Where a method has its block. */
const BLOCK_AT: Readonly<Record<string, number>> = {
  ...{ eth_call: 1, eth_estimateGas: 1, eth_getBalance: 1, eth_getCode: 1, eth_getTransactionCount: 1 },
  eth_getBlockByNumber: 0,
};

export async function openProvider(nodeUrl: string, errors: ProviderErrors) {
  const random = randomStream(errors.seed, "provider");
  const counts = { lagged: 0, tooWide: 0, overQuota: 0, dropped: 0 };
  let [used, dayEndMs] = [0, Number.POSITIVE_INFINITY];

  async function pass(request: Request): Promise<Answer> {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, ...request });
    return (await fetch(nodeUrl, { method: "POST", headers: { "content-type": "application/json" }, body })).json();
  }

  async function respond(request: Request): Promise<Answer> {
    const { method, params } = request;
    if (Date.now() >= dayEndMs) [used, dayEndMs] = [0, Number.POSITIVE_INFINITY];
    if (++used > errors.quota.requests) {
      dayEndMs = Math.min(dayEndMs, Date.now() + errors.quota.restMs);
      counts.overQuota++;
      return { status: 429, error: { code: -32005, message: "daily request count exceeded" } };
    }
    const { fromBlock, toBlock } = Object(params[0]);
    if (method === "eth_getLogs" && toBlock - fromBlock >= errors.logBlocks) {
      counts.tooWide++;
      return { status: 413, error: { code: -32615, message: `this plan allows ${errors.logBlocks} blocks` } };
    }
    // The first transaction is always dropped, so that a short test meets this fault.
    if (method === "eth_sendRawTransaction" && (counts.dropped === 0 || chance(random, errors.dropping))) {
      counts.dropped++;
      return { result: keccak256(params[0] as Hex) };
    }
    const isLagging = chance(random, errors.lagging);
    if (isLagging) counts.lagged++;
    else if (method !== "eth_blockNumber") return pass(request);
    // While anvil mines a block, it answers reads of the previous block from the new state. A real provider's answers
    // for one block never change, so this one does not announce anvil's newest block.
    const head = Number((await pass({ method: "eth_blockNumber", params: [] })).result) - 1;
    return answerAt(Math.max(0, head - (isLagging ? integer(random, 1, 3) : 0)), request, pass);
  }

  const server = createServer(async (request, response) => {
    const asked = { params: [], ...JSON.parse(await text(request)) };
    const { status = 200, ...body } = await respond(asked).catch((): Answer => ({ status: 502 }));
    response.writeHead(status, { "content-type": "application/json" });
    response.end(JSON.stringify({ ...body, jsonrpc: "2.0", id: asked.id }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, counts, close: () => server.close().closeAllConnections() };
}

/** Answers as a node whose newest block is `head`. */
async function answerAt(
  head: number,
  { method, params }: Request,
  pass: (request: Request) => Promise<Answer>,
): Promise<Answer> {
  if (method === "eth_blockNumber") return { result: numberToHex(head) };
  const at = BLOCK_AT[method];
  if (at !== undefined) {
    const block = Number(params[at]);
    if (block > head) return { error: { code: -32000, message: "header not found" } };
    return pass({
      method,
      params: [...params.slice(0, at), numberToHex(Number.isNaN(block) ? head : block), ...params.slice(at + 1)],
    });
  }
  const answer = await pass({ method, params });
  const isKnown = (entry: unknown): boolean => Number(Object(entry).blockNumber) <= head;
  if (Array.isArray(answer.result)) return { result: answer.result.filter(isKnown) };
  return method === "eth_getTransactionReceipt" && !isKnown(answer.result) ? { result: null } : answer;
}
