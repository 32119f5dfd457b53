/** Passes the reads of seats on to the operator's `L1_URL`. The URL may hold a key, so no text of the endpoint's errors is passed back. */
import { httpCall, RpcRefusal } from "@/lib/bridge/l1/call";
import { CODES, overLimit, RpcError, unavailable } from "@/lib/evm/rpc/errors";
import { answer } from "@/lib/evm/rpc/jsonRpc";
import { type L1Service, READ_METHODS } from "./types";

/** Each may hold a response of many megabytes. */
const OPEN_CALLS_MAX = 32;
/** Otherwise one batch would leave no place for the seats, and deposits would stop. */
const CLIENT_CALLS_MAX = 16;

export function proxyL1(url: string): L1Service {
  const call = httpCall(url);
  /** The client of each open call. */
  const callers: string[] = [];

  async function pass(client: string, method: string, params: readonly unknown[]): Promise<unknown> {
    if (callers.length >= OPEN_CALLS_MAX) throw overLimit(`${OPEN_CALLS_MAX} calls wait for the L1; try again later`);
    if (callers.filter((each) => each === client).length >= CLIENT_CALLS_MAX)
      throw overLimit(`${CLIENT_CALLS_MAX} of your calls wait for the L1; send fewer in parallel`);
    callers.push(client);
    try {
      // A third parameter of eth_call would override the state.
      return await call(method, params.slice(0, 2));
    } catch (fault) {
      throw fault instanceof RpcRefusal ? withoutText(fault) : unavailable("the server's L1 endpoint does not answer");
    } finally {
      callers.splice(callers.indexOf(client), 1);
    }
  }

  const lookupFor = (client: string) => (name: string) =>
    READ_METHODS.includes(name) ? pass.bind(null, client, name) : undefined;
  return {
    handle: (text, { client }) => answer(text, lookupFor(client), () => undefined),
    close: async () => undefined,
  };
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
