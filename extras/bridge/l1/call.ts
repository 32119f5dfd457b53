/** JSON-RPC calls to an L1 over HTTP. A provider's URL often holds a key, so errors name only its host. */

import { isUrl, loginOf, secretsIn } from "@/lib/base/address";
import { boundedText } from "@/lib/base/boundedBody";
import { fromHex } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { decoded } from "@/lib/base/pasted";

export type Call = (method: string, params?: readonly unknown[]) => Promise<unknown>;

/** The standard code, and Nethermind's "VM execution error". Other nodes use a general code, and say "reverted". */
const REVERT_CODES: readonly unknown[] = [3, -32_015];
/** "Limit exceeded" and "resource unavailable" of EIP-1474, and HTTP statuses, which some providers also use as codes. */
const BUSY_CODES: readonly unknown[] = [-32_005, -32_002, 429, 502, 503, 504];
/** Other providers have their own codes. */
const BUSY_WORDS = /(?:rate|request).?limit|too many requests|quota|credits|capacity|timed? ?out/i;
/** Only a node's pool says this, whichever code or status a proxy adds. */
const POOL_WORDS = /underpriced|already known|nonce too low/i;

/** The endpoint has answered with a JSON-RPC error. `data` can be that of a revert. */
export class RpcRefusal extends Error {
  readonly code: unknown;
  readonly data: unknown;
  readonly isRevert: boolean;
  /** The endpoint is at a limit or unavailable, so the refusal says nothing about the transaction or the chain. */
  readonly isBusy: boolean;

  constructor(message: string, { code, data }: { code?: unknown; data?: unknown }, httpStatus?: number) {
    super(message);
    this.code = code;
    this.data = data;
    this.isRevert = REVERT_CODES.includes(code) || /revert/i.test(message);
    this.isBusy =
      !this.isRevert &&
      !POOL_WORDS.test(message) &&
      (BUSY_CODES.includes(code) || BUSY_CODES.includes(httpStatus) || BUSY_WORDS.test(message));
  }
}

/** True if a node has examined the request and refused it. Any other error says nothing about the request. */
export const isVerdict = (error: unknown): error is RpcRefusal => error instanceof RpcRefusal && !error.isBusy;

/** Callers repeat their work, so a slow endpoint is given up early. */
const TIMEOUT_MS = 10_000;
/** An L1 block that is full of deposits has less than half of this in its logs. */
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;
const QUOTED_CHARS_MAX = 300;

/**
 * A user and a password in the URL become basic authentication. Redirects are refused. Calls are not repeated.
 * @param apiKey for a Roundtable gateway
 * @throws Error if `url` is no HTTP URL
 */
export function httpCall(url: string, timeoutMs = TIMEOUT_MS, apiKey = ""): Call {
  const target = isUrl(url) ? new URL(url) : null;
  if (target === null || !/^https?:$/.test(target.protocol))
    throw new Error("The endpoint's URL must start with http:// or https://.");
  const { host, username, password } = target;
  const authorization = username + password && `Basic ${btoa(loginOf(target))}`;
  // An endpoint may repeat a secret in any of the forms that it has seen.
  const secrets = [authorization, apiKey, ...secretsIn(target).flatMap((each) => [each, decoded(each)])].filter(
    Boolean,
  );
  const quoted = (text: unknown): string =>
    secrets
      .reduce((rest, secret) => rest.replaceAll(secret, "…"), String(text))
      .replace(/\p{Cc}+/gu, " ")
      .slice(0, QUOTED_CHARS_MAX);
  const headers = {
    "content-type": "application/json",
    ...(authorization && { authorization }),
    ...(apiKey && { "x-api-key": apiKey }),
  };
  target.username = "";
  target.password = "";

  return async (method, params = []) => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const request = {
      method: "POST",
      headers,
      body,
      redirect: "error",
      signal: AbortSignal.timeout(timeoutMs),
    } as const;
    const { status, response: reply } = await fetch(target, request)
      .then(async (response) => ({ status: response.status, response: await replyOf(response) }))
      .catch((failure: unknown) => {
        throw new Error(`${host} did not answer ${method}: ${quoted(causeOf(failure, timeoutMs))}`);
      });
    if (reply?.error)
      throw new RpcRefusal(
        `${host} refused ${method}: ${quoted(withReason(String(reply.error.message ?? `HTTP ${status}`), reply.error.data))}`,
        reply.error,
        status,
      );
    if (status === 401) throw new Error(`${host} refused ${method} without a valid key or password (HTTP 401).`);
    if (status === 429) throw new Error(`${host} limits the rate of requests (HTTP 429).`);
    if (reply?.result === undefined)
      throw new Error(`${host} answered ${method} with HTTP ${status} and no JSON-RPC result.`);
    return reply.result;
  };
}

/** @throws Error with the cause, unless the endpoint serves this chain, and the chain is not Ethereum's mainnet */
export async function checkL1(call: Call, chainId: number): Promise<void> {
  const served = Number(await call("eth_chainId"));
  if (served === 1)
    throw new Error("The L1 endpoint serves Ethereum's mainnet. This is a committee bridge for test networks.");
  if (served !== chainId)
    throw new Error(`The L1 endpoint serves chain ${served}, but the table settles on chain ${chainId}.`);
}

interface Reply {
  readonly result?: unknown;
  readonly error?: { readonly code?: unknown; readonly message?: unknown; readonly data?: unknown };
}

/** Solidity's `Error(string)`: the selector, the offset, the length and the padded text. */
const ERROR_STRING = /0x08c379a0[0-9a-f]{128}((?:[0-9a-f]{64}){1,32})/;

/** geth has a revert's reason in the message. Other nodes have it only in `data`, encoded or as text. */
function withReason(message: string, data: unknown): string {
  if (typeof data !== "string") return message;
  const encoded = ERROR_STRING.exec(data)?.[1];
  const reason = encoded ? new TextDecoder().decode(fromHex(encoded)).replaceAll("\0", "") : data;
  return reason.startsWith("0x") || message.includes(reason) ? message : `${message} (${reason})`;
}

/** Null if the body is no JSON. */
async function replyOf(response: Response): Promise<Reply | null> {
  const text = await boundedText(response.body, RESPONSE_BYTES_MAX);
  try {
    return boundedJson(text, JSON_LIMITS.document) as Reply | null;
  } catch (error) {
    if (error instanceof JsonOverLimit) throw error;
    return null;
  }
}

/** Node.js says only "fetch failed", and puts the reason into `cause`. */
function causeOf(failure: unknown, timeoutMs: number): string {
  if (!(failure instanceof Error)) return String(failure);
  if (failure.name === "TimeoutError") return `no answer within ${timeoutMs / 1000} s`;
  if (failure instanceof AggregateError) return causeOf(failure.errors[0], timeoutMs);
  return failure.cause === undefined ? failure.message : causeOf(failure.cause, timeoutMs);
}
