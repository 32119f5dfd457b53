/** What viem's `op-stack` actions need in the definition of a chain that settles on a Layer 1. */
import { getAddress, isAddress, type Transport } from "viem";
import { RoundtableError } from "./error";
import { stale } from "./refusals";

/** @throws RoundtableError `unreachable`, or `stale` until the table's first committee has formed */
export async function settlementOf(transport: Transport, sourceId: number) {
  const view = await transport({})
    .request<{ Method: string; Parameters: []; ReturnType: { portal?: unknown } | null }>({
      method: "roundtable_getBridge",
      params: [],
    })
    .catch(({ details }: { details?: string }) => {
      throw new RoundtableError("unreachable", `the gateway has not named the portal: ${details}`, true);
    });
  const given = view?.portal;
  if (typeof given !== "string" || !isAddress(given))
    throw stale("the gateway knows no portal yet, because the validators are still forming the committee");
  // One contract is both the portal and the oracle.
  const portal = { [sourceId]: { address: getAddress(given) } };
  const { formatters, serializers, contracts } = (await import("viem/op-stack")).chainConfig;
  const { l2ToL1MessagePasser } = contracts;
  return { sourceId, formatters, serializers, contracts: { portal, l2OutputOracle: portal, l2ToL1MessagePasser } };
}
