/** Passes the reads of seats on to the operator's `L1_URL`. The URL may hold a key, so no text of the endpoint's errors is passed back. */
import { CODES, overLimit, RpcError, unavailable } from "@/lib/evm/rpc/errors";
import { answer } from "@/lib/evm/rpc/jsonRpc";
import { isRecord } from "@/lib/evm/rpc/params";
import { type L1Service, READ_METHODS } from "./types";

const OPEN_CALLS_MAX = 64;
const CALL_MS_MAX = 10_000;
/** Twice the logs of 64 deposits of the largest size. */
const RESPONSE_BYTES_MAX = 5 * 2 ** 20;

export function proxyL1(given: string): L1Service {
  const url = new URL(given);
  // `fetch` refuses a URL with a password.
  const login = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString("base64");
  const headers = { "content-type": "application/json", ...(url.password && { authorization: `Basic ${login}` }) };
  url.username = url.password = "";
  let openCalls = 0;

  async function pass(method: string, params: readonly unknown[]): Promise<unknown> {
    if (openCalls >= OPEN_CALLS_MAX) throw overLimit(`${OPEN_CALLS_MAX} calls wait for the L1; try again later`);
    // A third parameter of eth_call would override the state.
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params: params.slice(0, 2) });
    openCalls++;
    try {
      const signal = AbortSignal.timeout(CALL_MS_MAX);
      return await resultOf(await fetch(url, { method: "POST", headers, body, redirect: "error", signal }));
    } catch (fault) {
      throw fault instanceof RpcError ? fault : unavailable("the server's L1 endpoint does not answer");
    } finally {
      openCalls--;
    }
  }

  const lookup = (name: string) => (READ_METHODS.includes(name) ? pass.bind(null, name) : undefined);
  return { handle: (text) => answer(text, lookup, () => undefined), close: async () => undefined };
}

async function resultOf(response: Response): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body ?? []) {
    bytes += chunk.length;
    if (bytes > RESPONSE_BYTES_MAX) throw new RpcError(CODES.responseTooLarge, "response too large");
    chunks.push(chunk);
  }
  if (!response.ok) throw unavailable(`the server's L1 endpoint has answered with the status ${response.status}`);
  const { result, error } = JSON.parse(Buffer.concat(chunks).toString());
  if (!isRecord(error)) return result;
  const code = typeof error.code === "number" ? error.code : CODES.internal;
  const data = /^0x[0-9a-f]*$/.test(String(error.data)) ? (`0x${String(error.data).slice(2)}` as const) : undefined;
  const message = code === CODES.reverted ? "execution reverted" : "the server's L1 endpoint has refused the call";
  throw new RpcError(code, message, data);
}
