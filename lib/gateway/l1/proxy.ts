/** Passes the reads of seats on to the operator's `L1_URL`. The URL may hold a key, so no text of the endpoint's errors is passed back. */
import { httpCall, RpcRefusal } from "@/lib/bridge/l1/call";
import { CODES, overLimit, RpcError, unavailable } from "@/lib/evm/rpc/errors";
import { answer } from "@/lib/evm/rpc/jsonRpc";
import { type L1Service, READ_METHODS } from "./types";

/** Each may hold a response of many megabytes. */
const OPEN_CALLS_MAX = 32;

export function proxyL1(url: string): L1Service {
  const call = httpCall(url);
  let openCalls = 0;

  async function pass(method: string, params: readonly unknown[]): Promise<unknown> {
    if (openCalls >= OPEN_CALLS_MAX) throw overLimit(`${OPEN_CALLS_MAX} calls wait for the L1; try again later`);
    openCalls++;
    try {
      // A third parameter of eth_call would override the state.
      return await call(method, params.slice(0, 2));
    } catch (fault) {
      throw fault instanceof RpcRefusal ? withoutText(fault) : unavailable("the server's L1 endpoint does not answer");
    } finally {
      openCalls--;
    }
  }

  const lookup = (name: string) => (READ_METHODS.includes(name) ? pass.bind(null, name) : undefined);
  return { handle: (text) => answer(text, lookup, () => undefined), close: async () => undefined };
}

function withoutText({ code, data }: RpcRefusal): RpcError {
  const digits = /^0x([0-9a-f]*)$/.exec(String(data))?.[1];
  const message = code === CODES.reverted ? "execution reverted" : "the server's L1 endpoint has refused the call";
  return new RpcError(
    typeof code === "number" ? code : CODES.internal,
    message,
    digits === undefined ? digits : `0x${digits}`,
  );
}
