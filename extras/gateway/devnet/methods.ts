/** The JSON-RPC methods that cause and end a devnet's faults. They need no Ethereum chain, and an outage spares them. */
import { invalidParams, RpcError, refused, unavailable } from "@/extras/ethereum/rpc/errors";
import { requestsIn, respond } from "@/extras/ethereum/rpc/jsonRpc";
import type { Methods } from "@/extras/ethereum/rpc/params";
import type { EvmHost } from "@/extras/gateway/ethereum/host";
import type { Failing } from "./failing";
import { parseFaults } from "./faults";
import { OUTAGE_DETAIL } from "./outages";

const NAME = /roundtable_(stall|lag|censor|outage|heal|faults)\b/;

export const hasFaultMethod = (text: string): boolean =>
  NAME.test(text) && requestsIn(text).some(({ method }) => NAME.test(method));

const SUBMISSION = /^(eth|wallet)_send/;

export const hasSubmission = (text: string): boolean =>
  text.includes("_send") && requestsIn(text).some(({ method }) => SUBMISSION.test(method));

/** @param handle answers the other requests of a batch; null if the devnet has no Ethereum chain */
export function serveFaultMethods(
  { change, outages }: Failing,
  text: string,
  handle: ((text: string) => Promise<string>) | null,
): Promise<string> {
  async function passOn(method: string, params: readonly unknown[]): Promise<unknown> {
    if (handle === null) throw refused(`${method} needs a devnet with --evm`);
    if (outages.current(SUBMISSION.test(method)) !== undefined) throw unavailable(OUTAGE_DETAIL);
    const { result, error } = JSON.parse(await handle(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params })));
    if (error !== undefined) throw new RpcError(error.code, error.message, error.data);
    return result;
  }
  const methods: Methods = {
    roundtable_faults: taking(0, () => change({})),
    roundtable_stall: taking(0, () => change({ stall: true })),
    roundtable_lag: taking(1, (lag) => change(parseFaults({ lag }))),
    roundtable_outage: taking(1, (outage) => change(parseFaults({ outage }))),
    roundtable_censor: taking(1, (censor) => {
      if (handle === null) throw refused("roundtable_censor needs a devnet with --evm");
      return change(parseFaults({ censor }));
    }),
    roundtable_heal: taking(0, async () => {
      const faults = await change("heal");
      // The chain's own method of this name waits for the pending transactions. Another client may have begun an outage.
      if (handle !== null && outages.current() === undefined) await passOn("roundtable_heal", []);
      return faults;
    }),
  };
  return respond(
    text,
    (name) => (Object.hasOwn(methods, name) ? methods[name] : (params) => passOn(name, params)),
    () => undefined,
  );
}

const taking = (count: number, run: (value: unknown) => unknown) => (params: readonly unknown[]) => {
  if (params.length > count) throw invalidParams(`too many arguments, want at most ${count}`);
  return run(params[0]);
};

/**
 * Adds the methods to a WebSocket, and closes it when an outage begins or ends. A socket that has called one of the methods
 * stays open until it misses a message, so that its client can heal.
 */
export const withFaults = (failing: Failing, evm: EvmHost, hasMethods: boolean): Pick<EvmHost, "connect"> => ({
  connect(client, name) {
    const { outages } = failing;
    const send = (text: string) => (outages.current() === undefined ? client.send(text) : client.drop());
    const connection = evm.connect({ send, drop: client.drop }, name);
    let isSpared = false;
    const stop = outages.onChange(() => isSpared || client.drop());
    return {
      async handle(text) {
        if (hasMethods && hasFaultMethod(text)) {
          isSpared = true;
          return serveFaultMethods(failing, text, connection.handle);
        }
        const outage = outages.current(hasSubmission(text));
        if (outage === undefined) return connection.handle(text);
        if (outage === "lose-response") await connection.handle(text);
        if (outage !== "hang") client.drop();
        return "";
      },
      close() {
        stop();
        connection.close();
      },
    };
  },
});
