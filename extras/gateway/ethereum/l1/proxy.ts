/** Passes the reads of seats on to the operator's `L1_URL`. The URL may hold a key, so no text of the endpoint's errors is passed back. */
import { httpCall, RpcRefusal } from "@/extras/bridge/l1/call";
import { CODES, RpcError, unavailable } from "@/extras/ethereum/rpc/errors";
import { respond } from "@/extras/ethereum/rpc/jsonRpc";
import { createPlaces } from "./places";
import { type L1Service, READ_METHODS } from "./types";

/** Each may hold a response of many megabytes. */
const OPEN_CALLS_MAX = 32;

export function proxyL1(url: string): L1Service {
  const call = httpCall(url);
  const places = createPlaces(OPEN_CALLS_MAX);

  async function pass(client: string, method: string, params: readonly unknown[]): Promise<unknown> {
    const refusal = places.take(client);
    if (refusal !== null) throw refusal;
    try {
      // A third parameter of eth_call would override the state.
      return await call(method, params.slice(0, 2));
    } catch (error) {
      throw error instanceof RpcRefusal ? withoutText(error) : unavailable("the server's L1 endpoint does not answer");
    } finally {
      places.release(client);
    }
  }

  const lookupFor = (client: string) => (name: string) =>
    READ_METHODS.includes(name) ? pass.bind(null, client, name) : undefined;
  return {
    handle: (text, { client }) => respond(text, lookupFor(client), () => undefined),
    close: async () => undefined,
  };
}

function withoutText({ code, data, isRevert }: RpcRefusal): RpcError {
  const digits = /^0x([0-9a-f]*)$/.exec(String(data))?.[1];
  const message = isRevert ? "execution reverted" : "the server's L1 endpoint has refused the call";
  return new RpcError(
    typeof code === "number" ? code : CODES.internal,
    message,
    digits === undefined ? digits : `0x${digits}`,
  );
}
