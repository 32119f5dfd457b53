/** The Layer 1 that a gateway offers its tabs: the operator's `L1_URL`, or else the practice L1. Both load with the first request. */
import { refused } from "@/extras/ethereum/rpc/errors";
import { refuseAll, requestsIn } from "@/extras/ethereum/rpc/jsonRpc";
import { type L1Deps, type L1Service, READ_METHODS } from "./types";

const NO_CHAINS = refused("this server has no practice L1, because GATEWAY_EVM_CHAINS is 0");
const NO_KEY = refused(`without an API key, this server answers only ${READ_METHODS.join(", ")}`);

export function createL1Service(deps: L1Deps): L1Service {
  const { l1Url, evmChains } = deps.settings;
  let loaded: Promise<L1Service> | undefined;
  const load = async () =>
    l1Url === undefined ? (await import("./practice")).keepPracticeL1(deps) : (await import("./proxy")).proxyL1(l1Url);
  return {
    async handle(text, caller) {
      if (l1Url === undefined && evmChains === 0) return refuseAll(text, NO_CHAINS);
      if (!caller.mayWrite && requestsIn(text).some(({ method }) => !READ_METHODS.includes(method)))
        return refuseAll(text, NO_KEY);
      loaded ??= load();
      return (await loaded).handle(text, caller);
    },
    close: async () => (await loaded)?.close(),
  };
}
