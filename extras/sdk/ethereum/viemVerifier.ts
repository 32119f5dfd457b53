/** Decides which requests of viem are verified, and reports failures so that viem cannot take them for a contract's answer. */
import {
  BaseError,
  type EIP1193RequestFn,
  type Hex,
  InvalidInputRpcError,
  keccak256,
  LimitExceededRpcError,
  MethodNotSupportedRpcError,
  RpcRequestError,
  TransactionRejectedRpcError,
  type Transport,
} from "viem";
import type { ClientOptions } from "@/extras/sdk/api";
import { createCalls } from "@/extras/sdk/calls";
import { hasCode } from "@/extras/sdk/retry";
import { once } from "@/extras/sdk/turns";
import { notProven, unverifiable } from "@/lib/client/refusals";
import { FILTER_NOT_FOUND, OWN_FILTER } from "./verifying/filterIds";
import type { Reader } from "./verifying/reader";
import { endpointOf } from "./viemEndpoint";
import { type Subscribing, subscribeVerified } from "./viemSubscriptions";

type Request = { readonly method: string; readonly params?: unknown };
type RequestOptions = Parameters<EIP1193RequestFn>[1];

/**
 * A read of the `state` is always verified, and a read of the `history` unless `unverified` names the method.
 * The methods of a `filter` follow the method that has made the filter.
 */
const VERIFIED: Readonly<Record<Exclude<keyof Reader, "proveSent">, "state" | "history" | "filter">> = {
  eth_chainId: "state",
  eth_blockNumber: "state",
  eth_getBalance: "state",
  eth_getTransactionCount: "state",
  eth_getCode: "state",
  eth_getStorageAt: "state",
  eth_call: "state",
  eth_getBlockByNumber: "history",
  eth_getBlockByHash: "history",
  eth_getBlockTransactionCountByNumber: "history",
  eth_getBlockTransactionCountByHash: "history",
  eth_getBlockReceipts: "history",
  eth_getTransactionByBlockNumberAndIndex: "history",
  eth_getTransactionByBlockHashAndIndex: "history",
  eth_getTransactionByHash: "history",
  eth_getRawTransactionByHash: "history",
  eth_getTransactionReceipt: "history",
  eth_getLogs: "history",
  eth_newFilter: "history",
  eth_newBlockFilter: "history",
  eth_getFilterChanges: "filter",
  eth_getFilterLogs: "filter",
  eth_uninstallFilter: "filter",
};
const kindOf = (method: string) => (Object.hasOwn(VERIFIED, method) ? VERIFIED[method as keyof typeof VERIFIED] : null);
const RETURNS_RECEIPT = ["eth_getTransactionReceipt", "eth_sendRawTransactionSync"];
/** An unverified receipt must not hold reads back for ever. By then, a certificate that lacks its block is too old. */
const RECEIPT_MS = 10 * 60_000;

/**
 * Returns a function that makes the `request` and the `subscribe` of one viem client. All these clients share what has been
 * verified.
 * @param named the methods that the unverified transport gets; null for all that never have a proof
 */
export function createRequests(options: ClientOptions, stateAgeMaxMs: number | null, named: readonly string[] | null) {
  const { url } = endpointOf(options);
  let receipt = { blockNumber: 0, atMs: 0 };
  const written = (): number =>
    Date.now() - receipt.atMs < Math.max(RECEIPT_MS, stateAgeMaxMs ?? 0) ? receipt.blockNumber : 0;
  const calls = createCalls();
  const open = once(async () => {
    const { openReader } = await import("@/extras/sdk/ethereum/verifying/reader");
    return openReader(options, { calls, stateAgeMaxMs, written });
  });
  const isNamed = (method: string): boolean => named?.includes(method) ?? false;
  const refusal = (what: string, request: Request): Error =>
    errorOf(unverifiable(`${what} has no proof; to allow it, name ${request.method} in \`unverified\``), request, url);

  function isVerified(method: string, [first, second]: readonly unknown[]): boolean {
    const kind = kindOf(method);
    if (kind === "filter") return String(first).startsWith(OWN_FILTER);
    if (kind === "history") return !isNamed(method);
    return kind === "state" && !(method === "eth_getTransactionCount" && second === "pending");
  }

  return (unverified: ReturnType<Transport> | undefined) => {
    async function request(body: Request, requestOptions?: RequestOptions): Promise<unknown> {
      const result = await respond(body, requestOptions);
      const blockNumber = RETURNS_RECEIPT.includes(body.method) ? Number(Object(result).blockNumber) : 0;
      if (blockNumber > written()) receipt = { blockNumber, atMs: Date.now() };
      return result;
    }

    async function respond(body: Request, requestOptions?: RequestOptions): Promise<unknown> {
      const { method } = body;
      const params = Array.isArray(body.params) ? body.params : [];
      const prove = (name: keyof Reader, args: readonly unknown[]) =>
        calls
          .run(requestOptions, () => open().then<unknown>((reader) => reader[name](args)))
          .catch((error: Error) => {
            // viem expects the signal's reason, as from its own transports.
            throw hasCode(error, "aborted") ? error.cause : errorOf(error, body, url);
          });
      if (isVerified(method, params)) return prove(method as keyof Reader, params);
      // No gateway has this method. With a false answer, viem would take another transaction for a replacement.
      if (method === "eth_getTransactionBySenderAndNonce" && !isNamed(method))
        throw new MethodNotSupportedRpcError(refusal(method, body), { method });
      if (unverified === undefined || (named !== null && !isNamed(method)))
        throw refusal(method === "eth_getTransactionCount" ? "the pending nonce" : method, body);
      const result = await unverified.request(body, requestOptions);
      if (method === "eth_sendRawTransactionSync") return prove("proveSent", [params[0], result]);
      // With another transaction's hash, the caller would get a proven receipt of that transaction.
      if (method === "eth_sendRawTransaction" && result !== keccak256(params[0] as Hex))
        throw errorOf(notProven(`the gateway gives a false hash for transaction ${keccak256(params[0])}`), body, url);
      return result;
    }

    async function subscribe(subscribing: Subscribing): Promise<unknown> {
      const body = { method: "eth_subscribe", params: subscribing.params };
      const [topic] = body.params;
      if ((topic === "logs" || topic === "newHeads") && !isNamed(body.method))
        return subscribeVerified(request, subscribing);
      if (unverified?.value?.subscribe === undefined || (named !== null && !isNamed(body.method)))
        throw refusal(`the subscription to ${topic}, which needs a WebSocket transport,`, body);
      return unverified.value.subscribe(subscribing);
    }

    return { request, subscribe };
  };
}

const REVERTED = 3;

/** Only an error of the local engine or of the parameters has a numeric code (verifying/gateway.ts). */
function errorOf(cause: Error, body: Request, url: string): Error {
  const { code, message, data } = Object(cause);
  if (code === REVERTED) return new RpcRequestError({ body, error: { code, message, data }, url });
  // After this error, a program searches a smaller range. The logs that exceeded the limit were proven.
  if (code === LimitExceededRpcError.code && kindOf(body.method) !== "state")
    return new LimitExceededRpcError(new RpcRequestError({ body, error: { code, message }, url }));
  // After this error, viem makes a new filter.
  if (message === FILTER_NOT_FOUND) return new InvalidInputRpcError(cause);
  return Object.assign(new BaseError(message, { cause, name: "VerifiedReadError" }), {
    // After this code, viem's `fallback` does not try its next transport.
    code: TransactionRejectedRpcError.code,
    // viem searches the details for words such as "execution reverted", so they must not quote the gateway.
    details: typeof code === "number" ? message : "the request has no verified answer; error.walk() returns the cause",
  });
}
