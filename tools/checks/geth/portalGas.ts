/** Reads from an L1's receipts what the bridge's transactions have cost. */
import { createPublicClient, decodeFunctionData, type Hex, http, isAddressEqual } from "viem";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";

const CREATE2_DEPLOYER = "0x4e59b44847b379578588920ca78fbf26c0b4956c";

/** The gas of the newest successful call of each function of the portal, and of the portal's `deployment`. */
export async function portalGas(url: string, portal: Hex): Promise<Record<string, number>> {
  const l1 = createPublicClient({ transport: http(url) });
  const gas: Record<string, number> = {};
  const head = await l1.getBlockNumber();
  for (let blockNumber = 1n; blockNumber <= head; blockNumber++)
    for (const { to, input, hash } of (await l1.getBlock({ blockNumber, includeTransactions: true })).transactions) {
      const { gasUsed, status } = await l1.waitForTransactionReceipt({ hash });
      if (to === null || status !== "success") continue;
      if (isAddressEqual(to, CREATE2_DEPLOYER)) gas.deployment = Number(gasUsed);
      if (isAddressEqual(to, portal))
        gas[decodeFunctionData({ abi: PORTAL_ABI, data: input }).functionName] = Number(gasUsed);
    }
  return gas;
}
