/** Decides which requests of viem are verified, and reports failures so that viem cannot take them for a contract's answer. */
import { BaseError, type EIP1193RequestFn, RpcRequestError, TransactionRejectedRpcError } from "viem";
import type { ClientOptions } from "./api";
import { unverifiable } from "./refusals";
import { once } from "./retry";
import type { Reader } from "./verifying/reader";
import { endpointOf } from "./viemEndpoint";

type Request = { readonly method: string; readonly params?: unknown };

const VERIFIED: Readonly<Record<keyof Reader, true>> = {
  eth_chainId: true,
  eth_blockNumber: true,
  eth_getBalance: true,
  eth_getTransactionCount: true,
  eth_getCode: true,
  eth_getStorageAt: true,
  eth_call: true,
};
const RETURNS_RECEIPT = ["eth_getTransactionReceipt", "eth_sendRawTransactionSync"];
/** A receipt is unproven, so it must not hold reads back for ever. By then, a certificate that lacks its block is too old. */
const RECEIPT_MS = 10 * 60_000;

/** Returns a function that makes the `request` of one viem client. All these clients share what has been verified. */
export function createRequests(options: ClientOptions, stateAgeMaxMs: number | null) {
  const { url } = endpointOf(options);
  let receipt = { blockNumber: 0, atMs: 0 };
  const written = (): number =>
    Date.now() - receipt.atMs < Math.max(RECEIPT_MS, stateAgeMaxMs ?? 0) ? receipt.blockNumber : 0;
  const open = once(async () => {
    const { openReader } = await import("@/lib/sdk/verifying/reader");
    return openReader(options, stateAgeMaxMs, written);
  });

  return (unverified: EIP1193RequestFn | undefined) =>
    async (request: Request, requestOptions?: Parameters<EIP1193RequestFn>[1]): Promise<unknown> => {
      const { method } = request;
      const params = Array.isArray(request.params) ? request.params : [];
      const isPendingNonce = method === "eth_getTransactionCount" && params[1] === "pending";
      if (Object.hasOwn(VERIFIED, method) && !isPendingNonce)
        return untilAborted(
          requestOptions?.signal,
          open()
            .then((reader) => reader[method as keyof Reader](params))
            .catch((fault: Error) => Promise.reject(errorOf(fault, request, url))),
        );
      if (unverified === undefined) {
        const what = isPendingNonce ? "the pending nonce" : method;
        throw errorOf(
          unverifiable(`${what} has no proof; to allow it, pass a transport as \`unverified\``),
          request,
          url,
        );
      }
      const result = await unverified(request, requestOptions);
      const blockNumber = RETURNS_RECEIPT.includes(method) ? Number(Object(result).blockNumber) : 0;
      if (blockNumber > written()) receipt = { blockNumber, atMs: Date.now() };
      return result;
    };
}

/** Other reads share the requests for a certificate, so these go on. */
const untilAborted = <T>(signal: AbortSignal | undefined, read: Promise<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener("abort", abort);
    void read.then(resolve, reject).finally(() => signal?.removeEventListener("abort", abort));
  });

const REVERTED = 3;

/** Only an error of the local engine or of the parameters has a numeric code (verifying/gateway.ts). */
function errorOf(cause: Error, body: Request, url: string): Error {
  const { code, message, data } = Object(cause);
  if (code === REVERTED) return new RpcRequestError({ body, error: { code, message, data }, url });
  return Object.assign(new BaseError(message, { cause, name: "VerifiedReadError" }), {
    // After this code, viem's `fallback` does not try its next transport.
    code: TransactionRejectedRpcError.code,
    // viem searches the details for words such as "execution reverted", so they must not quote the gateway.
    details: typeof code === "number" ? message : "the request has no verified answer; error.walk() returns the cause",
  });
}
