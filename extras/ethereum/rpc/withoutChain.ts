/** What a node answers while it has no chain, for example during a snapshot. Probes ask for the chain ID and the progress. */
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { unavailable } from "./errors";
import { respond } from "./jsonRpc";
import { type Methods, quantity } from "./params";
import { identityMethods } from "./reads";

export function serveWithoutChain(
  text: string,
  { networkId, params }: EvmGenesis,
  { waiting, snapshot }: Pick<ExecutorStatus, "waiting" | "snapshot">,
): Promise<string> {
  const methods: Methods = {
    ...identityMethods(chainIdOf(networkId, params)),
    eth_syncing: () => ({
      startingBlock: "0x0",
      currentBlock: "0x0",
      highestBlock: quantity(snapshot?.blockNumber ?? 0),
    }),
  };
  function lookup(name: string) {
    if (!Object.hasOwn(methods, name)) throw unavailable(waiting ?? "the Ethereum chain is closing");
    return methods[name];
  }
  return respond(text, lookup, () => {});
}
