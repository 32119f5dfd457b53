/** Creates the CREATE2 deployer on an L1 that lacks it, with the keyless transaction that has created it everywhere else. */
import { fromNumber, type Hex } from "ox/Hex";
import { type Call, isVerdict, type RpcRefusal } from "@/extras/bridge/l1/call";
import { quantity, type Request } from "@/extras/bridge/user/sender";
import { RelayerError } from "./error";

/** From Arachnid/deterministic-deployment-proxy (Unlicense). It has no chain ID, 100,000 gas at 100 gwei, and a made-up signature. */
const CREATION: Hex = `0xf8a58085174876e800830186a08080b853604580600e600039806000f350fe7f${"ff".repeat(31)}e03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf31b${`a0${"22".repeat(32)}`.repeat(2)}`;
const CREATOR = "0x3fab184622dc19b6109349b94811493bf2a45362";
const COST = 10n ** 16n;

/**
 * Resolves to the payment that the creation still needs, or to null once the creation is on its way.
 * @param block gives the payment its nonce. An older balance from a lagging node would cause a second payment.
 */
export async function createDeployer(l1: Call, deployer: Hex, block: number): Promise<Request | null> {
  try {
    await l1("eth_sendRawTransaction", [CREATION]);
    return null;
  } catch (error) {
    if (!isVerdict(error)) throw error;
    const at = fromNumber(block);
    if ((await isOnItsWay(l1, deployer, error)) || (await l1("eth_getCode", [deployer, at])) !== "0x") return null;
    const value = COST - (await quantity(l1, "eth_getBalance", CREATOR, at));
    // The balance alone does not tell whether the node would take a transaction without a chain ID once it is paid for.
    if (/funds|balance\b/i.test(error.message) && value > 0n) return { to: CREATOR, value };
    throw new RelayerError(
      "no-deployer",
      `The L1 lacks the CREATE2 deployer, and refuses the transaction that creates it. Put the deployer into the L1's genesis, or allow transactions without a chain ID (geth: --rpc.allow-unprotected-txs). ${error.message}`,
    );
  }
}

/** The wording counts too, because behind a load balancer the nonces can come from another node than the refusal. */
async function isOnItsWay(l1: Call, deployer: Hex, refusal: RpcRefusal): Promise<boolean> {
  const nonceAt = (block: string) => quantity(l1, "eth_getTransactionCount", CREATOR, block);
  if (/\bknown|already/i.test(refusal.message) || (await nonceAt("pending")) > (await nonceAt("latest"))) return true;
  return (await l1("eth_getCode", [deployer, "latest"])) !== "0x";
}
