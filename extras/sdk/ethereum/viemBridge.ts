/** What viem's `op-stack` actions need in the definition of a chain that settles on a Layer 1. */
import { defineTransactionRequest, getAddress } from "viem";
import { type L2Request, whyUnpayable } from "@/extras/bridge/format/unpayable";
import type { ClientOptions } from "@/extras/sdk/api";
import type { CallOptions } from "@/lib/client/options";
import { malformed } from "@/lib/client/refusals";

/** The definition names no portal until the validators have seen it on the L1. @throws RoundtableError as `provePortal` */
export async function settlementOf(options: ClientOptions & CallOptions, sourceId: number) {
  const [{ provePortal }, { chainConfig }] = await Promise.all([
    import("@/extras/sdk/ethereum/verifying/portal"),
    import("viem/op-stack"),
  ]);
  const { proven: address, claimed } = await provePortal(options);
  const { formatters, serializers, contracts } = chainConfig;
  // One contract is both the portal and the oracle.
  const portal = address && { [sourceId]: { address: getAddress(address) } };

  function refuseUnpayable(request: L2Request): void {
    const reason = whyUnpayable(request, address ?? claimed);
    if (reason !== null) throw malformed(reason);
  }
  const transaction: typeof serializers.transaction = (request, signature) => {
    refuseUnpayable(request);
    return serializers.transaction(request, signature);
  };
  // viem serializes for a local account, and formats a request for a wallet's account.
  const transactionRequest = defineTransactionRequest({
    format(request: L2Request) {
      refuseUnpayable(request);
      return {};
    },
  });
  return {
    sourceId,
    formatters: { ...formatters, transactionRequest },
    serializers: { transaction },
    contracts: {
      ...(portal && { portal, l2OutputOracle: portal }),
      l2ToL1MessagePasser: contracts.l2ToL1MessagePasser,
    },
  };
}
